// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

/// What a source can ask about files. Part of outside.hpp.
namespace eventd::actors {

/// Files of one folder. Past it the folder is not listed: `ec::overloaded`.
inline constexpr size_t folder_files_max = 10'000;

/// Lists the files of a folder. Answered by `folder_listing`.
struct list_folder {
  std::string path; ///< Absolute.
};

/// The same, once something has changed in the folder, or after the wait.
struct await_change {
  std::string path;
  int64_t wait_ms = 60'000;
  /// `folder_listing::version` of the last answer, so that no change is missed
  /// between the two; 0: anything may have changed.
  uint64_t seen = 0;
};

struct folder_entry {
  std::string name;
  uint64_t inode = 0;
  uint64_t size = 0;
  int64_t changed_ms = 0; ///< When it was written last. Unit: ms since 1970.
  int64_t born_ms = 0;    ///< When it was made; 0: its file system cannot say.
};

struct folder_listing {
  std::vector<folder_entry> files; ///< Regular files only, by name.
  uint64_t version = 0;            ///< For `await_change::seen`.
};

/// Reads a piece of a file. Answered by `file_piece`.
struct read_file {
  std::string path;
  uint64_t offset = 0;
  uint64_t bytes_max = 0;
  /// Also reads the whole file for its digest, which takes as long as it takes.
  bool digest = false;
};

struct file_piece {
  std::string bytes;
  uint64_t inode = 0; ///< Of the file that has this name now.
  uint64_t size = 0;
  int64_t changed_ms = 0; ///< Before it was read. Unit: ms since 1970.
  std::string sha256;     ///< Of all its bytes, in hex; empty: not asked for.
  /// Why it could not be read, such as "Permission denied"; empty: it was. One
  /// bad file does not keep a source from the others.
  std::string problem;
};

} // namespace eventd::actors
