// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>

#include "actors/extensions/rollout/rollout.hpp"
#include "actors/kind/status.hpp"

/// Computes the status of a workload from its history and its Pods. Pure.
namespace eventd::actors {

struct workload_facts {
  const history& past; ///< After `advance`.
  std::span<const pod_state> pods;
  std::string problem = {}; ///< Why a derived object could not be written.
};

/// Returns whether a revision works, and if not, why.
condition condition_of(const workload_facts& facts, const revision& x,
                       const char* type);

/// Returns whether the traffic goes where `spec.traffic` says.
condition routes_ready(const workload_facts& facts);

json::object knative_service_status(const status_frame& in,
                                    const workload_facts& facts);

json::object deployment_status(const status_frame& in,
                               const workload_facts& facts);

/// @param sink where its sink is, if it has one
json::object transform_status(const status_frame& in,
                              const workload_facts& facts,
                              const std::optional<resolution>& sink);

/// Returns `status.eventd`, with the reason if the template is not started.
json::object notes_with_refusal(const history& past);

/// Returns the spec of the present template. If eventd may not start that, it
/// returns that of the last ready one, whose instances keep running.
/// @errors those of `startable` for the present template
result<workload_spec> running_spec(const history& past);

/// Returns "LABEL.NAMESPACE.svc.cluster.local".
/// @param label by default, the object's name
std::string cluster_host_of(const json::object& object,
                            std::string_view label = {});

/// Whether Knative's visibility label denies it a public host.
bool is_cluster_local(const json::object& object);

} // namespace eventd::actors
