// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <caf/actor_system.hpp>

#include "actors/base/protocol/workload_interfaces.hpp"
#include "actors/cluster/forwarder.hpp"

namespace eventd::actors {

/// Says whether a namespace may deliver to the group at this URI. Any thread
/// may call it, and it must not block. If it is empty, all may.
using group_check
  = std::function<result<void>(std::string_view, std::string_view)>;

struct workload_access {
  std::shared_ptr<const served_hosts> hosts; ///< May be null.
  /// As `group_check`, for a Service in another namespace.
  std::function<result<void>(std::string_view, const served_host&)> check;
};

/// Makes the FORWARDER for all GROUPs and WORKLOADs.
group_forwarder_actor make_group_forwarder(caf::actor_system& system,
                                           forwarder_wiring wiring,
                                           group_check check = {},
                                           workload_access workloads = {});

} // namespace eventd::actors
