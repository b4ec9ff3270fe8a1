// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/webhook_keys.hpp"

#include <algorithm>

#include <spdlog/fmt/fmt.h>

#include "runtime/base/net/pem.hpp"
#include "runtime/base/text/unicode.hpp"
#include "runtime/gateway/access/trust.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::access {

namespace {

constexpr size_t webhook_keys_max = 4;

/// Returns null if the key has the wrong size.
EVP_PKEY* make_webhook_key(std::string_view text) {
  auto bytes = from_base64(text.substr(text.find('_') + 1)).value_or("");
  const auto* raw = reinterpret_cast<const unsigned char*>(bytes.data());
  auto size = bytes.size();
  if (text.starts_with("whsec_") && size >= 24 && size <= 64)
    return EVP_PKEY_new_raw_private_key(EVP_PKEY_HMAC, nullptr, raw, size);
  // Many libraries write the public half behind the private one.
  if (text.starts_with("whsk_") && (size == 32 || size == 64))
    return EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, raw, 32);
  return nullptr;
}

} // namespace

std::string line_in(const json::value& entry) {
  auto bytes
    = entry.is_string() ? from_base64(entry.get_string()).value_or("") : "";
  std::string memory;
  auto text = decoded(bytes, memory);
  return std::string{text ? text->substr(0, text->find_last_not_of(" \r\n") + 1)
                          : ""};
}

result<std::string> delivery_token(const json::object& secret) {
  const auto* entry = actors::find_path(secret, "data.token");
  auto token = entry ? line_in(*entry) : "";
  if (token.empty() || token.size() > token_bytes_max
      || !std::ranges::all_of(token,
                              [](char c) { return c >= ' ' && c <= '~'; }))
    return failure{ec::invalid_resource,
                   "needs a value 'token' of one line, at most 64 KiB"};
  return token;
}

result<webhook_keys> webhook_keys::read(const json::object& secret) {
  webhook_keys made;
  for (const auto& entry : actors::object_at(secret, "data")) {
    auto text = line_in(entry.value());
    if (!text.starts_with("whsec_") && !text.starts_with("whsk_"))
      continue;
    if (text.starts_with("whsec_"))
      made.shared_keys_.push_back(text.substr(text.find('_') + 1));
    if (!made.keys_.emplace_back(make_webhook_key(text), EVP_PKEY_free))
      return failure{ec::invalid_resource,
                     "has a bad key in '" + std::string{entry.key()}
                       + "': whsec_ needs 24 to 64 bytes in base64, whsk_ 32"};
  }
  if (made.keys_.empty() || made.keys_.size() > webhook_keys_max)
    return failure{ec::invalid_resource,
                   "needs one to four values that begin with whsec_ or whsk_"};
  return made;
}

std::string webhook_keys::sign(std::string_view id, int64_t now_s,
                               std::string_view body) const {
  auto content = fmt::format("{}.{}.{}", id, now_s, body);
  std::string made;
  for (const auto& key : keys_) {
    auto is_shared = EVP_PKEY_is_a(key.get(), "ED25519") != 1;
    ssl_ptr<EVP_MD_CTX, EVP_MD_CTX_free> signer{EVP_MD_CTX_new()};
    std::string signature(EVP_MAX_MD_SIZE, '\0');
    auto size = signature.size();
    auto ok
      = EVP_DigestSignInit(signer.get(), nullptr,
                           is_shared ? EVP_sha256() : nullptr, nullptr,
                           key.get())
          == 1
        && EVP_DigestSign(
             signer.get(), reinterpret_cast<unsigned char*>(signature.data()),
             &size, reinterpret_cast<const unsigned char*>(content.data()),
             content.size())
             == 1;
    EVENTD_ASSERT(ok);
    made
      += (is_shared ? " v1," : " v1a,") + to_base64(signature.substr(0, size));
  }
  return made.substr(1);
}

} // namespace eventd::runtime::access
