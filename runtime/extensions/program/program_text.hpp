// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace eventd::runtime {

/// Returns a program's output without colours and control characters, except
/// for tabs and line ends. A byte that is not UTF-8 becomes U+FFFD. Pure.
std::string plain_text(std::string_view printed);

/// Returns how much of the output ends neither inside a character nor inside an
/// escape sequence. The rest has to wait for more. Pure.
size_t complete_bytes(std::string_view printed);

} // namespace eventd::runtime
