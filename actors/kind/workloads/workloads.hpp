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

/// Returns where a Knative Service has its template: "spec.template", or a path
/// of 2019. It is empty if the Service has none.
std::string template_path_of(const json::object& service);

/// Returns the name of a Knative Service's present revision: the name of its
/// template, or else "hello-00001".
std::string revision_name_of(const json::object& service);

/// The `read_workload` of a Knative Service. Its schema is open, so anything
/// may stand in its spec. Beside those of `read_template`, its reasons are
/// TemplateMissing and TrafficSplit.
result<workload_spec> read_service(const json::object& service);

/// Its `warn`.
std::vector<std::string> warn_of_service(const json::object& service);

/// The most events that a JobSink works on at a time, unless it says otherwise.
inline constexpr uint32_t parallel_jobs_default = 8;

} // namespace eventd::actors
