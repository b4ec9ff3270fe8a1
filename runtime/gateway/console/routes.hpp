// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "runtime/gateway/http/router.hpp"

/// The files of the console. They hold no secret, so everybody gets them. The
/// page then uses the same API as any other client.
namespace eventd::runtime {

task<> handle_console(http_session& session);

/// Sends a browser that opens "/" to the console.
task<> handle_root(http_session& session);

inline constexpr auto console_routes = std::to_array<http_route>({
  for_everybody({"/console", read_only, handle_console}),
  for_everybody({"/console/{name}", read_only, handle_console}),
});

} // namespace eventd::runtime
