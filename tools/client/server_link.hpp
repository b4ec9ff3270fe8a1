// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "runtime/base/net/connector.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/base/net/tls_transfer.hpp"
#include "tools/client/address.hpp"

namespace eventd::tools {

/// One connection, plain or with TLS, as a stream for Asio and Beast. It has no
/// timeouts; its owner calls `close` to cancel pending operations. Threads:
/// that of its context. Blocking: only to look up a name.
class server_link {
public:
  using executor_type = runtime::io_executor;
  using error_code = boost::system::error_code;

  server_link(executor_type on, url to) : to_(std::move(to)), socket_(on) {}
  ~server_link() { close(); }

  /// Connects, and checks the server's certificate. It may be called again
  /// after `close`.
  runtime::task<error_code> open();
  void close();
  /// Sets where the next `open` connects.
  void set_address(url to) { to_ = std::move(to); }
  bool is_open() const { return socket_.is_open(); }

  /// Whether TLS itself has failed, as with a wrong certificate.
  bool has_tls_problem() const { return tls_ && !tls_->problem().empty(); }
  bool has_certificate_problem() const {
    return tls_ && tls_->has_certificate_problem();
  }

  /// Describes the error of the last operation for the user.
  std::string explain(const error_code& why) const;

  executor_type get_executor() { return socket_.get_executor(); }

  template <class Buffers, class Handler>
  void async_read_some(const Buffers& into, Handler done) {
    if (!tls_)
      return socket_.async_read_some(into, std::move(done));
    auto first = runtime::first_buffer(into);
    runtime::async_tls_transfer(
      socket_, *tls_, first, [this, first] { return tls_->read_now(first); },
      std::move(done));
  }

  template <class Buffers, class Handler>
  void async_write_some(const Buffers& from, Handler done) {
    if (!tls_)
      return socket_.async_write_some(from, std::move(done));
    auto first = runtime::first_buffer(from);
    runtime::async_tls_transfer(
      socket_, *tls_, {}, [this, first] { return tls_->write_now(first); },
      std::move(done));
  }

private:
  url to_;
  runtime::tcp_socket socket_;
  runtime::connector connector_;
  std::shared_ptr<const runtime::tls_context> trust_;
  std::optional<runtime::tls_session> tls_;
};

} // namespace eventd::tools
