// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include "actors/base/stats/stats.hpp"
#include "actors/extensions/queue/hub.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::target_ptr)

namespace eventd::limits {

/// The memory of one queue without a log, and of a reply queue. Beyond it, the
/// queue refuses messages.
inline constexpr uint64_t queue_memory_max = uint64_t{256} << 20;
inline constexpr uint64_t replies_memory_max = uint64_t{64} << 20;

/// A QUEUE drops a receiver on another node that is silent for so long.
inline constexpr int64_t receiver_lease_ms = 5'000;

} // namespace eventd::limits

/// Beside the messages of `queue_actor`, QUEUE and EXCHANGE take two from their
/// runner. `(configure, target_ptr)` brings a new version of the object.
/// `(rest)` stores the cursor before another node takes over, and is answered
/// with an empty `queue_answer`. Threads: any worker. Blocking: never.
namespace eventd::actors {

struct queue_wiring {
  std::shared_ptr<queue_hub> hub;
  replica_actor replica = {}; ///< Null for a queue in memory.
  store_actor store = {};     ///< Null for a reply queue.
  /// Has the clock of the queue's shard. Needed with a `replica`.
  std::shared_ptr<const node_stats> stats = {};
};

/// QUEUE: connects a `queue_core` with its log, its receivers and the clock.
caf::actor spawn_queue(caf::actor_system& system, queue_wiring wiring,
                       target_ptr target);

/// EXCHANGE: stores messages in the Channel of an exchange, and routes the
/// events that have come there in another way.
caf::actor spawn_exchange(caf::actor_system& system, queue_wiring wiring,
                          target_ptr target);

} // namespace eventd::actors
