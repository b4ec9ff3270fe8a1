// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <string>

#include <caf/actor_system.hpp>

#include "actors/base/budgets/node_memory.hpp"
#include "actors/base/host/host_actor.hpp"
#include "actors/base/protocol/delivery_router.hpp"
#include "actors/base/protocol/groups.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/cluster/shard_map.hpp"

namespace eventd::actors {

/// What a GROUP needs from the rest of the node.
struct group_wiring {
  std::string namespace_name;
  std::string name;
  shard_id home;
  replica_actor replica; ///< This node's replica of the shard `home`.
  std::shared_ptr<const shard_map> map;
  delivery_router router; ///< For events to endpoints, and last wills.
  host_actor host;        ///< Posts calls to endpoints.
  std::function<int64_t()> wall_ms;
  std::function<void(const std::string&)> warn; ///< May be empty.
  member_versions members = {};
  memory_ptr memory = std::make_shared<node_memory>();
};

/// Starts a GROUP for the term in which this node leads its shard now. It ends
/// by itself when it notices another term.
/// Thread: scheduler. Blocking: never.
group_actor spawn_group(caf::actor_system& system, group_wiring wiring);

} // namespace eventd::actors
