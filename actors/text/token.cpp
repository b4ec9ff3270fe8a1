// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/text/token.hpp"

#include <array>

#include <openssl/rand.h>

#include "storage/model/assert.hpp"

namespace eventd::actors {

std::string new_token() {
  constexpr size_t token_bytes = 16;
  // To draw many bytes costs hardly more than to draw a few.
  thread_local std::array<unsigned char, 64 * token_bytes> pool{};
  thread_local size_t used = pool.size();
  if (used == pool.size()) {
    auto drawn = RAND_bytes(pool.data(), pool.size());
    EVENTD_ASSERT(drawn == 1);
    used = 0;
  }
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out(2 * token_bytes, '0');
  for (size_t i = 0; i < out.size(); i += 2, ++used) {
    out[i] = digits[pool[used] >> 4];
    out[i + 1] = digits[pool[used] & 15];
  }
  return out;
}

} // namespace eventd::actors
