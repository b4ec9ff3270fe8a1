// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include "storage/codec/crc32c.hpp"

// RocksDB has no public header for it. The linker sends this call where it
// sends RocksDB's own.
uint32_t combine_as_rocksdb(
  uint32_t first, uint32_t second,
  size_t second_bytes) asm("_ZN7rocksdb6crc32c13Crc32cCombineEjjm");

TEST_CASE("two checksums combine to that of both texts in a row",
          "[storage][crc32c]") {
  using eventd::storage::crc32c;
  for (size_t bytes : {0, 1, 7, 8, 489, 4'095, 4'096, 4'097, 32'761}) {
    std::string text(bytes, 'x');
    CHECK(combine_as_rocksdb(crc32c("head"), crc32c(text), bytes)
          == crc32c("head" + text));
  }
}
