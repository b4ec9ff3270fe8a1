// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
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

/// The regular files in it, by name.
/// @errors `ec::overloaded`: more than `actors::folder_files_max`;
///   `ec::io_error`
result<actors::folder_listing>
list(const file_rules& rules, const open_file& folder, const std::string& path);

/// Reads a file in steps, because a large one takes a while.
class file_reader {
public:
  file_reader(actors::read_file what, std::shared_ptr<const file_rules> rules);
  ~file_reader();
  file_reader(const file_reader&) = delete;
  file_reader& operator=(const file_reader&) = delete;

  /// Reads on. True: that was all.
  bool step();

  actors::file_piece take() { return std::move(piece_); }

private:
  struct digest;

  bool begin();
  bool fail(std::string problem);
  bool read_piece();
  bool digest_on();

  const actors::read_file what_;
  const std::shared_ptr<const file_rules> rules_;
  open_file file_;
  std::unique_ptr<digest> digest_;
  uint64_t at_ = 0; ///< Bytes in the digest.
  actors::file_piece piece_;
};

} // namespace eventd::runtime
