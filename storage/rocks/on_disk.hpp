// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "storage/model/error.hpp"
#include "storage/rocks/data_features.hpp"

namespace rocksdb {
class DB;
class FileLock;
struct DBOptions;
} // namespace rocksdb

namespace eventd::storage {

/// Keeps nodes out of a directory. RocksDB takes this lock only when it opens a
/// database for writing.
class directory_lock {
public:
  directory_lock() = default;
  directory_lock(const directory_lock&) = delete;
  directory_lock& operator=(const directory_lock&) = delete;
  ~directory_lock();

  /// @errors `ec::data_dir_in_use`, `ec::io_error`
  result<void> take(const std::string& path);

private:
  rocksdb::FileLock* lock_ = nullptr;
};

/// Whether the directory has a database, or what is left of one.
bool has_database_files(const std::string& path);

/// Whether an error says that files are damaged, or that the disk cannot read
/// them.
bool tells_of_damage(const failure& why);

/// Opens each table file once, which checks its footer and its index.
/// @errors `ec::corrupt_store` naming the file, `ec::io_error`
result<void> check_table_ends(rocksdb::DB& db);

struct stored_families {
  uint32_t shards
    = 0; ///< 0: there is no database, or its making was cut short.
  feature_set marked = 0;
};

/// Looks at what lies at `path` before it is opened: whose it is, whether its
/// logs are whole, and which families it has.
/// With `read_only` the caller holds the directory's lock itself.
/// `warn` hears of damage that costs nothing.
/// Threads: any. Blocking: reads the files.
/// @errors `ec::corrupt_store` naming the file, `ec::data_dir_in_use`,
///   `ec::io_error`, `ec::format_too_new`, `ec::invalid_config`: it is not
///   eventd's
result<stored_families>
families_on_disk(const rocksdb::DBOptions& options, const std::string& path,
                 bool read_only,
                 const std::function<void(const std::string&)>& warn = {});

/// Adds to the reason why a database did not open the table files that do not
/// open either; RocksDB blames the MANIFEST for some of their damages.
failure name_damaged_table(const rocksdb::DBOptions& options,
                           const std::string& path, failure why);

} // namespace eventd::storage
