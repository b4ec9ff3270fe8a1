// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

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

} // namespace eventd::storage
