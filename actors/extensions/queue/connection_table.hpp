// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <mutex>

#include "actors/base/protocol/connections.hpp"

namespace eventd::actors {

/// The AMQP connections of one node. Threads: any. Blocking: a mutex that is
/// held for one call.
class connection_table {
public:
  /// Gets the reason. It runs on any thread, and must not use the table.
  using closer = std::function<void(const std::string&)>;

  void add(connection_report report, closer close);
  void update(const std::string& id, std::string_view state, uint64_t channels);
  void remove(const std::string& id);

  std::optional<client_name> name_of(const std::string& id) const;
  connection_page serve(const connection_query& query) const;

private:
  struct entry {
    connection_report report;
    closer close;
  };

  mutable std::mutex mutex_;
  std::map<std::string, entry> by_id_;
};

/// Returns the `connections_actor` that answers other nodes.
caf::actor serve_connections(caf::actor_system& system,
                             std::shared_ptr<const connection_table> table);

} // namespace eventd::actors
