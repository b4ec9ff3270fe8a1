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
  /// The most shards that receive a copy at once. Each piece may have 16 MiB.
  static constexpr size_t turns_max = 2;
  /// A copy that has made no step for this long holds up nothing any more.
  static constexpr int64_t idle_ms = 10'000;
  /// How long copies may keep a full disk from freeing its log.
  static constexpr int64_t full_pin_ms = 60'000;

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

  /// Notes that another node copies pages. If the start of the Raft log moved
  /// now, that node might have to begin again.
  void pin_log(shard_id shard, int64_t now_ms) {
    std::lock_guard guard{mutex_};
    auto& old = pins_[shard];
    old = {old.end_ms <= now_ms ? now_ms : old.began_ms, now_ms + idle_ms};
  }

  bool is_pinned(shard_id shard, int64_t now_ms, bool is_disk_full) const {
    std::lock_guard guard{mutex_};
    auto found = pins_.find(shard);
    return found != pins_.end() && now_ms < found->second.end_ms
           && (!is_disk_full || now_ms < found->second.began_ms + full_pin_ms);
  }

private:
  struct pin {
    int64_t began_ms = 0;
    int64_t end_ms = 0;
  };

  mutable std::mutex mutex_;
  std::map<shard_id, int64_t> turn_ends_ms_;
  std::map<shard_id, pin> pins_;
};

} // namespace eventd::actors
