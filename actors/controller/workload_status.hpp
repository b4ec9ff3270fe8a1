// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>

#include "actors/controller/event_recorder.hpp"
#include "actors/kind/status.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "actors/kind/workloads/revision.hpp"

/// Computes the status of a workload from its Pods. Pure.
namespace eventd::actors {

struct workload_facts {
  const json::object& document;
  std::span<const pod_state> pods;
  const workload_policy& allowed;
  const service_map& services;
};

json::object knative_service_status(const status_frame& in,
                                    const workload_facts& facts);

json::object deployment_status(const status_frame& in,
                               const workload_facts& facts);

/// Returns the spec of the present template. If eventd may not start that, it
/// returns that of the last ready one, whose instances keep running.
/// @errors those of `startable` for the present template
result<workload_spec> running_spec(const resource_kind& kind,
                                   const workload_facts& facts);

/// Returns "NAME.NAMESPACE.svc.cluster.local".
std::string cluster_host_of(const json::object& service);

/// Returns the Event that a change of a Pod deserves. A normal start has none.
/// @param before the Pod's last state; a new Pod has an empty one
std::optional<incident> pod_incident(const pod_state& before,
                                     const json::object& pod);

} // namespace eventd::actors
