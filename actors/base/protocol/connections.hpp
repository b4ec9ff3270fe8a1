// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/queues.hpp"

namespace eventd::limits {

/// One answer lists so many connections, or consumers of a queue.
inline constexpr uint64_t listed_clients_max = 1'000;

} // namespace eventd::limits

/// How one node asks another for its AMQP connections.
namespace eventd::actors {

struct connection_report {
  client_name client = {};
  std::string space = {};
  std::string virtual_host = {};
  std::string properties = {}; ///< A field table.
  int64_t connected_ms = 0;
  uint64_t heartbeat_s = 0;
  uint64_t frame_bytes_max = 0;
  bool has_tls = false;
  std::string state = {}; ///< In RabbitMQ's words.
  uint64_t channels = 0;
};

struct connection_query {
  std::string space = {}; ///< Empty: all namespaces.
  std::string id = {};    ///< Empty: all connections.
  std::string after = {}; ///< Only higher ids are listed.
  uint64_t limit = 0;
  std::string close_reason = {}; ///< If set, the connection `id` is closed.
};

struct connection_page {
  std::vector<connection_report> items = {}; ///< By id.
  uint64_t total = 0;                        ///< Of all pages.
  bool has_more = false;
};

void each_field(auto& f, connection_report& x) {
  f("client", x.client);
  f("space", x.space);
  f("vhost", x.virtual_host);
  f("properties", x.properties);
  f("connected", x.connected_ms);
  f("heartbeat", x.heartbeat_s);
  f("frame", x.frame_bytes_max);
  f("tls", x.has_tls);
  f("state", x.state);
  f("channels", x.channels);
}

void each_field(auto& f, connection_query& x) {
  f("space", x.space);
  f("id", x.id);
  f("after", x.after);
  f("limit", x.limit);
  f("close", x.close_reason);
}

void each_field(auto& f, connection_page& x) {
  f("items", x.items);
  f("total", x.total);
  f("more", x.has_more);
}

/// Each node has one, under this name of `call_target::queue`. It never fails.
using connections_actor = caf::typed_actor<
  caf::replies_to<atom::inquire, connection_query>::with<connection_page>>;
inline constexpr const char* connections_name = "connections";

} // namespace eventd::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::connection_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::connection_page)
