// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/client.hpp"

#include <algorithm>
#include <memory>
#include <vector>

#include <boost/json/serialize.hpp>
#include <cjose/cjose.h>
#include <openssl/bio.h>
#include <openssl/bn.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t token_life_s = 3'600; // The longest that Google allows.

/// A token is renewed this long before it expires.
constexpr int64_t token_reserve_s = 60;

template <class T, class Free>
std::unique_ptr<T, Free> freed_by(Free release, T* x) {
  return {x, release};
}

/// Keeps OpenSSL from asking for a password on the terminal.
int no_password(char*, int, int, void*) {
  return -1;
}

/// Returns one number of an RSA key, with its highest byte first.
std::vector<uint8_t> rsa_number(const EVP_PKEY* key, const char* name) {
  BIGNUM* number = nullptr;
  if (EVP_PKEY_get_bn_param(key, name, &number) != 1)
    return {};
  std::vector<uint8_t> bytes(static_cast<size_t>(BN_num_bytes(number)));
  BN_bn2bin(number, bytes.data());
  BN_clear_free(number);
  return bytes;
}

/// cjose cannot read PEM, so OpenSSL does that and hands over the numbers.
/// Returns null if the text is not a private RSA key.
cjose_jwk_t* read_rsa_key(const std::string& pem) {
  auto text = freed_by(
    BIO_free_all, BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  auto key
    = freed_by(EVP_PKEY_free, PEM_read_bio_PrivateKey(text.get(), nullptr,
                                                      no_password, nullptr));
  if (!key || EVP_PKEY_base_id(key.get()) != EVP_PKEY_RSA)
    return nullptr;
  auto n = rsa_number(key.get(), "n");
  auto e = rsa_number(key.get(), "e");
  auto d = rsa_number(key.get(), "d");
  cjose_jwk_rsa_keyspec numbers{};
  numbers.n = n.data();
  numbers.nlen = n.size();
  numbers.e = e.data();
  numbers.elen = e.size();
  numbers.d = d.data();
  numbers.dlen = d.size();
  return cjose_jwk_create_RSA_spec(&numbers, nullptr);
}

failure bad_key(const std::string& why) {
  return {ec::invalid_resource, "the key of the service account " + why,
          because{"InvalidKey"}};
}

/// Returns a token of the account with one more claim.
std::string account_token(const google_key& key, std::string_view claim,
                          std::string_view value, std::string_view audience,
                          int64_t now_ms) {
  json::object claims{{"iss", key.email},
                      {claim, value},
                      {"aud", audience},
                      {"iat", now_ms / 1'000},
                      {"exp", now_ms / 1'000 + token_life_s}};
  return sign_token(key, json::serialize(claims)).value();
}

} // namespace

result<google_key> read_google_key(std::string_view text) {
  auto document = parse_document(text);
  if (!document)
    return bad_key("is not a JSON key file of Google Cloud");
  auto member
    = [&](const char* name) { return std::string{string_at(*document, name)}; };
  google_key key{member("client_email"), member("private_key_id"),
                 member("private_key"), member("token_uri")};
  if (key.token_url.empty())
    key.token_url = "https://oauth2.googleapis.com/token";
  if (key.email.empty())
    return bad_key("has no client_email");
  EVENTD_TRY(sign_token(key, "{}"));
  return key;
}

result<std::string> sign_token(const google_key& key, std::string_view claims) {
  auto secret = freed_by(cjose_jwk_release, read_rsa_key(key.private_key));
  if (!secret)
    return bad_key("has no RSA key in private_key");
  auto header = freed_by(cjose_header_release, cjose_header_new(nullptr));
  cjose_header_set(header.get(), "alg", "RS256", nullptr);
  cjose_header_set(header.get(), "typ", "JWT", nullptr);
  cjose_header_set(header.get(), "kid", key.id.c_str(), nullptr);
  const auto* bytes = reinterpret_cast<const uint8_t*>(claims.data());
  auto token = freed_by(
    cjose_jws_release,
    cjose_jws_sign(secret.get(), header.get(), bytes, claims.size(), nullptr));
  const char* text = nullptr;
  if (!token || !cjose_jws_export(token.get(), &text, nullptr))
    return bad_key("cannot sign");
  return std::string{text};
}

std::string own_token(const google_key& key, std::string_view audience,
                      int64_t now_ms) {
  return account_token(key, "sub", key.email, audience, now_ms);
}

http_call ask_for_token(const google_key& key, int64_t now_ms) {
  http_call request;
  request.method = "POST";
  request.url = key.token_url;
  request.headers = {{"Content-Type", "application/x-www-form-urlencoded"}};
  request.body
    = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer"
      "&assertion="
      + account_token(key, "scope", "https://www.googleapis.com/auth/pubsub",
                      key.token_url, now_ms);
  return request;
}

bool pubsub_client::take_token(const json::object& answer, int64_t asked_ms) {
  auto token = string_at(answer, "access_token");
  if (token.empty())
    return false;
  auto life_s = static_cast<int64_t>(std::clamp<uint64_t>(
    number_at(answer, "expires_in"), 2 * token_reserve_s, token_life_s));
  token_ = token;
  renewal_ms_ = asked_ms + (life_s - token_reserve_s) * 1'000;
  return true;
}

http_call pubsub_client::call(std::string method, const std::string& path,
                              std::string body) const {
  http_call request;
  request.method = std::move(method);
  request.url = url_ + path;
  request.headers = {{"Content-Type", "application/json"}};
  if (!token_.empty())
    request.headers.emplace_back("Authorization", "Bearer " + token_);
  request.body = std::move(body);
  // The answer can be larger than those of other calls.
  request.is_stream = path.ends_with(":pull");
  return request;
}

} // namespace eventd::actors
