// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/file_check.hpp"

#include <memory>

#include <rocksdb/file_system.h>
#include <rocksdb/iterator.h>
#include <rocksdb/sst_file_reader.h>

#include "storage/codec/entry.hpp"
#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/frame_check.hpp"

namespace eventd::storage {

result<void> check_logs(const std::string& folder,
                        const std::map<std::string, uint64_t>& sizes) {
  return check_frames(*rocksdb::FileSystem::Default(), folder, sizes);
}

/// The checksums of the blocks are not enough: a read corrects them if only
/// values are damaged (block_seal.hpp).
result<void> check_table(const std::string& path) {
  rocksdb::SstFileReader table{rocksdb::Options{}};
  if (auto s = table.Open(path); !s.ok())
    return failure_of(s, path);
  if (!table.GetTableProperties())
    return failure{ec::corrupt_store, path + ": its properties cannot be read"};
  auto is_log
    = table.GetTableProperties()->column_family_name.starts_with("log-");
  rocksdb::ReadOptions options;
  options.fill_cache = false;
  options.ignore_range_deletions = true; // See database_cursor.cpp.
  std::unique_ptr<rocksdb::Iterator> rows{table.NewIterator(options)};
  for (rows->SeekToFirst(); rows->Valid(); rows->Next()) {
    auto value = rows->value().ToStringView();
    if (is_log ? !decode_record(value) : !open_row(value))
      return failure{ec::corrupt_store, path + ": a value fails its checksum"};
  }
  if (auto s = rows->status(); !s.ok())
    return failure_of(s, path);
  return {};
}

} // namespace eventd::storage
