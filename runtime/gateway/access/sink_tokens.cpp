// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/sink_tokens.hpp"

#include <array>

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "storage/model/assert.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::access {

std::string sink_tokens::signature_of(std::string_view text) const {
  std::array<unsigned char, 32> digest{};
  const auto* made
    = HMAC(EVP_sha256(), key_.data(), static_cast<int>(key_.size()),
           reinterpret_cast<const unsigned char*>(text.data()), text.size(),
           digest.data(), nullptr);
  EVENTD_ASSERT(made != nullptr);
  return to_url_base64(std::string{digest.begin(), digest.end()});
}

std::string sink_tokens::sign(const sink_grant& x) const {
  auto text = to_url_base64(x.namespace_name + ' ' + x.target);
  return text + '.' + signature_of(text);
}

std::optional<sink_grant> sink_tokens::verify(std::string_view token) const {
  auto text = take_word(token, '.');
  auto wanted = signature_of(text);
  if (token.size() != wanted.size()
      || CRYPTO_memcmp(token.data(), wanted.data(), wanted.size()) != 0)
    return std::nullopt;
  auto both = from_url_base64(text).value_or("");
  auto space = both.find(' ');
  return sink_grant{both.substr(0, space), both.substr(space + 1)};
}

} // namespace eventd::runtime::access
