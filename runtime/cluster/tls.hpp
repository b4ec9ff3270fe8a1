// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>

#include <openssl/types.h>

#include "storage/model/error.hpp"

namespace eventd::runtime {

/// PEM files of one node.
struct tls_files {
  std::string cert; ///< Its certificate, with the chain below the CA.
  std::string key;  ///< Its private key, without a password.
  std::string ca;   ///< Who signs the nodes of this cluster, and nobody else.

  bool empty() const { return cert.empty() && key.empty() && ca.empty(); }
};

/// What both ends of a connection between nodes need: TLS 1.2 or newer, and
/// each side shows a certificate of the CA. Names in certificates are not
/// compared: whom the CA signed may be a node, and its hello says which.
/// Where a certificate limits its use, it must allow client and server.
/// Threads: any. Blocking: reads three files.
/// @errors `ec::invalid_config`: a file can not be used; says which
result<std::shared_ptr<SSL_CTX>> load_tls(const tls_files& files);

/// Checks that other nodes with the same authorities would accept this one.
/// @errors `ec::invalid_config`
result<void> check_own_certificate(SSL_CTX* context);

/// Whether an authority of `context` has signed the peer of an open connection.
/// Its certificate may have expired since the handshake.
bool is_peer_trusted(SSL* connection, SSL_CTX* context);

} // namespace eventd::runtime
