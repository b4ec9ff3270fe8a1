// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <caf/actor_system.hpp>

#include "actors/cluster/forwarder.hpp"
#include "actors/protocol/workload_interfaces.hpp"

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

/// Makes the GROUP PROXY of a node, which represents all groups and workloads.
/// It passes each message to the GROUP or WORKLOAD that it names, here or on
/// another node. The answer goes straight to the asker.
///
/// It has no mailbox, and works on the thread of the sender. Threads: any.
group_proxy_actor make_group_proxy(caf::actor_system& system,
                                   forwarder_wiring wiring,
                                   group_check check = {},
                                   workload_access workloads = {});

} // namespace eventd::actors
