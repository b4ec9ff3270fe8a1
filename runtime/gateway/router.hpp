// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/kind/kind.hpp"
#include "runtime/api/request.hpp"
#include "runtime/net/net.hpp"

namespace eventd::runtime {

class http_session;

/// Which kinds a route is about.
enum class route_kinds : uint8_t {
  none,
  logs,          ///< Those that are a log; without `{resource}` the first one.
  subscriptions, ///< Those that follow a log.
  sources,       ///< Those that turn something outside into events.
  groups,        ///< Those that have members.
  flows,         ///< Those that take events in a Channel that they own.
  namespaced,    ///< All that belong to a namespace.
  cluster_wide,  ///< All others.
};

/// The role that the kinds have; none: they have different ones.
constexpr std::optional<actors::kind_role> role_of(route_kinds x) {
  switch (x) {
  case route_kinds::logs:
    return actors::kind_role::log;
  case route_kinds::subscriptions:
    return actors::kind_role::subscription;
  case route_kinds::sources:
    return actors::kind_role::source;
  case route_kinds::groups:
    return actors::kind_role::group;
  case route_kinds::flows:
    return actors::kind_role::flow;
  default:
    return {};
  }
}

/// Who reaches the handler of a route, on a node that checks its callers.
enum class route_audience : uint8_t {
  allowed,    ///< Those whom a role allows the request.
  identified, ///< The handler checks whatever needs more than that.
  everybody,
};

/// One row of the table of routes: everything that the server knows about an
/// address before it looks at the request.
struct http_route {
  /// "/v1/cluster/nodes/{name}": each part in braces stands for one segment,
  /// and names the member of `api_request` that gets it. Metrics show it.
  std::string_view pattern;
  std::string_view methods; ///< As the header `Allow` lists them.
  task<> (*answer)(http_session& session);
  route_kinds kinds = route_kinds::none;
  // For authorization: what the path does not say.
  std::string_view subresource = {};
  std::string_view resource = {}; ///< Of the group `eventd.dev`.
  /// Is it answered before the node serves, too?
  bool always = false;
  route_audience open_to = route_audience::allowed;

  /// May it be called with this method?
  bool allows(std::string_view method) const;
};

constexpr http_route for_identified(http_route x) {
  x.open_to = route_audience::identified;
  return x;
}

constexpr http_route for_everybody(http_route x) {
  x.open_to = route_audience::everybody;
  return x;
}

/// A request and its route.
struct routed {
  /// Never null: what does not exist has a route that says so.
  const http_route* row = nullptr;
  bool is_allowed = false; ///< The route has this method.
  api_request request;
};

/// Turns method, target and host into a description of the request, and finds
/// its route. Pure; looks nothing up: a channel that does not exist has a route
/// like any other. `POST /prod/orders` and `POST /` with the host
/// `orders-kn-channel.prod.svc.cluster.local` are the same. The answer's views
/// live as long as `target`.
/// @pre `target` passed the framing guard
routed route(std::string_view method, std::string_view target,
             std::string_view host);

/// Is it the URL at which events are published?
bool takes_events(const http_route& row);

/// "prod/orders" of `orders-kn-channel.prod.svc.cluster.local` or, as in 2019,
/// `orders-channel.prod.svc.cluster.local`, with or without a port; else none.
/// With `orders-kn-broker` it is "prod/brokers/orders".
std::optional<std::string> channel_of_host(std::string_view host);

} // namespace eventd::runtime
