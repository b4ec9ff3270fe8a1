// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <openssl/types.h>

#include "runtime/access/jwt.hpp"
#include "runtime/access/token_file.hpp"
#include "runtime/config/access_config.hpp"

namespace eventd::runtime::access {

/// As much as the largest header. In practice `--header-bytes-max` decides.
inline constexpr size_t token_bytes_max = size_t{64} << 10;

/// Issuer, and default audience, of eventd's own tokens.
inline constexpr const char* own_issuer = "eventd";

/// The `field` of a failure that new keys of an issuer could mend.
inline constexpr const char* unknown_key = "kid";

/// All by which callers are recognised. It never changes once it is shared.
struct trust {
  std::shared_ptr<SSL_CTX> tls; ///< With the authorities of clients.
  std::string anchor; ///< What clients must trust, as PEM; empty: nothing.
  token_table tokens;
  std::optional<token_key> own_key;
  std::optional<token_key> local_key;         ///< For sources; only in memory.
  std::map<std::string, token_key> node_keys; ///< By name of their ConfigMap.
  std::map<std::string, std::vector<token_key>> issuer_keys;
  oidc_config oidc;

  /// Whose token it is. The caller checks that the identity has not ended.
  /// @errors `ec::unauthorized`
  result<identity_ptr> identify(std::string_view token, int64_t now_ms) const;
};

/// The claims of a token of eventd, from which `identify` makes `who` again.
json::object claims_of(const identity& who);

/// The name of the ConfigMap that has the public half of a node's key.
inline std::string published_name(const token_key& key) {
  return "token-key-" + key.id();
}

} // namespace eventd::runtime::access
