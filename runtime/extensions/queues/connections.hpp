// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/connections.hpp"
#include "runtime/gateway/bus/bus.hpp"

/// The AMQP connections of all nodes.
namespace eventd::runtime {

struct connection_list {
  std::vector<actors::connection_report> items; ///< By id.
  uint64_t total = 0;
  std::string next; ///< The `after` of the next page, if there is one.
  std::map<uint64_t, std::string> missing; ///< Why a node has not answered.
};

/// Asks all nodes at once, and waits a few seconds for them. A limit of 0 means
/// `limits::listed_clients_max`.
task<connection_list> ask_connections(bus& on, actors::connection_query query);

/// The client gets 320 with the reason, and its open deliveries go back.
/// @errors `ec::not_found`; `ec::unreachable` if a missing node may have it
task<result<void>> close_connection(bus& on, std::string space, std::string id,
                                    std::string reason);

} // namespace eventd::runtime
