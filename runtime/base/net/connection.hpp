// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>

#include <boost/asio/buffer.hpp>

#include "runtime/base/net/connector.hpp"
#include "runtime/base/net/deadline.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/base/net/tls_session.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// One connection of the client to one server, plain or with TLS.
/// Threads: the I/O thread. Blocking: never.
struct connection : std::enable_shared_from_this<connection> {
  using error_code = boost::system::error_code;

  /// @param k connections with the same key are interchangeable
  connection(io_executor executor, std::string k);
  ~connection();
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;

  /// Does not wait: the answer may come before the end of a large request.
  void send(std::shared_ptr<const std::string> request);

  /// Waits until the request was sent, or sending has failed.
  task<> finish_sending();

  /// Waits for bytes.
  task<std::tuple<error_code, size_t>> read_some(net::mutable_buffer into) {
    if (tls)
      return tls->read_some(into);
    return socket.async_read_some(into, no_throw);
  }

  /// Reads without waiting. Fails with `would_block` if nothing has come.
  std::tuple<error_code, size_t> read_now(net::mutable_buffer into);

  /// Whether nothing came in while the connection was idle: neither its end nor
  /// an unexpected answer.
  bool is_silent();

  void shut();

  /// Returns an error with the best reason: TLS may know more than the socket.
  failure broken(std::string what, const error_code& why) const;

  tcp_socket socket;
  connector dial;
  std::unique_ptr<tls_session> tls; ///< Null for plain HTTP.
  deadline late;                    ///< The deadline of an exchange.
  std::string key;
  std::optional<steady_timer> sent; ///< Wakes `finish_sending`.
  error_code unsent;                ///< Why sending failed.
  uint64_t idle_since = 0;
  bool sending = false;
  bool expired = false;
  bool got_byte = false; ///< A byte of the current answer has come.
  bool reusable = false;
  bool outlives_deadline = false; ///< A timeout leaves the socket open.

private:
  void expire();
  void send_with_tls(std::shared_ptr<const std::string> request, size_t from);
  void end_sending(const error_code& failed);
};

} // namespace eventd::runtime
