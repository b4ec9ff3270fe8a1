// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>

/// Reads the header of a server's answer as leniently as curl and browsers do.
/// Pure.
namespace eventd::runtime {

/// Whether more bytes could make this a whole header.
bool is_partial_head(std::string_view answer);

/// Returns the status if the answer begins with a whole status line, or else 0.
unsigned status_in(std::string_view answer);

/// Beast refuses bare line feeds, which RFC 9112 lets a client accept, and a
/// status line without its last space. Returns the answer with both corrected,
/// or none if its header needs no change.
std::optional<std::string> with_usual_head(std::string_view answer);

} // namespace eventd::runtime
