// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>

#include "actors/extensions/rollout/workload_status.hpp"

namespace eventd::actors {

/// Returns the Revisions, the Route and the Configuration of a Knative Service,
/// or the ReplicaSets of a Deployment, by their keys. One that is up to date
/// equals its stored form. One that is new lacks its uid. Pure.
/// @pre the workload has a `kind_of_revisions`
std::map<std::string, json::object> derived_objects(const workload_facts& facts,
                                                    int64_t now_ms);

} // namespace eventd::actors
