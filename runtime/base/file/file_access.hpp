// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "actors/base/host/file_requests.hpp"
#include "storage/model/error.hpp"

/// Reads files for sources, but only those that they may read.
/// Threads: any. Blocks as long as the file system does.
namespace eventd::runtime {

/// Owns a file descriptor.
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

  /// Returns the descriptor, which the caller must close.
  int release() { return std::exchange(fd_, -1); }

private:
  int fd_;
};

/// Which files sources may read.
struct file_rules {
  std::vector<std::string> allowed; ///< Folders, without symbolic links.
  std::string data_dir; ///< eventd's own, which is never read; may be empty.

  /// Finds a file or folder, and follows symbolic links if they lead to an
  /// allowed place. It returns an O_PATH descriptor, because a real open could
  /// block or have side effects.
  /// @errors `ec::invalid_request`: not allowed; `ec::not_found`,
  ///   `ec::io_error`
  result<open_file> find(const std::string& path) const;
};

/// Opens a folder for `list`.
/// @errors those of `file_rules::find`
result<open_file> open_folder(const file_rules& rules, const std::string& path);

/// Opens a regular file for reading.
/// @errors those of `file_rules::find`
result<open_file> open_regular(const file_rules& rules,
                               const std::string& path);

/// Returns the entry of an open file, without a name. Its place is `deleted` if
/// no folder has the file any more.
/// @errors `ec::io_error`
result<actors::folder_entry> entry_of(const open_file& file);

/// Asks the kernel whether a program has the file open for writing. That works
/// only for local files, and only for their owner or with CAP_LEASE.
actors::file_writers writers_of(const open_file& file);

/// The symbolic links of a folder that lead to other folders. For each of those
/// folders, it maps the name of a target to the name of its link.
using link_targets = std::map<std::string, std::map<std::string, std::string>>;

/// Lists the regular files of a folder, sorted by name.
/// @param links receives its links, even those whose target is missing; may be
///   null
/// @errors `ec::overloaded`: more than `actors::folder_files_max`;
///   `ec::io_error`
result<actors::folder_listing> list(const file_rules& rules,
                                    const open_file& folder,
                                    const std::string& path,
                                    link_targets* links = nullptr);

} // namespace eventd::runtime
