// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/object/document.hpp"

/// What a GitHub event is about, as attributes of a CloudEvent. Pure.
namespace eventd::actors {

/// What Knative's adapter takes for the subject: "4" of an issue, "main" of a
/// branch. For events that it does not know, the `id` of the member that has
/// the event's name, such as `workflow_run`; empty if there is none.
/// @param event "pull_request", as `X-GitHub-Event` has it
std::string subject_of(std::string_view event, const json::object& payload);

/// The extensions `owner`, `repository`, `sender`, `action` and so on, as far
/// as the payload has them.
std::vector<std::pair<std::string, std::string>>
extensions_of(const json::object& payload);

} // namespace eventd::actors
