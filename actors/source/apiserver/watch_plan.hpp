// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/source/apiserver/api_call.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

/// Of `serviceAccountName`, as in Kubernetes.
inline constexpr std::string_view default_account = "default";

/// Which API a source watches, and who it is there. That is the Kubernetes API
/// of the configuration, or eventd's own if there is none. A ServiceAccount
/// must name a Secret with its token, for else its source would have the rights
/// of the configuration.
/// @param account name of a ServiceAccount of this namespace; empty: the object
///   names none, and gets the token of `default` or else the configuration's
/// @errors `ec::invalid_resource`; `field` is the reason of a condition
result<api_access> access_of(const source_context& in,
                             const std::string& namespace_name,
                             const std::string& account);

/// Completes the orders of an object, and makes a plan with a lane for each.
/// @param orders have neither a lane nor an access yet
/// @param status see `source_plan::status`
result<std::shared_ptr<const source_plan>>
make_watch_plan(std::vector<watch_order> orders, const json::object& document,
                const source_context& in, json::object status = {});

/// Is it like "v1" or "apps/v1"?
bool is_api_version(std::string_view text);

} // namespace eventd::actors
