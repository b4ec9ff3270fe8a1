// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace eventd::runtime {

/// Overwrites the credentials of these header values wherever the text has
/// them, or a longer part of them. Servers often quote a key that they refuse.
/// It also finds a key in another case, in base64 or hex, and with the escapes
/// of JSON, C, URLs and HTML, also nested ones. Pure.
/// @param text a short one, because it is read up to 40 times
void redact(std::string& text, const std::vector<std::string_view>& values);

} // namespace eventd::runtime
