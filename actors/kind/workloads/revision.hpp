// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

#include "actors/kind/kind.hpp"
#include "actors/kind/workloads/workload_spec.hpp"

/// What the leader of shard 0 notes in `status.eventd` of a workload, where no
/// user can write. All nodes act on it. Pure; never blocks.
namespace eventd::actors {

/// Returns the number of the object's template. It begins at 1, and grows when
/// the template changes.
inline uint64_t revision_of(const json::object& document) {
  return std::max<uint64_t>(number_at(document, "status.eventd.revision"), 1);
}

/// Returns the host at which eventd takes events for the instances of this
/// object: "hello.default.svc.cluster.local". It is empty if eventd does not
/// run the Service, so that the name may mean a server in Kubernetes.
inline std::string_view served_host_of(const json::object& document) {
  return string_at(document, "status.eventd.host");
}

/// Returns the host at which the Subscription of a JobSink reaches its jobs.
inline std::string job_host(std::string_view namespace_name,
                            std::string_view name) {
  return std::string{name} + ".kn-job." + std::string{namespace_name}
         + ".svc.cluster.local";
}

/// Returns the name of the Deployment that a `v1` Service sends to, or "".
inline std::string_view deployment_of(const json::object& service) {
  return string_at(service, "status.eventd.deployment");
}

/// Whether the objects of a kind have these notes. A ContainerSource has none.
inline bool has_revisions(const resource_kind& kind) {
  return kind.read_workload && kind.role != kind_role::source;
}

} // namespace eventd::actors
