// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <deque>
#include <optional>

#include "storage/model/limits.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

/// Decides when the Raft start moves up, and whether a reclaim follows. It
/// counts the payload bytes of what is applied. A value: no clock, no actor.
class start_planner {
public:
  struct move {
    raft_index to;
    bool reclaims = false;
  };

  /// @param distance roughly how many applied entries stay above the start
  explicit start_planner(uint64_t distance) : distance_(distance) {}

  /// Starts over with a state that has `live_bytes` of readable events.
  void restart(uint64_t live_bytes) {
    live_bytes_ = live_bytes;
    marks_.clear();
    start_bytes_ = log_bytes_;
  }

  void on_entry(raft_index index, uint64_t bytes) {
    log_bytes_ += bytes;
    if (marks_.empty() || log_bytes_ - marks_.back().bytes >= mark_bytes)
      marks_.push_back({index, log_bytes_});
  }
  void on_events(uint64_t bytes) { live_bytes_ += bytes; }
  void on_command(uint64_t bytes, uint64_t hidden_bytes) {
    garbage_bytes_ += hidden_bytes + bytes;
    live_bytes_ -= std::min(live_bytes_, hidden_bytes);
  }

  /// Whether `is_short` can make a difference to `next`.
  bool has_garbage() const { return garbage_bytes_ >= short_reclaim_bytes; }

  /// Returns where the start should go, if it is far behind. A reclaim frees
  /// only entries below the start, and on a full disk every byte counts.
  std::optional<move> next(raft_index start, raft_index applied, bool is_full,
                           bool is_short = false) {
    if (applied <= start)
      return {};
    auto worth = is_full    ? 1
                 : is_short ? short_reclaim_bytes
                            : std::max(reclaim_bytes_min,
                                       live_bytes_ / reclaim_live_divisor);
    if (garbage_bytes_ >= worth
        || (is_full && applied - start >= limits::shard_newest_entries))
      return move{applied, true};
    if (applied - start > distance_ + distance_ / start_step_divisor)
      return move{raft_index{applied.value - distance_}};
    auto far = limits::raft_start_distance_bytes;
    if (log_bytes_ - start_bytes_ <= far + far / start_step_divisor)
      return {};
    while (!marks_.empty() && log_bytes_ - marks_.front().bytes > far)
      start = std::max(start, pass_mark());
    return move{start};
  }

  /// Call it when the start has moved, perhaps less far than `next` proposed.
  void on_moved(move done) {
    if (done.reclaims)
      garbage_bytes_ = 0;
    while (!marks_.empty() && marks_.front().index <= done.to)
      pass_mark();
  }

private:
  /// A reclaim needs at least this many hidden bytes, and at least this share
  /// of the live bytes. So it rewrites only a small multiple of what it frees.
  static constexpr uint64_t reclaim_bytes_min = uint64_t{16} << 20;
  static constexpr uint64_t reclaim_live_divisor = 4;

  /// While free space is low, this many hidden bytes are enough.
  static constexpr uint64_t short_reclaim_bytes = uint64_t{4} << 20;

  /// The Raft start moves in steps of this share of its distance, so that its
  /// synced row is not written for every entry. On a full disk it follows the
  /// end itself, in steps of `limits::shard_newest_entries`.
  static constexpr uint64_t start_step_divisor = 8;

  /// The bytes between two marks. Marks map a distance in bytes to an index.
  static constexpr uint64_t mark_bytes = uint64_t{8} << 20;

  struct mark {
    raft_index index;
    uint64_t bytes; ///< Of the log up to the entry.
  };

  raft_index pass_mark() {
    auto [index, bytes] = marks_.front();
    marks_.pop_front();
    start_bytes_ = bytes;
    return index;
  }

  uint64_t distance_;
  std::deque<mark> marks_;
  uint64_t log_bytes_ = 0;     ///< Since the actor started.
  uint64_t start_bytes_ = 0;   ///< Of them, below the Raft start.
  uint64_t live_bytes_ = 0;    ///< Those that can be read.
  uint64_t garbage_bytes_ = 0; ///< Hidden since the last reclaim.
};

} // namespace eventd::actors
