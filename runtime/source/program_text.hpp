// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

/// What programs print, as text to show. Pure.
namespace eventd::runtime {

/// The same without colours and other control characters, but for tabs and line
/// ends. A byte that is not UTF-8 becomes U+FFFD.
std::string plain_text(std::string_view printed);

} // namespace eventd::runtime
