// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include <caf/replies_to.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/base/protocol/delivery_router.hpp"
#include "actors/base/protocol/groups.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/cluster/shard_map.hpp"

namespace eventd::actors {

/// How long a planned change of leader, or a stop, waits for attempts that are
/// on the wire. An event whose attempt takes longer may be delivered twice.
inline constexpr int64_t rest_ms_max = 500;

/// How long a subscription rests. By then another node leads the shard, or the
/// hand-over has failed and deliveries go on here.
inline constexpr int64_t rest_ms = 1'000;

/// SUBSCRIPTION as it sees itself, and its SUPERVISOR. Converts to
/// `subscription_actor`, which is all that others need.
using subscription_self_actor = subscription_actor::extend<
  // Makes no more attempts for a while. Answers when those on the wire have
  // ended and the cursor is durable, at the latest after `rest_ms_max`.
  caf::replies_to<atom::rest>::with<caf::unit_t>, caf::reacts_to<atom::tick>>;

/// Everyone a subscription talks to.
struct subscription_wiring {
  channel_actor channel; ///< When it ends, the subscription ends.
  channel_info info;     ///< Of that channel.
  replica_actor replica; ///< Keeps the cursor.
  delivery_router router;
  group_actor groups; ///< Gets the receipts that members ask for.
  std::shared_ptr<const shard_map> map; ///< May be null without `groups`.
  supervisor_actor supervisor; ///< Gets the reports; may be empty in tests.
  std::shared_ptr<node_stats> stats;
  uint64_t seed = 0; ///< For the jitter of the default retry schedule.
  std::function<void(const std::string&)> warn; ///< A line for the log.
  std::function<int64_t()> wall_ms = [] { return int64_t{0}; };
  /// Runs long work on another thread, or returns false if too much waits. If
  /// it is empty, the subscription does the work itself.
  std::function<bool(size_t steps, size_t bytes, std::function<void()>)>
    compute;
  /// If it is null, the subscription shares nothing with its replays.
  std::shared_ptr<class sender_teams> teams;
  bool is_paused = false; ///< The node runs with --pause-deliveries.
};

struct subscription_holder {
  static constexpr const char* name = "eventd.subscription";
  subscription_holder() = default; // Not an aggregate: C++20 and CAF 0.17.
  std::shared_ptr<class subscription_state> held;
};

/// Starts a subscription. Its answers: `subscription_actor` in interfaces.hpp.
subscription_self_actor::behavior_type subscription(
  subscription_self_actor::stateful_pointer<subscription_holder> self,
  subscription_wiring wiring, subscription_spec spec);

} // namespace eventd::actors
