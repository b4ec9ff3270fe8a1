// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/filter/filter.hpp"
#include "storage/model/event.hpp"

namespace eventd::actors {

/// Different sets of attributes, and different values, that one channel
/// indexes. Each set costs one hash for each event. Readers beyond these limits
/// look at every event themselves.
inline constexpr size_t index_shapes_max = 16;
inline constexpr size_t index_keys_max = 16'384;

/// Offsets kept for one key. A reader that is further behind reads every event.
inline constexpr size_t index_offsets_max = 1'024;

/// The events that a filter has to look at, its candidates: those whose
/// attributes `names` hash to one of `keys`.
struct event_interest {
  std::vector<std::string> names;
  std::vector<uint64_t> keys;
};

/// Null: the filter has to look at every event.
std::shared_ptr<const event_interest> interest_of(const event_filter& filter);

/// Where the newest candidates of each interest are in one channel. An event
/// that it knows nothing about counts as a candidate, so it may forget anything
/// at any time. Threads: one. Blocking: never.
class event_index {
public:
  bool empty() const { return places_.empty(); }

  /// Offset of the next event to add.
  log_offset end() const { return end_; }

  /// Forgets everything, and goes on from this offset.
  void reset(log_offset end);

  /// Indexes the events from `end()` on for this interest, or goes on doing so.
  /// @returns false if there is no room for it
  bool keep(const event_interest& wanted, int64_t now_ms);

  /// Forgets the interests that were last kept before this time.
  void expire(int64_t before_ms);

  /// Appends the keys of which the batch has a candidate to `hits`.
  /// @pre `events.first_offset == end()`
  void add(const event_batch& events, std::vector<uint64_t>& hits);

  /// The first candidate from `from` on; `end()` if there is none.
  log_offset first(const event_interest& wanted, log_offset from) const;

  /// How many of the `count` events from `from` on are left without those after
  /// the last candidate.
  uint32_t span(const event_interest& wanted, log_offset from,
                uint32_t count) const;

private:
  struct places {
    log_offset since; ///< `offsets` is complete from here on.
    std::vector<log_offset> offsets;
    int64_t kept_ms = 0;
  };

  const std::vector<log_offset>* known(uint64_t key, log_offset from) const;

  log_offset end_;
  std::map<std::vector<std::string>, int64_t> shapes_; ///< When last kept.
  std::unordered_map<uint64_t, places> places_;
};

} // namespace eventd::actors
