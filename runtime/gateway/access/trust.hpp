// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <openssl/types.h>

#include "runtime/base/config/access_config.hpp"
#include "runtime/gateway/access/jwt.hpp"
#include "runtime/gateway/access/token_file.hpp"

namespace eventd::runtime::access {

/// The size of the largest header. In practice, `--header-bytes-max` is the
/// limit.
inline constexpr size_t token_bytes_max = size_t{64} << 10;

/// The issuer and default audience of eventd's own tokens.
inline constexpr const char* own_issuer = "eventd";

/// The `reason` of a failure that new keys of an issuer could fix.
inline constexpr const char* unknown_key = "kid";

/// The certificates, tokens and keys that identify callers. It never changes
/// once it is shared.
struct trust {
  std::shared_ptr<SSL_CTX> tls; ///< Also has the authorities of clients.
  std::string anchor; ///< What clients must trust, as PEM; may be empty.
  /// When the certificate expires that eventd's own CA had before its renewal,
  /// in seconds since 1970. 0 if there is none, or it has expired.
  int64_t previous_ca_end_s = 0;
  token_table tokens;
  std::optional<token_key> own_key;
  std::optional<token_key> local_key;         ///< For sources; only in memory.
  std::map<std::string, token_key> node_keys; ///< By name of their ConfigMap.
  std::map<std::string, std::vector<token_key>> issuer_keys;
  std::string issuer_ca; ///< Trusted for issuers besides the system's, as PEM.
  oidc_config oidc;

  /// Returns the owner of a token. The caller must check that the identity has
  /// not expired.
  /// @errors `ec::unauthorized`
  result<identity_ptr> identify(std::string_view token, int64_t now_ms) const;
};

/// Returns the claims for a token of eventd. `identify` turns them back into
/// `who`.
json::object claims_of(const identity& who);

inline constexpr std::string_view published_key_prefix = "token-key-";

/// Returns the name of the ConfigMap with the public half of a node's key.
inline std::string published_name(const token_key& key) {
  return std::string{published_key_prefix} + key.id();
}

} // namespace eventd::runtime::access
