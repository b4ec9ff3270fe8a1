// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "actors/base/protocol/interfaces.hpp"

namespace eventd::actors {

class served_hosts;

/// Tells a sender which actor takes its delivery. Each attempt is resolved
/// anew, because Services come and go.
/// Threads: any. Blocking: as `served_hosts`.
struct delivery_router {
  dispatcher_actor http = {};     ///< The gateway.
  dispatcher_actor channels = {}; ///< The CHANNEL SENDER.
  dispatcher_actor proxy = {};    ///< The FORWARDER for groups and workloads.
  std::shared_ptr<const served_hosts> hosts = {}; ///< May be null.
  /// Returns false only for a URL that leads to no channel. Empty: none does.
  std::function<bool(std::string_view)> may_be_channel = {};

  resolved_destination resolve(std::string_view namespace_name,
                               std::string_view target) const;

  const dispatcher_actor& receiver_of(const resolved_destination& to) const;

  /// Returns the workloads that an event for `to` passes: each EventTransform,
  /// and the sink of the last if that is a workload, too.
  std::vector<served_host> way_through(resolved_destination to) const;

  /// Returns the policy's own timeout, or else that of the Service at the end
  /// of the way, or else the default.
  int64_t timeout_ms_for(const delivery_policy& policy,
                         const resolved_destination& to) const;

  /// Sets `x.to`, and returns the actor to which `x` must be sent.
  const dispatcher_actor& route(delivery_request& x) const {
    x.to = resolve(x.namespace_name, x.target);
    return receiver_of(x.to);
  }
};

} // namespace eventd::actors
