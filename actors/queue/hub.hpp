// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "actors/cluster/forwarder.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/protocol/queues.hpp"
#include "actors/queue/topology.hpp"

namespace eventd::actors {

/// The queues in the memory of a node are lost when it is away this long.
inline constexpr int64_t lost_node_ms = 10'000;

/// What all users of queues on one node share. Threads: any.
struct queue_hub {
  queue_hub(caf::actor_system& system, forwarder_wiring forwarding,
            member_versions cluster, std::function<int64_t()> clock);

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

  /// Returns an id for a `receiver_sync`.
  uint64_t new_receiver();

  const forwarder_wiring wiring;
  const member_versions members;
  const std::function<int64_t()> wall_ms;
  const std::string run; ///< Differs each time that the node starts.
  /// The FORWARDER for all QUEUEs and EXCHANGEs.
  const queue_actor forwarder;
  topology routes;
  std::atomic<uint64_t> memory{0}; ///< Bytes in the queues without a log.

private:
  std::atomic<uint64_t> last_receiver_us_{0};
};

} // namespace eventd::actors
