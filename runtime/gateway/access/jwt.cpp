// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/jwt.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>
#include <cjose/cjose.h>

#include "actors/base/text/token.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::access {

using actors::string_at;

namespace {

/// The issuer's clock may be ahead by this much.
constexpr int64_t early_ms_max = 60'000;

using jws_ptr = std::unique_ptr<cjose_jws_t, decltype(&cjose_jws_release)>;

cjose_jwk_t* jwk_in(const std::shared_ptr<void>& key) {
  return static_cast<cjose_jwk_t*>(key.get());
}

std::string text_of_jwk(const cjose_jwk_t* key, bool with_secret) {
  std::unique_ptr<char, cjose_dealloc_fn_t> text{
    cjose_jwk_to_json(key, with_secret, nullptr), cjose_get_dealloc()};
  EVENTD_ASSERT(text != nullptr);
  return text.get();
}

/// Returns nothing unless the claim is a time from 1970 to 9999.
std::optional<int64_t> time_ms_in(const json::value* claim) {
  constexpr double end_s = 253'402'300'800;
  auto seconds = claim && claim->is_number() ? claim->to_number<double>() : -1;
  if (seconds < 0 || seconds > end_s)
    return std::nullopt;
  return static_cast<int64_t>(seconds * 1'000);
}

} // namespace

result<signed_token> read_token(std::string_view text) {
  if (std::ranges::count(text, '.') != 2)
    return unknown_caller("the token is neither a known one nor a JWT");
  auto first = text.find('.');
  auto second = text.rfind('.');
  auto head = from_url_base64(text.substr(0, first));
  auto payload = from_url_base64(text.substr(first + 1, second - first - 1));
  auto signature = from_url_base64(text.substr(second + 1));
  if (!head || !payload || !signature)
    return unknown_caller("a part of the token is not base64url");
  auto header = actors::parse_document(*head);
  if (!header)
    return unknown_caller("the token's header is not a JSON object");
  if (signature->empty() || payload->empty())
    return unknown_caller("the token has no signature, or no claims");
  if (header->contains("crit"))
    return unknown_caller("the token needs an extension (crit)");
  return signed_token{text, std::string{string_at(*header, "alg")},
                      std::string{string_at(*header, "kid")},
                      std::move(*payload), signature->size()};
}

std::string token_key::generate() {
  std::shared_ptr<cjose_jwk_t> key{
    cjose_jwk_create_EC_random(CJOSE_JWK_EC_P_256, nullptr), cjose_jwk_release};
  auto id = actors::new_token().substr(0, 16);
  auto is_made
    = key && cjose_jwk_set_kid(key.get(), id.c_str(), id.size(), nullptr);
  EVENTD_ASSERT(is_made);
  return text_of_jwk(key.get(), true) + '\n';
}

result<token_key> token_key::read(std::string_view text) {
  failure unusable{ec::invalid_config, "it is not a key for signatures (JWK)"};
  auto jwk = actors::parse_document(text);
  if (!jwk || (jwk->contains("use") && string_at(*jwk, "use") != "sig"))
    return unusable;
  auto has = [&](auto name) { return !string_at(*jwk, name).empty(); };
  auto is_rsa = string_at(*jwk, "kty") == "RSA" && has("n") && has("e");
  if (!is_rsa && !(string_at(*jwk, "kty") == "EC" && has("x") && has("y")))
    return unusable;
  auto* key = cjose_jwk_import(text.data(), text.size(), nullptr);
  if (!key)
    return unusable;
  token_key made;
  made.key_ = std::shared_ptr<cjose_jwk_t>{key, cjose_jwk_release};
  made.id_ = string_at(*jwk, "kid");
  auto bits = cjose_jwk_get_keysize(key, nullptr);
  if (is_rsa && (bits < 2'048 || bits > 8'192))
    return unusable;
  made.signature_bytes_ = (bits + 7) / 8 * (is_rsa ? 1 : 2);
  if (is_rsa)
    made.algorithms_ = {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"};
  else
    made.algorithms_ = {"ES" + std::to_string(std::min<size_t>(bits, 512))};
  if (auto only = string_at(*jwk, "alg"); !only.empty())
    std::erase_if(made.algorithms_, [&](const auto& x) { return x != only; });
  return made;
}

std::string token_key::public_text() const {
  return text_of_jwk(jwk_in(key_), false);
}

std::string token_key::sign(const json::object& claims) const {
  std::unique_ptr<cjose_header_t, decltype(&cjose_header_release)> header{
    cjose_header_new(nullptr), cjose_header_release};
  cjose_header_set(header.get(), "alg", "ES256", nullptr);
  cjose_header_set(header.get(), "kid", id_.c_str(), nullptr);
  auto payload = json::serialize(claims);
  jws_ptr made{cjose_jws_sign(jwk_in(key_), header.get(),
                              reinterpret_cast<const uint8_t*>(payload.data()),
                              payload.size(), nullptr),
               cjose_jws_release};
  const char* text = nullptr;
  return made && cjose_jws_export(made.get(), &text, nullptr) ? text : "";
}

result<json::object> token_key::verify(const signed_token& token) const {
  if (std::ranges::find(algorithms_, token.algorithm) == algorithms_.end())
    return unknown_caller("the token's algorithm is not allowed for its key");
  // cjose would accept an elliptic signature with bytes added.
  jws_ptr read{
    token.signature_bytes == signature_bytes_
      ? cjose_jws_import(token.text.data(), token.text.size(), nullptr)
      : nullptr,
    cjose_jws_release};
  if (!read || !cjose_jws_verify(read.get(), jwk_in(key_), nullptr))
    return unknown_caller("the token's signature is wrong");
  if (auto claims = actors::parse_document(token.payload))
    return claims;
  return unknown_caller("the token's claims are not a JSON object");
}

result<int64_t> check_claims(const json::object& claims,
                             std::string_view issuer,
                             const std::vector<std::string>& audiences,
                             int64_t now_ms) {
  if (string_at(claims, "iss") != issuer)
    return unknown_caller("the token's issuer is not that of its key");
  auto meant = actors::strings_in(claims.if_contains("aud"));
  if (std::ranges::find_first_of(meant, audiences) == meant.end())
    return unknown_caller("the token is for another audience");
  if (const auto* claim = claims.if_contains("nbf"))
    if (auto begin = time_ms_in(claim);
        !begin || *begin > now_ms + early_ms_max)
      return unknown_caller("the token is not valid yet (nbf)");
  if (auto end = time_ms_in(claims.if_contains("exp")))
    return *end;
  return unknown_caller("the token has no valid expiry (exp)");
}

} // namespace eventd::runtime::access
