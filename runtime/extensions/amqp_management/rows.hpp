// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/amqp_management/backend.hpp"

/// Shows queues, exchanges and the rest as RabbitMQ does. Threads: any.
namespace eventd::runtime::management {

/// One item of a list. Queues, exchanges and bindings can be very many, so they
/// become JSON only when they are sent.
struct row {
  json::object fields = {}; ///< Only without a target.
  const vhost* host = nullptr;
  actors::target_ptr target = {};
  actors::binding_ptr binding = {}; ///< If set, it leads to the target.

  bool is_queue() const { return target && target->queue && !binding; }

  std::string_view name() const {
    return target ? target->spec().name : actors::string_at(fields, "name");
  }
};

using rows = std::vector<row>;

enum class listed : uint8_t { queues, exchanges, bindings };

/// Adds all of one virtual host, with the built-in exchanges and bindings.
void add_rows(rows& out, const actors::topology& routes, const vhost& host,
              listed what);

/// Adds the bindings that lead to one queue or exchange.
void add_bindings(rows& out, const actors::topology& routes, const vhost& host,
                  const actors::target_ptr& to);

actors::target_ptr default_exchange_target();

/// Returns the fields that do not depend on a running queue.
json::object show(const row& item);

/// Adds the numbers of messages and their rates.
void add_figures(json::object& out, const actors::queue_report& report);

/// Returns the consumers among the receivers of the report.
json::array show_consumers(const row& queue,
                           const actors::queue_report& report);

/// Its last word is the id of the connection.
std::string connection_title(const actors::client_name& client);

inline std::string node_title(uint64_t node) {
  return "eventd@" + std::to_string(node);
}

} // namespace eventd::runtime::management
