// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <vector>

#include "storage/model/event.hpp"
#include "storage/model/offset_range.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

/// The events of a channel whose owner asked for memory only. Bounded: the
/// oldest batches leave past `bytes_max`, `events_max` or the age.
class memory_log {
public:
  struct limits {
    uint64_t bytes_max;
    uint64_t events_max;              ///< 0: no limit.
    uint64_t age_ms;                  ///< 0: no limit.
    log_offset keep_from{UINT64_MAX}; ///< No limit removes these events.
  };

  /// Adds a batch at the end; its offsets are set here.
  void append(event_batch batch, log_time logged_at);

  /// Drops what the limits do not allow. The newest batch stays until it is
  /// too old.
  void trim(const limits& keep, log_time now);

  /// Returns the end and the size of the batches below `keep_from` that have
  /// reached this age.
  std::pair<log_offset, uint64_t> expired(uint64_t age_ms, log_offset keep_from,
                                          log_time now) const;

  /// Replaces these events with short blank records.
  /// @param ranges ascending
  void erase(std::span<const storage::offset_range> ranges);

  void read(log_offset from, uint32_t events_max, uint64_t bytes_max,
            std::vector<event_batch>& out) const;

  /// First offset from `first` on whose wall time is at or after `when`; `end`
  /// if none below it is. Both are where a batch begins, or the log's end.
  /// @pre between them wall times never go back
  log_offset locate(log_time when, log_offset first, log_offset end) const;

  log_offset start() const { return start_; }
  /// @pre it has events
  log_time start_time() const { return items_.front().batch.stored_at; }
  /// Returns when the last removed event was stored.
  log_time removed_until() const { return removed_until_; }
  log_offset end() const { return end_; }
  /// Erased events do not count.
  uint64_t bytes() const { return bytes_ - blank_bytes_; }
  uint64_t held_bytes() const { return bytes_; }
  size_t batches() const { return items_.size(); }

private:
  struct item {
    event_batch batch;
    log_time logged_at;
    uint64_t blank_bytes = 0;
  };
  void blank(item& own, std::span<const storage::offset_range> ranges);

  std::deque<item> items_;
  log_offset start_;
  log_offset end_;
  log_time removed_until_;
  uint64_t bytes_ = 0;
  uint64_t blank_bytes_ = 0; ///< A part of `bytes_`.
};

} // namespace eventd::actors
