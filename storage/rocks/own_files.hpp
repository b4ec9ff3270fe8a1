// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <initializer_list>
#include <set>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"

/// Tells the files that eventd has written from foreign ones, which it must
/// neither delete nor overwrite. A name is no proof: RocksDB would take an
/// operator's `20270108.log` for a write-ahead log. The rules are in
/// docs/internals/storage-format.md. Threads: any. Blocking: all calls.
namespace eventd::storage {

using warning_sink = std::function<void(const std::string&)>;

/// Returns the first sector of a regular file, without the zeros at its end. So
/// a file that a power failure has left empty or unwritten gives "".
std::string beginning_of_file(const std::string& path);

/// Whether a file has a name that eventd uses, and begins like such a file.
bool looks_like_own_file(const std::string& path);

struct directory_listing {
  /// Without `LOCK`, `DAMAGED` and folders. The numbered logs and tables come
  /// first in this order.
  std::set<std::string> own;
  /// Foreign files with a name that eventd needs, such as `LOG`.
  std::set<std::string> in_the_way;
  /// A foreign file that could also be an overwritten log with needed data.
  std::string doubtful_log;
  bool has_database = false; ///< Or what is left of one.
};

enum class folder_use {
  shared,    ///< Others may keep files there, as in `--data-dir`.
  temporary, ///< eventd has made it, and may have removed the MANIFEST.
};

/// A directory that does not exist is empty.
/// @pre no other process writes to the database
/// @errors `ec::io_error`
result<directory_listing> list_directory(const std::string& dir,
                                         folder_use use = folder_use::shared);

/// Renames whatever is at `path` to `PATH.foreign-N`, and warns of that.
/// @errors `ec::io_error`
result<void> move_out_of_the_way(const std::string& path,
                                 const warning_sink& warn = {});

/// The same, unless it `looks_like_own_file`. Call it before you write a file.
result<void> move_if_foreign(const std::string& path,
                             const warning_sink& warn = {});

/// Removes a temporary folder with eventd's files, if it exists.
/// @param extras what else eventd puts there
/// @errors `ec::conflict`: it stays, because it has foreign files;
///   `ec::io_error`
result<void> remove_own_folder(const std::string& dir,
                               std::initializer_list<std::string_view> extras);

} // namespace eventd::storage
