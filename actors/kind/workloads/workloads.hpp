// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"
#include "actors/kind/workloads/workload_spec.hpp"

/// The kinds whose containers eventd runs. Pure; never blocks.
namespace eventd::actors {

extern const resource_kind knative_service_kind;
extern const resource_kind deployment_kind;
extern const resource_kind job_sink_kind;
extern const resource_kind event_transform_kind;
extern const resource_kind revision_kind;
extern const resource_kind route_kind;
extern const resource_kind configuration_kind;
extern const resource_kind replica_set_kind;

/// Where kubectl finds the revision of a Deployment or a ReplicaSet.
inline constexpr std::string_view revision_annotation
  = "deployment.kubernetes.io/revision";

/// Tells the Pods of one ReplicaSet from those of another.
inline constexpr std::string_view template_hash_label = "pod-template-hash";

/// Returns the value of that label for a Deployment's present revision.
std::string template_hash_of(const json::object& deployment);

/// Returns how many revisions a workload keeps beside those that are in use.
size_t history_limit_of(const json::object& workload);

/// Returns the first labels of the hosts that a workload has beside its name:
/// "NAME-jsonata" for an EventTransform, and "TAG-NAME" for each tag.
std::vector<std::string> host_labels_of(const json::object& workload);

/// Returns the Services that would take these hosts away.
std::vector<reference> rivals_for_hosts(const json::object& workload);

std::optional<destination> sink_of_transform(const json::object& transform);

/// Returns where a Knative Service has its template: "spec.template", or a path
/// of 2019. It is empty if the Service has none.
std::string template_path_of(const json::object& service);

/// Returns the name of a Knative Service's present revision: the name of its
/// template, or else "hello-00001".
std::string revision_name_of(const json::object& service);

/// The `read_workload` of a Knative Service. Its schema is open, so anything
/// may stand in its spec. Beside those of `read_template`, it has the reason
/// TemplateMissing.
result<workload_spec> read_service(const json::object& service);

/// Its `warn`.
std::vector<std::string> warn_of_service(const json::object& service);

/// The most events that a JobSink works on at a time, unless it says otherwise.
inline constexpr uint32_t parallel_jobs_default = 8;

} // namespace eventd::actors
