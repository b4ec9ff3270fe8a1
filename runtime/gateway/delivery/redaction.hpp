// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

namespace eventd::runtime {

/// Overwrites the credential of this header value wherever the text has it.
/// Servers often quote a key that they refuse. It also finds the key in another
/// case, in base64, and with the escapes of JSON, C, URLs and HTML, also nested
/// ones. Pure.
void hide_credential(std::string& text, std::string_view value);

} // namespace eventd::runtime
