// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include <boost/json/object.hpp>

#include "runtime/gateway/kube_api/discovery_groups.hpp"

/// The bodies that tell a client which resources exist, in Kubernetes' format.
/// Pure.
namespace eventd::runtime {

/// Returns the kind of a resource's bodies, by which clients find its paths and
/// schema: {"group": "messaging.knative.dev", "version": "v1", "kind":
/// "Channel"}.
boost::json::object body_kind(const api_version& at, const api_resource& x);

/// `/api`: an `APIVersions`.
boost::json::object core_versions_body();

/// `/apis`: an `APIGroupList`.
boost::json::object groups_body();

/// `/apis/{group}`: an `APIGroup`.
boost::json::object group_body(const api_group& group);

/// `/api/v1` and `/apis/{group}/{version}`: an `APIResourceList`.
boost::json::object resources_body(const api_version& version);

/// All of the above in one `APIGroupDiscoveryList`.
/// @param version "v2" or "v2beta1"
/// @param core true for the core group (`/api`), false for all others (`/apis`)
boost::json::object aggregated_body(std::string_view version, bool core);

} // namespace eventd::runtime
