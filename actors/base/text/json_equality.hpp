// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

namespace eventd::actors {

/// Whether two JSON texts have the same value. White space, the order of an
/// object's members, escapes and the spelling of numbers make no difference.
/// Numbers are compared exactly, however many digits they have. Returns false
/// if a text cannot be parsed. Pure.
bool are_equal_json(std::string_view left, std::string_view right);

} // namespace eventd::actors
