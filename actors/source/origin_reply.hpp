// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/source/outside.hpp"

/// What an origin says when it refuses a call. Pure; never blocks.
namespace eventd::actors {

/// Returns the value of a header, or nothing if the reply does not have it.
/// @param name in lower case
std::string_view header_in(const http_reply& reply, std::string_view name);

/// Returns the pause that `Retry-After` asks for, or 0.
int64_t retry_after_in(const http_reply& reply);

/// Returns ": " and the reason that the body gives, as one short line, or
/// nothing if it gives none. It knows the errors of Kubernetes, GitHub, Google
/// and OAuth, and the plain text or HTML of a proxy.
std::string quoted_reason(std::string_view body);

} // namespace eventd::actors
