// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/kind/workloads/workload_spec.hpp"

/// Reads the spec of a Knative Service. Its schema is open, so anything may
/// stand there. Pure; never blocks.
namespace eventd::actors {

/// The `read_workload` of a Knative Service. Beside those of `read_template`,
/// its reasons are TemplateMissing and TrafficSplit.
result<workload_spec> read_service(const json::object& service);

/// Its `warn`.
std::vector<std::string> warn_of_service(const json::object& service);

} // namespace eventd::actors
