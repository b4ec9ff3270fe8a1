// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "runtime/base/net/net.hpp"
#include "runtime/gateway/kube_api/request.hpp"

namespace eventd::actors {
struct served_host;
}

namespace eventd::runtime {

class http_session;

/// Which kinds a route is about.
enum class route_kinds : uint8_t {
  none,
  logs,          ///< Kinds that are a log. Without `{resource}`: Channel.
  subscriptions, ///< Kinds that follow a log.
  sources,       ///< Kinds that make events from files, schedules or APIs.
  groups,        ///< Kinds that have members.
  flows,         ///< Kinds that take events in a Channel that they own.
  namespaced,    ///< All kinds that belong to a namespace.
  cluster_wide,  ///< All other kinds.
};

/// Who reaches the handler of a route, on a node that authenticates callers.
enum class route_audience : uint8_t {
  allowed,            ///< Callers with a role that allows the request.
  identified,         ///< Any known caller. The handler checks permissions.
  identified_readers, ///< `identified` for GET, otherwise `allowed`.
  everybody,
};

/// Answers one request.
using http_handler = task<> (*)(http_session& session);

inline constexpr std::string_view read_only = "GET, HEAD";

/// One row of a table of routes. It has all that the server must know about an
/// address before it calls the handler.
struct http_route {
  /// "/v1/cluster/nodes/{name}": each part in braces stands for one segment,
  /// and names the member of `api_request` that gets it. Metrics show it.
  std::string_view pattern;
  std::string_view methods; ///< As the header `Allow` lists them.
  http_handler answer = nullptr;
  route_kinds kinds = route_kinds::none;
  // Authorization needs these two where the path does not have them.
  std::string_view subresource = {};
  std::string_view resource = {}; ///< In the API group `eventd.dev`.

  // The functions below set the rest.
  route_audience open_to = route_audience::allowed;
  bool always = false;
  bool needs_cluster = false;
  bool takes_events = false;
  bool has_event_stream = false;
  bool needs_websocket = false;
  bool serves_containers = false;
  bool serves_probes = false;

  /// Whether it may be called with this method.
  bool allows(std::string_view method) const;
};

constexpr http_route for_identified(http_route row) {
  row.open_to = route_audience::identified;
  return row;
}

constexpr http_route for_identified_readers(http_route row) {
  row.open_to = route_audience::identified_readers;
  return row;
}

constexpr http_route for_everybody(http_route row) {
  row.open_to = route_audience::everybody;
  return row;
}

/// A node that is cut off refuses this route, like all routes about a kind.
constexpr http_route with_cluster(http_route row) {
  row.needs_cluster = true;
  return row;
}

/// The listener for containers serves it, too. Its handler must check a token.
constexpr http_route for_containers(http_route row) {
  row.serves_containers = true;
  return for_everybody(row);
}

/// Answered even before the node serves.
constexpr http_route from_the_start(http_route row) {
  row.always = true;
  return row;
}

/// A health check, which --probe-listen serves too.
constexpr http_route for_probes(http_route row) {
  row.serves_probes = true;
  return for_everybody(row);
}

/// Events are published here. Metrics count such requests by channel.
constexpr http_route for_publishers(http_route row) {
  row.takes_events = true;
  return row;
}

/// It can answer with server-sent events, so an EventSource may be asking.
constexpr http_route for_streams(http_route row) {
  row.has_event_stream = true;
  return with_cluster(row);
}

/// It matches only a WebSocket handshake. A later row takes all other requests.
constexpr http_route for_websockets(http_route row) {
  row.needs_websocket = true;
  return for_streams(row);
}

/// The handlers for requests that match no row.
struct fallback_handlers {
  http_handler service = nullptr;    ///< The host is that of a Service.
  http_handler no_object = nullptr;  ///< The path is below /api or /apis.
  http_handler no_channel = nullptr; ///< It looks like a publish.
  http_handler nothing = nullptr;    ///< All others.
  http_handler root = nullptr;       ///< GET of "/", if the host names nothing.
  /// If set, it gets the paths below /api/ that do not begin with a version.
  const http_route* other_api = nullptr;
};

/// A request and its route.
struct routed {
  /// Never null. If no row matches, it is a fallback with an empty pattern.
  const http_route* row = nullptr;
  bool is_allowed = false; ///< The route has this method.
  api_request request;
};

/// Finds the route of a request among the rows that it was given. It looks up
/// no objects, so a channel that does not exist has a route like any other.
/// Threads: any.
class router {
public:
  /// @param tables the first row that matches wins
  /// @pre one of the rows is `for_publishers`
  router(const std::vector<std::span<const http_route>>& tables,
         const fallback_handlers& fallbacks);
  /// Gives all requests to one row.
  explicit router(const http_route& only);
  ~router();

  bool takes_events() const { return !in_namespace_.empty(); }

  /// Describes the request and returns it with its route. `POST /prod/orders`
  /// is the same as `POST /` to `orders-kn-channel.prod.svc.cluster.local`.
  /// The result has views of `target`.
  /// @pre `target` has passed the framing guard
  routed route(std::string_view method, std::string_view target,
               std::string_view host, bool wants_websocket = false) const;

  /// Describes a request for the host of a Service. Any method and path count
  /// as `create` on `services/proxy`. The request gets the workload's key.
  routed route_to(const actors::served_host& service,
                  std::string_view target) const;

private:
  struct entry;

  void route_by_host(std::string_view method, std::string_view host,
                     routed& out) const;
  const http_route& fallback_for(std::string_view method) const;

  std::vector<entry> in_namespace_; ///< The pattern begins with a namespace.
  std::vector<entry> reserved_;     ///< It begins with a reserved word.
  const http_route service_;
  const http_route no_object_;
  const http_route no_channel_;
  const http_route nothing_;
  const http_route root_;
  const http_route* const other_api_ = nullptr;
};

} // namespace eventd::runtime
