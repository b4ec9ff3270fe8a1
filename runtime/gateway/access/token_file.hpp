// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <unordered_map>

#include "runtime/gateway/access/identity.hpp"

namespace eventd::runtime::access {

/// Returns the SHA-256 of a token, in hex. Tokens are looked up by their
/// digest, so the time of a lookup reveals nothing about them.
std::string digest_of(std::string_view token);

using token_table = std::unordered_map<std::string, identity_ptr>;

/// Reads lines of `token,user,id,"group,group"` into a table by digest. Pure.
/// @errors `ec::invalid_config`, with the number of the line but not its text
result<token_table> read_token_file(std::string_view text);

} // namespace eventd::runtime::access
