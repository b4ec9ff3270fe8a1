// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string_view>

#include <rocksdb/memtablerep.h>
#include <rocksdb/slice_transform.h>

#include "storage/rocks/database.hpp"

/// Makes it cheaper to put a row into a memtable. The rows and their order on
/// the disk stay as they are.
namespace eventd::storage {

/// Returns RocksDB's skip lists with a faster comparison of keys.
/// @pre the family has RocksDB's default order, which is that of the bytes
std::shared_ptr<rocksdb::MemTableRepFactory> bytewise_memtables();

/// Whether the memtable remembers where the last such row went, so that it
/// places the next without a search. It does for the events of each channel in
/// `idx`, and for the end of each log in `state`.
///
/// RocksDB 7.8 loses rows if a removed range begins at a key that has a hint
/// (its issue 5118). A channel's ranges begin at offset 0 or between two keys,
/// so these have none.
bool has_insert_hint(family where, std::string_view key);

/// Returns `has_insert_hint` in the form that RocksDB's options take.
std::shared_ptr<const rocksdb::SliceTransform> insert_hints(family where);

} // namespace eventd::storage
