// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <cstddef>
#include <cstdint>

#include "storage/codec/crc32c.hpp"

namespace eventd::storage {

#ifdef __x86_64__

/// The linker sends RocksDB's calls of `rocksdb::crc32c::Extend` here. The
/// reason is in storage/CMakeLists.txt.
uint32_t
extend_crc32c(uint32_t before, const char* bytes,
              size_t size) asm("__wrap__ZN7rocksdb6crc32c6ExtendEjPKcm");

uint32_t extend_crc32c(uint32_t before, const char* bytes, size_t size) {
  return crc32c({bytes, size}, before);
}

/// The same for `rocksdb::crc32c::Crc32cCombine`, which returns the checksum of
/// two texts in a row. The write-ahead log calls it for each write.
uint32_t join_crc32c(uint32_t first, uint32_t second, size_t second_bytes) asm(
  "__wrap__ZN7rocksdb6crc32c13Crc32cCombineEjjm");
uint32_t join_long_crc32c(
  uint32_t first, uint32_t second,
  size_t second_bytes) asm("__real__ZN7rocksdb6crc32c13Crc32cCombineEjjm");

/// A CRC is linear, so zeros can stand for the second text.
uint32_t join_crc32c(uint32_t first, uint32_t second, size_t second_bytes) {
  static constexpr std::array<char, 4'096> zeros{};
  if (second_bytes > zeros.size())
    return join_long_crc32c(first, second, second_bytes);
  return ~crc32c({zeros.data(), second_bytes}, ~first) ^ second;
}

#endif

} // namespace eventd::storage
