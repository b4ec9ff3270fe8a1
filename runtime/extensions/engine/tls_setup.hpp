// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>

#include <openssl/types.h>

#include "runtime/extensions/engine/driver.hpp"

namespace eventd::runtime::engine {

/// Sets up TLS in the client library of an engine. By themselves, the libraries
/// drop a client's chain and trust only roots, and two of them hide their
/// context. So OpenSSL tells this object of the context that its thread makes,
/// and of the handshake that its thread runs.
/// Threads: one, which has only one such object at a time.
class tls_setup {
public:
  /// @param access must outlive it
  explicit tls_setup(const actors::engine_access& access);
  ~tls_setup();
  tls_setup(const tls_setup&) = delete;
  tls_setup& operator=(const tls_setup&) = delete;

  /// Puts the certificates into the context that the library has just made.
  /// Call it before the library connects. It may read the system's authorities.
  /// @param host the name to ask for (SNI) and to expect in the certificate. If
  ///   it is empty, the library has to do both
  /// @errors with the reason `ConfigInvalid`
  result<void> apply(const std::string& host = {});

  /// Returns why a connection or login has failed, if TLS shows the cause.
  /// @param server such as "NATS at nats:4222"
  std::optional<failure> problem(const std::string& server) const;

private:
  static void on_progress(const SSL* ssl, int where, int alert);

  const actors::engine_access& access_;
  SSL_CTX* context_ = nullptr;
  std::string server_name_; ///< Empty if the host is an address.
  long verdict_ = 0;        ///< About the server's certificate.
  std::string alert_;       ///< With which the server has ended the connection.
  bool wants_certificate_ = false;
};

} // namespace eventd::runtime::engine
