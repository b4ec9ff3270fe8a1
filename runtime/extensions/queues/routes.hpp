// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "runtime/gateway/http/router.hpp"

/// The routes that inspect and change queues and AMQP connections.
namespace eventd::runtime {

task<> handle_purge(http_session& session);
task<> handle_move(http_session& session);
task<> handle_messages(http_session& session);
task<> handle_message(http_session& session);
task<> handle_message_body(http_session& session);
task<> handle_consumers(http_session& session);
task<> handle_connections(http_session& session);
task<> handle_disconnect(http_session& session);

inline constexpr auto queues_routes = std::to_array<http_route>({
  {"/v1/namespaces/{namespace}/queues/{name}/purge", "POST", handle_purge,
   route_kinds::logs, "consumers", "queues"},
  {"/v1/namespaces/{namespace}/queues/{name}/move", "POST", handle_move,
   route_kinds::logs, "consumers", "queues"},
  {"/v1/namespaces/{namespace}/queues/{name}/consumers", "GET",
   handle_consumers, route_kinds::logs, "consumers", "queues"},
  {"/v1/namespaces/{namespace}/queues/{name}/messages", "GET", handle_messages,
   route_kinds::logs, "events", "queues"},
  {"/v1/namespaces/{namespace}/queues/{name}/messages/{item}", "GET",
   handle_message, route_kinds::logs, "events", "queues"},
  {"/v1/namespaces/{namespace}/queues/{name}/messages/{item}/body", "GET",
   handle_message_body, route_kinds::logs, "events", "queues"},
  {"/v1/connections", "GET", handle_connections, route_kinds::none, "",
   "connections"},
  {"/v1/namespaces/{namespace}/connections", "GET", handle_connections,
   route_kinds::none, "", "connections"},
  {"/v1/namespaces/{namespace}/connections/{name}", "DELETE", handle_disconnect,
   route_kinds::none, "", "connections"},
});

} // namespace eventd::runtime
