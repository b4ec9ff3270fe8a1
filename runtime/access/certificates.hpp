// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include <openssl/types.h>

#include "runtime/access/identity.hpp"

/// Makes and reads X.509 certificates. Threads: any.
namespace eventd::runtime::access {

/// Both in PEM form.
struct certified_key {
  std::string chain;
  std::string key;
};

certified_key make_authority();

/// Makes a server's certificate, valid for a year, with its authority behind
/// it.
/// @param hosts names and IP addresses
/// @errors `ec::invalid_config`
result<certified_key> make_certificate(const certified_key& authority,
                                       const std::vector<std::string>& hosts);

/// Names and addresses of this machine.
std::vector<std::string> hosts_of_machine();

/// The first of the hosts that the certificate is for; otherwise its own first
/// name, if it has one.
std::string certified_host(const std::string& chain,
                           const std::vector<std::string>& hosts);

/// What a client must trust to accept this chain; empty: the system does so.
std::string anchor_of(const std::string& chain);

/// Who has shown a certificate on this connection.
/// @param authorities as they are now; the connection may be older
/// @pre there is such a certificate
/// @errors `ec::unauthorized`
result<identity_ptr> identify_client(SSL* connection, SSL_CTX* authorities);

} // namespace eventd::runtime::access
