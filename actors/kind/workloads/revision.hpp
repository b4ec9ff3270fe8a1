// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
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

/// Returns the newest revision that has been ready, or 0.
inline uint64_t ready_revision_of(const json::object& document) {
  return number_at(document, "status.eventd.readyRevision");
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

/// Whether whoever writes a template may thereby start a program.
enum class template_author : uint8_t {
  allowed,
  lacks_right,
  node_too_old, ///< It is not known, because a member would not say.
};

/// Notes the next revision and its author, if the object is new or its template
/// differs from that of `old`.
/// @param document is about to be stored. It has the status of `old`, or none
void note_template(json::object& document, const json::object* old,
                   template_author author);

/// Returns the members of `status.eventd` that each new status has to keep.
json::object template_notes(const json::object& document);

/// Returns the spec of the object's present template if eventd may start it.
/// It may not if it has an address of its own, if its author lacks the right,
/// if `read_workload` refuses it, or if the operator does not allow it. The
/// author of a ContainerSource always has the right.
/// @pre the kind has `read_workload`
/// @errors `ec::invalid_resource`; its `reason` is that of a condition
result<workload_spec> startable(const resource_kind& kind,
                                const json::object& document,
                                const workload_policy& allowed,
                                const service_map& services);

/// While the present template has never been ready, returns the object as it
/// was with the last one that has. `startable` takes that, too.
std::optional<json::object> with_ready_template(const json::object& document);

} // namespace eventd::actors
