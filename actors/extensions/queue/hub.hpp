// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "actors/base/budgets/byte_semaphore.hpp"
#include "actors/base/budgets/node_memory.hpp"
#include "actors/base/budgets/storage_meter.hpp"
#include "actors/base/protocol/queues.hpp"
#include "actors/cluster/forwarder.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/extensions/queue/connection_table.hpp"
#include "actors/extensions/queue/topology.hpp"
#include "actors/extensions/queue/transient_bodies.hpp"

namespace eventd::limits {

/// The copies of fan-outs on their way to one node. Further ones wait. All
/// other writes and Raft's heartbeats stand behind them, so it is small.
inline constexpr uint64_t fan_out_bytes_max = uint64_t{4} << 20;

} // namespace eventd::limits

namespace eventd::actors {

/// The queues in the memory of a node are lost when it is away this long.
inline constexpr int64_t lost_node_ms = 10'000;

/// What all users of queues on one node share. Threads: any.
struct queue_hub {
  queue_hub(caf::actor_system& system, forwarder_wiring forwarding,
            member_versions cluster, std::function<int64_t()> clock,
            memory_ptr pools = std::make_shared<node_memory>());

  uint64_t node() const { return wiring.map->self(); }

  /// Returns the node that runs its actor, or 0 if its shard has no leader.
  uint64_t node_of(const route_target& x) const {
    return x.node() != 0 ? x.node() : wiring.map->owner(x.shard);
  }

  bool is_away(uint64_t other) const;

  /// Whether the queue is in the memory of a node that is away, while this node
  /// belongs to the majority.
  bool is_unreachable(const route_target& x) const;

  /// Whether the queue is lost, was in the memory of this node before it
  /// restarted, or is a reply queue of this node whose consumer has gone.
  bool has_ended(const route_target& x) const;

  /// Returns what a publish needs of `copies`.
  byte_semaphore::demand demand_of(const queue_request& publish,
                                   uint64_t backlog) const;

  /// Returns an id for a `receiver_sync`.
  uint64_t new_receiver();

  const forwarder_wiring wiring;
  const member_versions members;
  const std::function<int64_t()> wall_ms;
  const std::string run; ///< Differs each time that the node starts.
  /// The FORWARDER for all QUEUEs and EXCHANGEs.
  const queue_actor forwarder;
  topology routes;
  const std::shared_ptr<connection_table> connections
    = std::make_shared<connection_table>();

  // The memory for messages (decision 46).
  const memory_ptr memory;
  transient_bodies transient{(*memory)[memory_pool::transient_queues]};
  transient_bodies taps{(*memory)[memory_pool::taps]};
  /// Limits the messages that were read from a log, and have not reached their
  /// consumers or targets yet. Further reads wait.
  const uint64_t in_transit_bytes_max
    = (*memory)[memory_pool::log_reads].bytes_max() / 4;
  storage_meter spilled_bytes;
  byte_semaphore copies{limits::fan_out_bytes_max};
  byte_semaphore queue_reads{in_transit_bytes_max};
  /// These two count by namespace, because a large fan-out holds them long.
  byte_semaphore dead_letters{in_transit_bytes_max};
  byte_semaphore exchange_reads{in_transit_bytes_max};

private:
  std::atomic<uint64_t> last_receiver_us_{0};
};

} // namespace eventd::actors
