// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/base/filter/filter.hpp"
#include "storage/model/event.hpp"

namespace eventd::actors {

/// The most sets of attributes, and the most values, that one channel indexes.
/// Each set costs one hash for each event. Readers beyond these limits check
/// every event themselves.
inline constexpr size_t index_shapes_max = 16;
inline constexpr size_t index_keys_max = 16'384;

/// The most offsets kept for one key. A reader that is further behind reads
/// every event.
inline constexpr size_t index_offsets_max = 1'024;

/// Describes the candidates of a filter, which are the only events that it has
/// to check. Their attributes `names` hash to one of `keys`.
struct event_interest {
  std::vector<std::string> names;
  std::vector<uint64_t> keys;
};

/// Whether the filter is left in doubt by an event that lacks this attribute.
/// It must then see such events, so that a misspelt name shows.
bool may_fail_without(const event_filter& filter, const std::string& name);

/// Returns null if the filter has to check every event.
std::shared_ptr<const event_interest> interest_of(const event_filter& filter);

/// Remembers the offsets of the newest candidates of each interest in one
/// channel. An event that the index knows nothing about counts as a candidate,
/// so the index may forget anything at any time. Threads: one. Blocking: never.
class event_index {
public:
  bool empty() const { return places_.empty(); }

  /// Offset of the next event to add.
  log_offset end() const { return end_; }

  /// Forgets everything, and continues from this offset.
  void reset(log_offset end);

  /// Starts or continues to index the events from `end()` on for this interest.
  /// @returns false if the index is full
  bool keep(const event_interest& wanted, int64_t now_ms);

  /// Forgets the interests for which `keep` was last called before this time.
  void expire(int64_t before_ms);

  /// Indexes a batch, and appends to `hits` each key that has a candidate in
  /// it.
  /// @pre `events.first_offset == end()`
  void add(const event_batch& events, std::vector<uint64_t>& hits);

  /// Returns the first candidate from `from` on, or `end()` if there is none.
  log_offset first(const event_interest& wanted, log_offset from) const;

  /// Returns how many of the `count` events from `from` on must be read to
  /// reach the last candidate among them.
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
  std::map<std::vector<std::string>, int64_t> shapes_; ///< Time of last `keep`.
  std::unordered_map<uint64_t, places> places_;
};

} // namespace eventd::actors
