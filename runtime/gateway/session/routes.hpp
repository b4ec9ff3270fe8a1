// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "runtime/gateway/http/router.hpp"

/// The addresses that take WebSockets.
namespace eventd::runtime {

task<> handle_session(http_session& session);
task<> handle_bare_events(http_session& session);

inline constexpr auto session_routes = std::to_array<http_route>({
  for_identified({"/v1/ws", "GET", handle_session}),
  for_websockets({"/v1/namespaces/{namespace}/{resource}/{name}/events", "GET",
                  handle_bare_events, route_kinds::logs, "events"}),
});

} // namespace eventd::runtime
