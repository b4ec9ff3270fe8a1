// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <openssl/types.h>

#include "runtime/gateway/access/identity.hpp"

/// Makes and reads X.509 certificates. Threads: any.
namespace eventd::runtime::access {

/// Both in PEM form.
struct certified_key {
  std::string chain;
  std::string key;
};

certified_key make_authority();

/// The time in which a certificate is valid, in seconds since 1970.
struct validity {
  int64_t begin_s = 0;
  int64_t end_s = 0;
};

/// Returns nothing unless the text has exactly one certificate, and
/// `make_authority` has made that.
std::optional<validity> validity_of_own_authority(const std::string& chain);

/// Returns the authority's certificate for another ten years. It keeps its name
/// and key, so clients that have the old one work until that expires.
/// @errors `ec::invalid_config`
result<std::string> renew_authority(const certified_key& authority);

/// Makes a server's certificate that is valid for a year. Its chain ends with
/// the authority.
/// @param hosts names and IP addresses
/// @errors `ec::invalid_config`
result<certified_key> make_certificate(const certified_key& authority,
                                       const std::vector<std::string>& hosts);

/// Returns the names and addresses of this machine.
std::vector<std::string> hosts_of_machine();

/// Returns the first of the hosts that the certificate is valid for. Otherwise
/// it returns the certificate's first name, or else the first host.
std::string certified_host(const std::string& chain,
                           const std::vector<std::string>& hosts);

/// Returns why clients would refuse a server with this chain now, or "". It
/// trusts the chain's last certificate.
/// @pre the text has at least one certificate
std::string problem_for_clients(const std::string& chain);

/// Returns why clients that accept the old chain would refuse the new one,
/// although it has no problem of its own, or "".
/// @param hosts as for `certified_host`
std::string problem_of_renewal(const std::string& old_chain,
                               const std::string& new_chain,
                               const std::vector<std::string>& hosts);

/// Returns the certificate that a client must trust to accept this chain. It is
/// empty if the system trusts the chain already.
std::string anchor_of(const std::string& chain);

/// Identifies the client by the certificate that it has shown.
/// @param authorities the current ones, which may be newer than the connection
/// @pre the client has shown a certificate
/// @errors `ec::unauthorized`
result<identity_ptr> identify_client(SSL* connection, SSL_CTX* authorities);

} // namespace eventd::runtime::access
