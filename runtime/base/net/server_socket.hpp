// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include "runtime/base/net/tls_transfer.hpp"

namespace eventd::runtime {

/// A connection that a client or a node has opened, plain or with TLS, as a
/// stream of Asio. The handshake is part of the first read.
/// Threads: the I/O thread.
class server_socket {
public:
  using executor_type = io_executor;
  using error_code = boost::system::error_code;

  /// @param tls null for a plain connection
  server_socket(tcp_socket socket, SSL_CTX* tls);
  server_socket(const server_socket&) = delete;
  server_socket& operator=(const server_socket&) = delete;

  executor_type get_executor() { return socket_.get_executor(); }
  tcp_socket& raw() { return socket_; }
  tls_session* tls() { return tls_.get(); }
  bool is_open() const { return socket_.is_open(); }

  template <class Buffers, class Token>
  auto async_read_some(const Buffers& buffers, Token&& token) {
    return net::async_initiate<Token, void(error_code, size_t)>(
      [this](auto done, const Buffers& into) -> void {
        if (!tls_)
          return socket_.async_read_some(into, std::move(done));
        net::mutable_buffer first = first_buffer(into);
        async_tls_transfer(
          socket_, *tls_, first, [this, first] { return move_now(first); },
          std::move(done));
      },
      token, buffers);
  }

  template <class Buffers, class Token>
  auto async_write_some(const Buffers& buffers, Token&& token) {
    return net::async_initiate<Token, void(error_code, size_t)>(
      [this](auto done, const Buffers& from) -> void {
        if (!tls_)
          return socket_.async_write_some(from, std::move(done));
        net::const_buffer first = first_buffer(from);
        async_tls_transfer(
          socket_, *tls_, {}, [this, first] { return move_now(first); },
          std::move(done));
      },
      token, buffers);
  }

  /// Returns how many bytes have arrived and are not read yet. With TLS this is
  /// an estimate.
  size_t received_bytes();

  /// Whether the client has ended the connection. Does not wait.
  bool has_ended();
  /// The same, even if unread bytes come before the end.
  bool has_hung_up();
  void end_sending();
  void close();

private:
  tls_session::progress move_now(net::mutable_buffer into);
  tls_session::progress move_now(net::const_buffer from);

  tcp_socket socket_;
  std::unique_ptr<tls_session> tls_;
};

/// Opens `acceptor`, and listens on an address or on the first address of a
/// name. Blocks while it looks a name up.
boost::system::error_code listen_at(tcp_acceptor& acceptor,
                                    const std::string& host, uint16_t port);

} // namespace eventd::runtime
