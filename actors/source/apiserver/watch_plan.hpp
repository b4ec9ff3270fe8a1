// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/source/apiserver/api_call.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

/// The default of `serviceAccountName`, as in Kubernetes.
inline constexpr std::string_view default_account = "default";

/// Returns the API that a source watches, and its credentials there. That is
/// the configured Kubernetes API, or eventd's own if there is none. A
/// ServiceAccount must name a Secret with its token, or else its source would
/// get the permissions of eventd's configured account.
/// @param account a ServiceAccount of this namespace. If empty, the source gets
///   the token of `default`, or else that of the configured account.
/// @errors `ec::invalid_resource`; `reason` is that of a condition
result<api_access> access_of(const source_context& in,
                             const std::string& namespace_name,
                             const std::string& account);

/// Completes the orders of an object, and makes a plan with a reader for each.
/// @param orders at least one. They have neither a reader nor an access yet.
/// @param status see `source_plan::status`
result<std::shared_ptr<const source_plan>>
make_watch_plan(std::vector<watch_order> orders, const json::object& document,
                const source_context& in, json::object status = {});

/// Whether the text has the form of "v1" or "apps/v1".
bool is_api_version(std::string_view text);

} // namespace eventd::actors
