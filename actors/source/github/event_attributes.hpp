// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/base/object/document.hpp"

/// Derives the attributes of a CloudEvent from a GitHub event. Pure.
namespace eventd::actors {

/// Returns the same subject as Knative's adapter: "4" for an issue, "main" for
/// a branch. For events that Knative does not know, it returns the `id` of the
/// member with the event's name, such as `workflow_run`, or an empty text.
/// @param event the value of `X-GitHub-Event`, such as "pull_request"
std::string subject_of(std::string_view event, const json::object& payload);

/// Returns the extensions `owner`, `repository`, `sender`, `action` and so on,
/// if the payload has them.
std::vector<std::pair<std::string, std::string>>
extensions_of(const json::object& payload);

} // namespace eventd::actors
