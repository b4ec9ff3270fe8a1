// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include <rocksdb/memtablerep.h>
#include <rocksdb/slice_transform.h>

/// Makes it cheaper to put a row into a memtable. The rows and their order on
/// the disk stay as they are.
namespace eventd::storage {

/// Returns RocksDB's skip lists with a faster comparison of keys.
/// @pre the family has RocksDB's default order, which is that of the bytes
std::shared_ptr<rocksdb::MemTableRepFactory> bytewise_memtables();

/// Lets a memtable of `idx` remember the last row of each channel, so that it
/// finds the place of the next without a search.
///
/// RocksDB 7.8 loses rows if a removed range begins at a key that has a hint
/// (its issue 5118). Our ranges begin at offset 0, so that offset has none.
std::shared_ptr<const rocksdb::SliceTransform> idx_insert_hints();

} // namespace eventd::storage
