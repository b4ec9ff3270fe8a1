// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>

#include "storage/rocks/own_files.hpp"

namespace rocksdb {
class FileSystem;
} // namespace rocksdb

namespace eventd::storage {

/// Returns a view of `disk` in which `dir` has only the files that eventd has
/// written, before or through this view. RocksDB reads and deletes whatever it
/// finds under one of its names, so it must not find others. If it wants to
/// create a file whose name is taken, that file is renamed first.
/// With `read_only` the caller holds the directory's lock itself.
/// Threads: any. Blocking: all calls.
/// @errors `ec::invalid_config`: a foreign file is in the way;
///   `ec::data_dir_in_use`, `ec::io_error`
result<std::shared_ptr<rocksdb::FileSystem>>
hide_foreign_files(std::shared_ptr<rocksdb::FileSystem> disk,
                   const std::string& dir, bool read_only, warning_sink warn);

} // namespace eventd::storage
