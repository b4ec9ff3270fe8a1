// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/actors/source/pubsub/test_key.hpp"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

namespace eventd::tests {

namespace {

/// Lives as long as the process.
EVP_PKEY* test_key() {
  static auto* const key = EVP_RSA_gen(2'048);
  return key;
}

} // namespace

std::string test_key_file(std::string_view token_url) {
  auto* pem = BIO_new(BIO_s_mem());
  PEM_write_bio_PrivateKey(pem, test_key(), nullptr, nullptr, 0, nullptr,
                           nullptr);
  char* text = nullptr;
  auto size = BIO_get_mem_data(pem, &text);
  std::string secret{text, static_cast<size_t>(size)};
  BIO_free(pem);
  boost::json::object file{{"type", "service_account"},
                           {"client_email", "eventd@shop.example"},
                           {"private_key_id", "key-1"},
                           {"private_key", secret},
                           {"token_uri", token_url}};
  return boost::json::serialize(file);
}

bool is_signed_by_test_key(std::string_view text, std::string_view signature) {
  auto* digest = EVP_MD_CTX_new();
  auto bytes = [](std::string_view x) {
    return reinterpret_cast<const unsigned char*>(x.data());
  };
  auto is_right
    = EVP_DigestVerifyInit(digest, nullptr, EVP_sha256(), nullptr, test_key())
        == 1
      && EVP_DigestVerify(digest, bytes(signature), signature.size(),
                          bytes(text), text.size())
           == 1;
  EVP_MD_CTX_free(digest);
  return is_right;
}

} // namespace eventd::tests
