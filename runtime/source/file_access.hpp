// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "actors/source/outside_files.hpp"
#include "storage/model/error.hpp"

/// Reads files for sources, and only those that they may read. Any thread;
/// blocks as long as the file system does.
namespace eventd::runtime {

/// An open file.
class open_file {
public:
  explicit open_file(int fd = -1) : fd_(fd) {}
  ~open_file();
  open_file(open_file&& x) noexcept : fd_(std::exchange(x.fd_, -1)) {}
  open_file& operator=(open_file&& x) noexcept {
    std::swap(fd_, x.fd_);
    return *this;
  }

  int fd() const { return fd_; }

private:
  int fd_;
};

/// Which files sources may read.
struct file_rules {
  std::vector<std::string> allowed; ///< Folders, without symbolic links.
  std::string data_dir; ///< Our own, which is never read; empty: none.

  /// Finds what has this path, and follows symbolic links if they lead to an
  /// allowed place. The file is not opened yet: that could block, or change
  /// something.
  /// @errors `ec::invalid_request`: not allowed; `ec::not_found`,
  ///   `ec::io_error`
  result<open_file> find(const std::string& path) const;
};

/// Opens a folder for `list`.
/// @errors as `file_rules::find`
result<open_file> open_folder(const file_rules& rules, const std::string& path);

/// Opens a regular file for reading.
/// @errors as `file_rules::find`
result<open_file> open_regular(const file_rules& rules,
                               const std::string& path);

/// The facts of an open file, without a name. Its place is `deleted` if it has
/// no name any more.
/// @errors `ec::io_error`
result<actors::folder_entry> entry_of(const open_file& file);

/// Asks the system whether a program has the file open for writing. It tells
/// that only of local files, and only to their owner or with CAP_LEASE.
actors::file_writers writers_of(const open_file& file);

/// Where the symbolic links of a folder lead, if that is another folder: for
/// each such folder, the name of the link by the name of its target.
using link_targets = std::map<std::string, std::map<std::string, std::string>>;

/// The regular files in it, by name.
/// @param links gets its links, also those whose target is missing; may be null
/// @errors `ec::overloaded`: more than `actors::folder_files_max`;
///   `ec::io_error`
result<actors::folder_listing> list(const file_rules& rules,
                                    const open_file& folder,
                                    const std::string& path,
                                    link_targets* links = nullptr);

} // namespace eventd::runtime
