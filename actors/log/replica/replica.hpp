// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/cluster/peer_outlet.hpp"
#include "actors/cluster/shard_map.hpp"
#include "storage/index/node_index.hpp"
#include "storage/log/tail_cache.hpp"
#include "storage/model/limits.hpp"
#include "storage/rocks/disk_reserve.hpp"
#include "storage/rocks/reclaim.hpp"
#include "storage/state/recover.hpp"

namespace eventd::actors {

struct replica_wiring {
  shard_id shard;
  /// Moved out by the actor; shared only because CAF copies arguments.
  std::shared_ptr<storage::recovered_shard> recovered;
  log_writer_actor log_writer;
  reclaimer_actor reclaimer;
  storage::reclaim_rules* rules; ///< Outlives the actor.
  std::shared_ptr<storage::tail_cache> tail;
  std::shared_ptr<node_stats> stats;
  std::shared_ptr<storage::disk_reserve> reserve; ///< Null: never low.
  uint64_t server = 0;                            ///< The driver's id.
  reader_actor reader;            ///< Reads entries for followers far behind.
  peer_outlet* outlet = nullptr;  ///< Null: alone. Outlives the actor.
  std::shared_ptr<shard_map> map; ///< Null: nobody asks.
  caf::actor link;                ///< Null: alone.
  /// Entries between the Raft start and what is applied, about.
  uint64_t start_distance = limits::raft_start_distance_entries;
  std::function<void(const std::string&)> note; ///< A line for the log.
  /// Told how far it has applied, before anybody hears of it. May be empty.
  std::function<void(raft_index)> applied = {};
  int64_t election_ms = 400; ///< The driver's.
  int64_t heartbeat_ms = 80; ///< The driver's.
  std::function<int64_t()> wall_ms = [] { return 0; };
  std::function<void(const std::string&)> warn = {};
  storage::index_ptr index = nullptr; ///< Gets the applied events; may be null.
  /// How often a leader stores the shard's time. A wrong wall clock can move
  /// that time by 4/3 of this at most.
  int64_t time_interval_ms = 45'000;
};

inline int64_t clock_us(caf::local_actor& self) {
  auto now = self.clock().now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::microseconds>(now).count();
}

/// CAF makes an actor's state without arguments, and the parts need theirs.
struct replica_holder {
  static constexpr const char* name = "eventd.replica";
  replica_holder() = default;
  std::shared_ptr<class replica_state> held;
};

/// Never blocks. Its death stops the node.
shard_actor::behavior_type
replica(shard_actor::stateful_pointer<replica_holder> self,
        replica_wiring wiring);

} // namespace eventd::actors
