// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <cstddef>
#include <cstdint>

#include "storage/codec/crc32c.hpp"

namespace eventd::storage {

/// The linker sends RocksDB's calls of `rocksdb::crc32c::Extend` here. The
/// reason is in storage/CMakeLists.txt.
uint32_t
extend_crc32c(uint32_t before, const char* bytes,
              size_t size) asm("__wrap__ZN7rocksdb6crc32c6ExtendEjPKcm");

uint32_t extend_crc32c(uint32_t before, const char* bytes, size_t size) {
  return crc32c({bytes, size}, before);
}

/// The same for `Crc32cCombine`, which returns the checksum of two texts from
/// their own checksums. RocksDB calls it for each record of its log.
uint32_t
combine_crc32c(uint32_t first, uint32_t second,
               size_t size) asm("__wrap__ZN7rocksdb6crc32c13Crc32cCombineEjjm");

uint32_t combine_in_rocksdb(uint32_t first, uint32_t second, size_t size) asm(
  "__real__ZN7rocksdb6crc32c13Crc32cCombineEjjm");

/// A CRC is linear. So the first one only has to pass as many zeros as the
/// second text has bytes, which is quicker than RocksDB's way if these are few.
uint32_t combine_crc32c(uint32_t first, uint32_t second, size_t size) {
  static constexpr std::array<char, 4'096> zeros{};
  if (size > zeros.size())
    return combine_in_rocksdb(first, second, size);
  return ~crc32c({zeros.data(), size}, ~first) ^ second;
}

} // namespace eventd::storage
