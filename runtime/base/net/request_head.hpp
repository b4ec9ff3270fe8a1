// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "runtime/base/net/response.hpp"

/// Appends an HTTP/1.1 request to a buffer: call `begin_request`, then
/// `add_header` for each field, then `end_request`. No argument can begin a
/// second line. Pure.
namespace eventd::runtime {

/// Appends the request line and `Host`. Spaces and control characters in the
/// target are percent-encoded.
/// @pre `is_token(method)`
void begin_request(std::string& out, std::string_view method,
                   std::string_view target, std::string_view host);

/// Ends the head of a request that has no body.
void end_request(std::string& out);

/// Appends `Content-Length`, the end of the head, and the body.
void end_request(std::string& out, std::string_view body);

} // namespace eventd::runtime
