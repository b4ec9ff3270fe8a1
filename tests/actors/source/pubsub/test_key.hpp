// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

/// The key of a service account for tests. It is generated on first use.
namespace eventd::tests {

/// Returns the JSON key file of the account eventd@shop.example.
std::string test_key_file(std::string_view token_url);

bool is_signed_by_test_key(std::string_view text, std::string_view signature);

} // namespace eventd::tests
