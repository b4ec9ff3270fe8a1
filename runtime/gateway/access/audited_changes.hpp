// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

namespace eventd::runtime::access {

/// Returns a JSON array that says which protection, retention, filter,
/// destination or permission differs, or "" if none does. It has no filter, and
/// of a URL only the server, because these may be personal or secret. Pure.
/// @param before empty for a new object
/// @param after empty for a deleted one
std::string describe_changes(std::string_view before, std::string_view after);

} // namespace eventd::runtime::access
