// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/google_key.hpp"

#include <memory>

#include <boost/json/serialize.hpp>
#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include "actors/object/document.hpp"
#include "storage/model/base64.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t token_life_s = 3'600; // The longest that Google allows.

template <class T, void (*Free)(T*)>
struct freed_by {
  void operator()(T* x) const { Free(x); }
};

using private_key_ptr
  = std::unique_ptr<EVP_PKEY, freed_by<EVP_PKEY, EVP_PKEY_free>>;
using digest_ptr
  = std::unique_ptr<EVP_MD_CTX, freed_by<EVP_MD_CTX, EVP_MD_CTX_free>>;
using text_ptr = std::unique_ptr<BIO, freed_by<BIO, BIO_free_all>>;

/// Instead of a question on the terminal.
int no_password(char*, int, int, void*) {
  return -1;
}

failure bad_key(const std::string& why) {
  return {ec::invalid_resource, "the key of the service account " + why,
          "InvalidKey"};
}

} // namespace

result<google_key> read_google_key(std::string_view text) {
  auto document = parse_document(text);
  if (!document)
    return bad_key("is not the JSON file that Google Cloud makes");
  auto member
    = [&](const char* name) { return std::string{string_at(*document, name)}; };
  google_key made{member("client_email"), member("private_key_id"),
                  member("private_key"), member("token_uri")};
  if (made.token_url.empty())
    made.token_url = "https://oauth2.googleapis.com/token";
  if (made.email.empty())
    return bad_key("has no client_email");
  if (auto signed_text = sign_token(made, "{}"); !signed_text)
    return signed_text.error();
  return made;
}

result<std::string> sign_token(const google_key& key, std::string_view claims) {
  text_ptr pem{BIO_new_mem_buf(key.private_key.data(),
                               static_cast<int>(key.private_key.size()))};
  private_key_ptr secret{
    PEM_read_bio_PrivateKey(pem.get(), nullptr, no_password, nullptr)};
  if (!secret || EVP_PKEY_base_id(secret.get()) != EVP_PKEY_RSA)
    return bad_key("has no private_key of the kind RSA");
  auto text = to_url_base64(json::serialize(json::object{
                {"alg", "RS256"}, {"typ", "JWT"}, {"kid", key.id}}))
              + '.' + to_url_base64(claims);
  digest_ptr digest{EVP_MD_CTX_new()};
  const auto* bytes = reinterpret_cast<const unsigned char*>(text.data());
  size_t size = 0;
  if (EVP_DigestSignInit(digest.get(), nullptr, EVP_sha256(), nullptr,
                         secret.get())
        != 1
      || EVP_DigestSign(digest.get(), nullptr, &size, bytes, text.size()) != 1)
    return bad_key("cannot sign");
  std::string signature(size, '\0');
  if (EVP_DigestSign(digest.get(),
                     reinterpret_cast<unsigned char*>(signature.data()), &size,
                     bytes, text.size())
      != 1)
    return bad_key("cannot sign");
  signature.resize(size);
  return text + '.' + to_url_base64(signature);
}

std::string own_token(const google_key& key, std::string_view audience,
                      int64_t now_ms) {
  auto now_s = now_ms / 1'000;
  return sign_token(
           key, json::serialize(json::object{{"iss", key.email},
                                             {"sub", key.email},
                                             {"aud", audience},
                                             {"iat", now_s},
                                             {"exp", now_s + token_life_s}}))
    .value();
}

http_call ask_for_token(const google_key& key, int64_t now_ms) {
  auto now_s = now_ms / 1'000;
  auto claims = json::serialize(
    json::object{{"iss", key.email},
                 {"scope", "https://www.googleapis.com/auth/pubsub"},
                 {"aud", key.token_url},
                 {"iat", now_s},
                 {"exp", now_s + token_life_s}});
  http_call made;
  made.method = "POST";
  made.url = key.token_url;
  made.headers = {{"Content-Type", "application/x-www-form-urlencoded"}};
  made.body = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer"
              "&assertion="
              + sign_token(key, claims).value();
  return made;
}

} // namespace eventd::actors
