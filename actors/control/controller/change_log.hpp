// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include "actors/base/protocol/objects.hpp"

/// The reconciler's lines in the debug log.
namespace eventd::actors {

std::string_view verb_for_log(const object_request& request);

void log_object_change(std::string_view verb, std::string_view key,
                       const result<void>& done);

/// Logs nothing unless the condition Ready has changed.
/// @param before null for a new object
void log_ready_change(const stored_object* before, const stored_object& now);

} // namespace eventd::actors
