// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "runtime/gateway/access/jwt.hpp"
#include "runtime/gateway/access/token_file.hpp"
#include "storage/model/base64.hpp"

using namespace eventd;
using namespace eventd::runtime::access;

namespace {

/// No token that the fuzzer makes up has a valid signature.
void check_token(std::string_view text) {
  static const auto key = token_key::read(token_key::generate()).value();
  if (auto token = read_token(text); token && key.verify(*token))
    std::abort();
}

} // namespace

/// Called by libFuzzer with each input: a JWT, the header or the claims of one,
/// a key, or a file of static tokens.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view text{reinterpret_cast<const char*>(data), size};
  check_token(text);
  check_token(to_url_base64(text) + ".e30." + std::string(86, 'A'));
  if (auto claims = actors::parse_document(text))
    if (check_claims(*claims, "issuer", {"eventd"}, 0)
        && actors::string_at(*claims, "iss") != "issuer")
      std::abort();
  if (auto key = token_key::read(text); key && key->public_text().empty())
    std::abort();
  if (auto file = read_token_file(text); !file && file.error().detail.empty())
    std::abort();
  return 0;
}
