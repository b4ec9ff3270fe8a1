// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <tuple>

#include <boost/asio/buffer.hpp>
#include <openssl/types.h>

#include "runtime/base/net/net.hpp"
#include "runtime/base/net/tls_context.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// The socket as OpenSSL sees it.
struct tls_wire {
  tcp_socket& socket;
  std::string taken = {}; ///< Read from the socket, but not yet by OpenSSL.
};

/// One side of TLS over a socket that somebody else owns. It needs no buffers
/// while it is idle. One read and one write may run at the same time, and
/// closing the socket ends both with an error.
/// Threads: the I/O thread. Blocking: only if its context may block.
class tls_session {
public:
  using error_code = boost::system::error_code;

  /// @param host the server's name or address, which its certificate must have
  /// @pre `socket` is connected before `begin`, and outlives the session
  tls_session(tcp_socket& socket, std::shared_ptr<const tls_context> context,
              std::string host);
  /// The server's side. Its first read makes the handshake.
  tls_session(tcp_socket& socket, SSL_CTX* server);
  ~tls_session();
  tls_session(const tls_session&) = delete;
  tls_session& operator=(const tls_session&) = delete;

  /// Makes the handshake and checks the server.
  /// @errors `ec::unreachable`, with the reason in the user's words
  task<result<void>> begin();

  /// The result of a call that does not wait.
  struct progress {
    size_t bytes = 0;
    /// If no bytes were moved: what to wait for before the next try.
    std::optional<tcp_socket::wait_type> wait;
    error_code failed; ///< Set if there are no bytes and no `wait`.
  };
  /// Its `bytes` are 1 once the handshake is complete.
  progress handshake_now();
  progress read_now(net::mutable_buffer into);
  /// After a wait, call it again with the same bytes.
  progress write_now(net::const_buffer from);

  /// Waits for bytes, like the socket's `async_read_some`.
  task<std::tuple<error_code, size_t>> read_some(net::mutable_buffer into);

  /// Whether neither data nor the end has come. It consumes TLS's own messages.
  bool is_silent() { return peek_now().wait.has_value(); }
  progress peek_now();

  /// Whether OpenSSL has nothing buffered, so that a read depends on the
  /// socket.
  bool is_drained() const;

  /// Takes bytes that the owner has read from the socket. They come first in
  /// the next read. Nobody may read or peek while the owner's read is pending.
  void take(net::const_buffer encrypted);

  SSL* native() { return ssl_.get(); }

  /// Tells the peer that nothing more comes, if that works without waiting.
  void send_close_notify();

  /// Returns why TLS failed, in one sentence. It is empty for other failures.
  const std::string& problem() const { return problem_; }
  /// The same as OpenSSL's number, or 0.
  unsigned long error() const { return error_; }
  /// Whether one side has refused the certificate of the other, or missed it.
  bool has_certificate_problem() const;

private:
  progress progress_of(int returned, size_t bytes);
  void note_problem(unsigned long error);
  static int on_certificate(int is_good, X509_STORE_CTX* chain);

  tls_wire wire_;
  std::shared_ptr<const tls_context> context_;
  std::string host_;
  std::string problem_;
  unsigned long error_ = 0;
  std::unique_ptr<SSL, void (*)(SSL*)> ssl_;
};

} // namespace eventd::runtime
