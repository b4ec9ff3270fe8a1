// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "runtime/gateway/http/router.hpp"

/// The gateway's side of workloads: requests to a Service, and the events that
/// an instance posts to its `K_SINK`.
namespace eventd::runtime {

/// Takes all requests for the host of a Service, and passes them to it.
task<> handle_service(http_session& session);

/// The same for an EventTransform, which takes only events and plain JSON.
task<> handle_transform(http_session& session);

task<> handle_sink(http_session& session);

inline constexpr auto serving_routes = std::to_array<http_route>({
  // The token in the query says where the events go. The handler checks it.
  with_cluster(for_containers({"/v1/sink", "POST", handle_sink})),
});

inline constexpr std::string_view sink_path = serving_routes[0].pattern;

} // namespace eventd::runtime
