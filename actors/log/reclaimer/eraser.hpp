// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/cluster/shard_map.hpp"
#include "actors/log/reclaimer/erasure_times.hpp"

namespace eventd::actors {

struct eraser_wiring {
  std::vector<shard_actor> shards;
  reclaimer_actor reclaimer;
  std::shared_ptr<const shard_map> map; ///< Not null if there is a `link`.
  caf::actor link;                      ///< Null: the node is alone.
  std::shared_ptr<node_stats> stats;
  erasure_times times;
  int64_t last_ms = 0; ///< When the last complete erasure began.
  std::function<int64_t()> wall_ms;
  std::function<void(const std::string&)> note; ///< Lines for the log.
  std::function<void(const std::string&)> warn;
  std::function<bool()> is_member_away = [] { return false; };
};

/// Runs one erasure at a time, when it is due or asked for. First each REPLICA
/// catches up with its leader, and gives up its Raft log. Then the RECLAIMER
/// rewrites the files. If a shard cannot catch up, the node still erases all
/// that it knows to be removed, but the erasure counts as failed.
class eraser_state {
public:
  static constexpr const char* name = "eventd.eraser";
  using pointer = eraser_actor::stateful_pointer<eraser_state>;

  eraser_state() = default;

  void init(pointer self, eraser_wiring wiring);
  uint64_t request();
  result<bool> status(uint64_t ticket) const;
  /// Confirms that this node serves no event that this entry has erased.
  caf::result<raft_index> await(shard_id shard, raft_index entry);

private:
  void check_time();
  bool would_force_copy() const;
  void publish_times() const;
  void start_erasure();
  void ask_leader(shard_id shard);
  void move_start(shard_id shard, raft_index to, int64_t since_ms);
  void fail_shard(shard_id shard, const std::string& why);
  void end_shard();
  void finish(const result<void>& outcome, bool is_lasting = false);

  pointer self_ = nullptr;
  eraser_wiring wiring_;
  // Tickets count up from the start time, so none repeats after a restart.
  uint64_t first_ticket_ = 0;
  uint64_t asked_ = 0; ///< The newest ticket that was given out.
  uint64_t begun_ = 0;
  uint64_t ended_ = 0;
  uint64_t completed_ = 0;
  failure last_failure_;
  uint64_t failures_ = 0; ///< In a row.
  int64_t next_try_ms_ = 0;
  // Of the erasure that runs:
  int64_t began_ms_ = 0;
  int64_t began_wall_ms_ = 0;
  size_t open_shards_ = 0;
  result<void> caught_up_;
};

/// Threads: any worker. Blocking: never.
eraser_actor::behavior_type eraser(eraser_state::pointer self,
                                   eraser_wiring wiring);

} // namespace eventd::actors
