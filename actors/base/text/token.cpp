// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/token.hpp"

#include <array>
#include <span>

#include <openssl/rand.h>

#include "storage/model/assert.hpp"

namespace eventd::actors {

std::string new_token() {
  constexpr size_t token_bytes = 16;
  // Drawing many random bytes costs hardly more than drawing a few.
  thread_local std::array<unsigned char, 256 * token_bytes> pool{};
  thread_local size_t used = pool.size();
  if (used == pool.size()) {
    auto drawn = RAND_bytes(pool.data(), pool.size());
    EVENTD_ASSERT(drawn == 1);
    used = 0;
  }
  // Each call needs two tokens, and `ascii::hex` is too slow for that.
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out(2 * token_bytes, '0');
  auto* at = out.data();
  for (auto byte : std::span{pool}.subspan(used, token_bytes)) {
    *at++ = digits[byte >> 4U];
    *at++ = digits[byte & 0xfU];
  }
  used += token_bytes;
  return out;
}

} // namespace eventd::actors
