// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/asio/post.hpp>

#include "runtime/extensions/amqp/session.hpp"

namespace eventd::runtime::amqp {

/// Keeps the entry of one connection in the node's `connection_table`.
/// Threads: the I/O thread.
class listed_connection {
public:
  explicit listed_connection(session& client) : client_(client) {}
  ~listed_connection() { remove(); }

  listed_connection(const listed_connection&) = delete;
  listed_connection& operator=(const listed_connection&) = delete;

  /// @param table the valid client-properties of connection.start-ok
  void set_properties(std::string_view table) {
    uint64_t omitted = 0;
    for (const auto& x : actors::fields_of(table)) {
      if (x.name == "connection_name" && x.type == 'S')
        name_ = shortened(x.value);
      if (properties_.size() + x.name.size() + x.value.size()
          <= properties_bytes_max)
        actors::add_field(properties_, x);
      else
        ++omitted;
    }
    if (omitted > 0)
      actors::add_number(properties_, "x-eventd-omitted-properties", omitted);
  }

  /// @param close runs on the I/O thread, if the connection still exists
  void add(const tcp::endpoint& peer, uint64_t heartbeat_s,
           const actors::connection_table::closer& close) {
    const auto& hub = client_.hub();
    const auto& host = client_.caller()->address();
    auto port = host == peer.address().to_string() ? peer.port() : uint16_t{0};
    table_ = hub.connections;
    table_->add({{client_.id, std::move(name_), shortened(client_.user), host,
                  port, hub.node()},
                 client_.space,
                 client_.virtual_host,
                 std::move(properties_),
                 hub.wall_ms(),
                 heartbeat_s,
                 client_.frame_bytes_max,
                 client_.socket()->tls() != nullptr,
                 std::string{shown_.first}},
                [&context = client_.bus().context(),
                 weak = client_.weak_from_this(),
                 close](const std::string& reason) {
                  net::post(context, [weak, close, reason] {
                    if (auto alive = weak.lock())
                      close(reason);
                  });
                });
  }

  /// @param state a literal
  void update(std::string_view state, uint64_t channels) {
    std::pair now{state, channels};
    if (table_ && std::exchange(shown_, now) != now)
      table_->update(client_.id, state, channels);
  }

  void remove() {
    if (auto table = std::exchange(table_, nullptr))
      table->remove(client_.id);
  }

private:
  /// Libraries send about 500 bytes. Further properties are only counted.
  static constexpr size_t properties_bytes_max = 2'048;

  static std::string shortened(std::string_view text) {
    std::string with_length;
    actors::put_short(with_length, text);
    return with_length.substr(1);
  }

  session& client_;
  std::shared_ptr<actors::connection_table> table_; ///< Set while it is listed.
  std::string name_;
  std::string properties_;
  std::pair<std::string_view, uint64_t> shown_{"running", 0};
};

} // namespace eventd::runtime::amqp
