// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace eventd::actors {

/// Whether two JSON texts have the same value. White space, the order of an
/// object's members, escapes and the spelling of numbers make no difference.
/// Numbers are compared exactly, however many digits they have. Returns false
/// if a text cannot be parsed. Pure.
bool are_equal_json(std::string_view left, std::string_view right);

/// Returns bytes that two texts share if `are_equal_json` is true for them.
/// Returns nothing if the text cannot be parsed.
std::optional<std::string> normal_json(std::string_view text);

} // namespace eventd::actors
