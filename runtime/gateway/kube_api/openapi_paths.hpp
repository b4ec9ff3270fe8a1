// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/object.hpp>

#include "runtime/gateway/kube_api/openapi_schema.hpp"

namespace eventd::runtime {

/// Adds the paths of a version and their operations to `out`. kubectl looks
/// here for what the server can do: if PATCH has a parameter `fieldValidation`,
/// it lets the server check manifests. Pure.
void add_paths(boost::json::object& out, const api_version& at, openapi form);

} // namespace eventd::runtime
