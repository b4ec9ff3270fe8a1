// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/asio/buffer.hpp>

#include "runtime/base/net/connector.hpp"
#include "runtime/base/net/deadline.hpp"
#include "runtime/base/net/server_socket.hpp"

namespace eventd::runtime {

/// One side uses TLS and the other does not.
boost::system::error_code tls_mismatch();

/// One connection between nodes, plain or TLS, with a deadline that closes it.
/// One read and one write at a time may be on their way together. Closing it,
/// by whomever, ends both with an error. Threads: the transport's.
class link_stream {
public:
  using error_code = boost::system::error_code;
  enum class role : uint8_t { client, server };

  /// `tls` is null for a plain connection.
  link_stream(net::io_context& context, SSL_CTX* tls);

  /// What is connected or accepted, before `begin`.
  tcp_socket& socket() { return stream_.raw(); }

  /// Connects to one of the addresses, as `connector` does.
  task<error_code> connect(std::vector<tcp::endpoint> places,
                           connector::preparation prepare) {
    return connector_.connect(socket(), std::move(places), std::move(prepare));
  }

  /// No delay and, where it is TLS, the handshake with verification. A server
  /// looks at the first bytes that come before it takes them.
  /// @returns also `tls_mismatch()`
  task<error_code> begin(role as);

  task<std::tuple<error_code, size_t>> read_some(net::mutable_buffer into);

  /// All of them. What they point to, and they, stay until it is done.
  task<error_code> write(const std::vector<net::const_buffer>& buffers);

  /// Takes what has come and writes these bytes outside of TLS, for who does
  /// not use what we do. @pre `begin` failed
  task<> answer_plainly(std::string bytes);

  /// Closes the stream so long after now; a later call moves the deadline.
  void expire_after(std::chrono::milliseconds time);

  /// Whether an authority of `tls` has signed the peer. @pre it uses TLS
  bool is_trusted_by(SSL_CTX* tls);

  /// The deadline closed it.
  bool is_expired() const { return expired_; }

  void close();
  bool is_closed() const { return closed_; }

private:
  task<bool> is_mismatch();
  task<std::tuple<error_code, size_t>> read_tls(net::mutable_buffer into);
  error_code explain(error_code failed);

  server_socket stream_;
  std::string record_; ///< Small buffers that TLS writes as one.
  connector connector_;
  deadline deadline_;
  bool expired_ = false;
  bool closed_ = false;
};

} // namespace eventd::runtime
