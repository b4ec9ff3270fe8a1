// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <mutex>

#include "storage/model/units.hpp"

namespace eventd::actors {

/// The copies of shards that a node receives and sends. Threads: any.
class copy_traffic {
public:
  /// So many shards receive at a time, because each piece may have 16 MiB.
  static constexpr size_t turns_max = 2;
  /// A copy that has made no step for this long holds up nothing any more.
  static constexpr int64_t idle_ms = 10'000;

  /// Returns whether the shard may ask for its next piece. Shard 0 always may,
  /// because a node without its objects serves no client.
  bool take_turn(shard_id shard, int64_t now_ms) {
    std::lock_guard guard{mutex_};
    std::erase_if(turn_ends_ms_, [=](const auto& x) {
      return x.first == shard || x.second <= now_ms;
    });
    if (shard != shard_id{0} && turn_ends_ms_.size() >= turns_max)
      return false;
    turn_ends_ms_[shard] = now_ms + idle_ms;
    return true;
  }

  void end_turn(shard_id shard) {
    std::lock_guard guard{mutex_};
    turn_ends_ms_.erase(shard);
  }

  /// Notes that another node copies the state at `index`. If the Raft log
  /// dropped the entries after it, that node would have to begin again.
  void pin_log(shard_id shard, raft_index index, int64_t now_ms) {
    std::lock_guard guard{mutex_};
    if (auto& old = pins_[shard]; index <= old.index || old.end_ms <= now_ms)
      old = {index, now_ms + idle_ms};
  }

  /// Whether a copy needs entries that the log would drop with this start.
  bool is_pinned(shard_id shard, raft_index start, int64_t now_ms) const {
    std::lock_guard guard{mutex_};
    auto found = pins_.find(shard);
    return found != pins_.end() && found->second.index < start
           && now_ms < found->second.end_ms;
  }

private:
  struct pin {
    raft_index index;
    int64_t end_ms = 0;
  };

  mutable std::mutex mutex_;
  std::map<shard_id, int64_t> turn_ends_ms_;
  std::map<shard_id, pin> pins_;
};

} // namespace eventd::actors
