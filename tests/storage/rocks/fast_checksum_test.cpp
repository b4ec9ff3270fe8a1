// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstddef>
#include <cstdint>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include "storage/codec/crc32c.hpp"

namespace rocksdb::crc32c {

/// From util/crc32c.h, which RocksDB does not install. The linker redirects
/// this call as it does those of RocksDB.
// NOLINTNEXTLINE(readability-identifier-naming)
uint32_t Crc32cCombine(uint32_t first, uint32_t second, size_t second_size);

} // namespace rocksdb::crc32c

TEST_CASE("two checksums combine to that of both texts", "[storage][crc32c]") {
  using eventd::storage::crc32c;
  const std::string first = "a record's type";
  for (size_t size : {0, 1, 7, 500, 4'095, 4'096, 4'097, 32'761}) {
    CAPTURE(size);
    std::string second;
    for (size_t i = 0; i < size; ++i)
      second += static_cast<char>(i * 31);
    CHECK(rocksdb::crc32c::Crc32cCombine(crc32c(first), crc32c(second), size)
          == crc32c(first + second));
  }
}
