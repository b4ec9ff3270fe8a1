// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/base/host/host_request.hpp"

/// Reads the replies of the servers that sources call. Pure.
namespace eventd::actors {

inline bool is_success(const http_reply& reply) {
  return reply.status / 100 == 2;
}

/// Returns the value of a header, or an empty text if there is no such header.
std::string_view header_in(const header_list& headers, std::string_view name);

/// Returns the pause that `Retry-After` asks for, or 0.
int64_t retry_after_in(const http_reply& reply);

/// Returns ": " and the reason that the body gives, as one short line, or an
/// empty text if it gives none. It knows the errors of Kubernetes, GitHub,
/// Google and OAuth, and the plain text or HTML of a proxy.
std::string quoted_reason(std::string_view body);

/// Returns the end of an error message: " (GitHub answered 404: Not Found)".
std::string quoted_answer(std::string_view server, const http_reply& reply);

} // namespace eventd::actors
