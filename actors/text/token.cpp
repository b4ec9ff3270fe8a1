// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/text/token.hpp"

#include <array>

#include <openssl/rand.h>

#include "storage/model/ascii.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

std::string new_token() {
  constexpr size_t token_bytes = 16;
  // Drawing many random bytes costs hardly more than drawing a few.
  thread_local std::array<unsigned char, 64 * token_bytes> pool{};
  thread_local size_t used = pool.size();
  if (used == pool.size()) {
    auto drawn = RAND_bytes(pool.data(), pool.size());
    EVENTD_ASSERT(drawn == 1);
    used = 0;
  }
  std::string out;
  out.reserve(2 * token_bytes);
  for (size_t i = 0; i < token_bytes; ++i)
    ascii::append_hex(out, pool[used++]);
  return out;
}

} // namespace eventd::actors
