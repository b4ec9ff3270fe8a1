// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

/// Which bytes are text. Pure; any thread; never blocks.
namespace eventd::actors {

/// True if `x` is well-formed UTF-8: no overlong form, no surrogate.
bool is_utf8(std::string_view x);

/// True if `x` may be the value of a CloudEvents String: no control (C0, DEL,
/// C1) and no noncharacter. CloudEvents 1.0.2, type system.
/// @pre `is_utf8(x)`
bool is_clean_string(std::string_view x);

} // namespace eventd::actors
