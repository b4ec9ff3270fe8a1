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

#include "runtime/net/net.hpp"
#include "runtime/net/tls_context.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// One side of TLS over a socket that somebody else owns. It needs no
/// buffers of its own while it is idle.
/// One read and one write at a time may be under way together. Closing the
/// socket ends both with an error.
/// Threads: the I/O thread. Blocking: never, but for certificates that OpenSSL
/// reads from the system's directory.
class tls_session {
public:
  using error_code = boost::system::error_code;

  /// @param host name or address of the server; its certificate must be for it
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

  /// How far a call came that does not wait.
  struct progress {
    size_t bytes = 0;
    /// If there are no bytes: what to wait for before it is tried again.
    std::optional<tcp_socket::wait_type> wait;
    error_code failed; ///< If there is neither.
  };
  progress read_now(net::mutable_buffer into);
  /// If it has to wait, give it the same bytes again.
  progress write_now(net::const_buffer from);

  /// As the socket's `async_read_some`: waits for bytes.
  task<std::tuple<error_code, size_t>> read_some(net::mutable_buffer into);

  /// Nothing came in that is for us, and not the end. Takes what TLS sends for
  /// itself.
  bool is_silent() { return peek_now().wait.has_value(); }
  progress peek_now();

  /// Whether a read could only find what the socket still has.
  bool is_drained() const;

  SSL* native() { return ssl_.get(); }

  /// Tells the peer that nothing more comes, as well as can be done at once.
  void say_goodbye();

  /// Why it failed, in one sentence; empty: not because of TLS.
  const std::string& problem() const { return problem_; }

private:
  progress progress_of(int returned, size_t bytes);
  void note_problem(unsigned long error);
  static int on_certificate(int is_good, X509_STORE_CTX* chain);

  tcp_socket& socket_;
  std::shared_ptr<const tls_context> context_;
  std::string host_;
  std::string problem_;
  std::unique_ptr<SSL, void (*)(SSL*)> ssl_;
};

} // namespace eventd::runtime
