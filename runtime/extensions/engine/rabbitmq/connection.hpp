// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/extensions/queue/carried_message.hpp"
#include "runtime/extensions/engine/driver.hpp"
#include "runtime/extensions/engine/rabbitmq/library.hpp"
#include "runtime/extensions/engine/tls_setup.hpp"

namespace eventd::runtime::engine::rabbitmq {

/// The limit of AMQP for names, routing keys and most properties.
inline constexpr size_t name_bytes_max = 255;

/// A larger body is not kept. RabbitMQ 4 has the same limit by default.
inline constexpr size_t body_bytes_max = size_t{16} << 20;

inline amqp_bytes_t bytes_of(std::string_view x) {
  return {x.size(), const_cast<char*>(x.data())};
}

inline std::string_view text_of(amqp_bytes_t x) {
  return {static_cast<const char*>(x.bytes), x.len};
}

amqp_table_entry_t text_entry(std::string_view name, std::string_view value);

/// Fails if AMQP cannot carry one of the names.
result<void> check_names(std::initializer_list<std::string_view> names);

/// A method that the server has sent, with its message if it has one.
struct incoming {
  amqp_method_number_t method = 0; ///< 0 if nothing has come.
  uint64_t tag = 0;
  bool is_multiple = false;
  bool is_redelivered = false;
  /// Of the routing key and the properties that are not listed here.
  uint64_t rest_hash = 0;
  std::vector<std::pair<std::string, std::string>> headers;
  std::string id;
  std::string content_type;
  std::string content_encoding;
  std::string exchange;
  actors::carried_message original; ///< The key and properties, as they came.
  int64_t time_ms = 0;
  uint64_t body_bytes = 0;
  std::string body; ///< Empty if it is beyond `body_bytes_max`.
};

/// A connection with one channel. After a failure, the channel is closed, and
/// maybe the connection, too. If the server has refused something, the
/// failure's `server_code` says why, such as 404.
/// Threads: one, except for `cut_if_stuck`. Blocking: up to `max_wait`.
class connection {
public:
  /// Both must outlive it.
  connection(const actors::engine_access& access, const driver_wiring& wiring)
    : access_(access), wiring_(wiring) {}
  ~connection() { close(); }
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;

  /// Opens the connection and the channel, unless they are open.
  result<void> open();
  result<void> open_and_call(amqp_method_number_t method, void* arguments) {
    auto done = open();
    return done ? call(method, arguments) : done;
  }
  void close();

  bool is_connected() const { return state_ != nullptr; }
  bool has_channel() const { return has_channel_; }
  /// Why the server takes no messages, or empty if it does.
  const std::string& blockage() const { return blockage_; }

  // These need an open channel.
  result<void> send(amqp_method_number_t method, void* arguments);
  /// Sends a method and waits for its answer. Drops all that comes before.
  result<void> call(amqp_method_number_t method, void* arguments);
  result<void> publish(const actors::topic_plan& plan,
                       const amqp_basic_properties_t& properties,
                       std::string_view body);
  result<void> close_channel();
  size_t frame_bytes() const;
  /// Whether the server is RabbitMQ, in this version or a newer one.
  bool is_at_least(unsigned major, unsigned minor) const;
  /// Keeps the connection open while nobody calls `read`.
  result<void> send_heartbeat();

  /// Returns what has come, without waiting. It also sends heartbeats, so call
  /// it every second.
  result<incoming> read();
  /// Waits until there is input, or `other` is readable. Call `read` before,
  /// until it returns nothing.
  void wait(int other, int timeout_ms) const;

  /// The library's writes have no timeout. Another thread ends them with this.
  void cut_if_stuck();

private:
  result<void> dial();
  result<void> dial(tls_setup& tls, const std::string& host,
                    const std::string& address, int port,
                    clock::time_point end);
  result<void> log_in(clock::time_point end);
  result<void> take_method(const amqp_method_t& x);
  void begin_write();
  result<void> end_write(int status);
  failure lose(failure why);

  const actors::engine_access& access_;
  const driver_wiring& wiring_;
  amqp_connection_state_t state_ = nullptr;
  bool has_channel_ = false;
  std::string blockage_;
  incoming partial_;
  /// The bytes that `partial_` lacks. It has 1 while it lacks the header.
  uint64_t missing_ = 0;

  std::mutex mutex_; ///< Guards changes of the two below.
  int socket_ = -1;  ///< A copy, because the library closes its own on errors.
  std::optional<clock::time_point> write_end_;
};

} // namespace eventd::runtime::engine::rabbitmq
