// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "actors/base/object/document.hpp"
#include "runtime/gateway/access/identity.hpp"

/// Signed tokens (RFC 7519), checked as RFC 8725 advises. cjose does the
/// cryptography. Threads: any.
namespace eventd::runtime::access {

namespace json = boost::json;

/// A token that is well-formed. Nothing in it is verified yet.
struct signed_token {
  std::string_view text;
  std::string algorithm;
  std::string key_id;
  std::string payload;
  size_t signature_bytes = 0;
};

/// @errors `ec::unauthorized`, which never quotes the token
result<signed_token> read_token(std::string_view text);

/// An RSA or elliptic key. Shared secrets are not supported, so a public key
/// can never be mistaken for one.
class token_key {
public:
  /// Makes a private key, and returns it as the text of a JWK.
  static std::string generate();

  /// Reads a JWK (RFC 7517). @errors `ec::invalid_config`
  static result<token_key> read(std::string_view text);

  const std::string& id() const { return id_; }
  std::string public_text() const;

  /// Returns the signed token. It is empty unless the key is from `generate`.
  std::string sign(const json::object& claims) const;

  /// Returns the claims if this key has signed them.
  /// @errors `ec::unauthorized`
  result<json::object> verify(const signed_token& token) const;

private:
  std::shared_ptr<void> key_; ///< A `cjose_jwk_t`.
  std::string id_;
  std::vector<std::string> algorithms_;
  size_t signature_bytes_ = 0;
};

/// Checks `iss`, `aud` and `nbf`.
/// @returns when the token expires, in ms since 1970
/// @errors `ec::unauthorized`
result<int64_t> check_claims(const json::object& claims,
                             std::string_view issuer,
                             const std::vector<std::string>& audiences,
                             int64_t now_ms);

} // namespace eventd::runtime::access
