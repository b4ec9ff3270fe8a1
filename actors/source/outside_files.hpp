// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

/// What a source can ask about files. Part of outside.hpp.
namespace eventd::actors {

/// Files of one folder. Past it the folder is not listed: `ec::overloaded`.
inline constexpr size_t folder_files_max = 10'000;

/// Whether a program has a file open for writing. Often nobody can tell.
enum class file_writers : uint8_t { unknown, none, some };

enum class file_place : uint8_t {
  listed,  ///< It has a name in the folder, or beside the target of a link.
  moved,   ///< It has left the folder, and OUTSIDE still has it open.
  deleted, ///< It has no name any more, and OUTSIDE still has it open.
};

struct folder_entry {
  std::string name; ///< Its last name, if it is not `file_place::listed`.
  uint64_t inode = 0;
  uint64_t size = 0;
  int64_t changed_ms = 0; ///< When it was written last. Unit: ms since 1970.
  int64_t born_ms = 0;    ///< When it was made; 0: its file system cannot say.
  uint64_t device = 0;    ///< May be another number after a reboot.

  // Only if the folder is followed:
  file_place place = file_place::listed;
  /// Only asked for files that are not listed.
  file_writers writers = file_writers::unknown;
  /// The pattern fits its name, or one that it had while it was open.
  bool is_match = false;
  /// Set for a rotated file beside the target of a link. If "shop.log" leads to
  /// "/pods/0.log", then "/pods/0.log.1" has that path, the link "shop.log",
  /// and the name "shop.log.1".
  std::string link = {};
  std::string path = {};
};

struct folder_listing {
  std::vector<folder_entry> files; ///< Regular files only, by name.
  uint64_t version = 0;            ///< For `await_change::seen`.
  /// Names that cannot be looked at, each with the reason: for example, links
  /// to a place that is not allowed.
  std::map<std::string, std::string> refused = {};
  /// The folder cannot be listed. These are only the files that are open.
  bool is_partial = false;
  /// Logs with unread bytes for which no descriptor is left.
  size_t not_open = 0;
};

/// Lists the files of a folder. Answered by `folder_listing`.
struct list_folder {
  std::string path; ///< Absolute.
};

/// A file that a lane has read to its end. It counts only while the file has
/// this size and time.
struct finished_file {
  uint64_t device = 0;
  uint64_t inode = 0;
  uint64_t size = 0;
  int64_t changed_ms = 0;
  bool is_released = false; ///< The lane expects no more: close it.
};

/// The same as `list_folder`, once something has changed in the folder, or
/// after the wait.
struct await_change {
  std::string path;
  int64_t wait_ms = 60'000;
  /// `folder_listing::version` of the last answer, so that no change is missed
  /// between the two; 0: anything may have changed.
  uint64_t seen = 0;
  /// If not empty, OUTSIDE follows the folder: it opens the logs that fit this
  /// pattern as soon as they appear, also while the lane asks nothing. It lists
  /// each until the lane releases it, wherever the file has gone.
  std::string followed = {};
  std::vector<finished_file> finished = {};
};

/// Reads a piece of a file. Answered by `file_piece`.
struct read_file {
  std::string path;
  uint64_t offset = 0;
  uint64_t bytes_max = 0;
  /// Also reads the whole file for its digest, which takes as long as it takes.
  /// A file that is known to be open for writing is not read at all.
  bool digest = false;
  /// If this file is open for the lane, it is read instead of `path`.
  uint64_t device = 0;
  uint64_t inode = 0;
  /// Asks for the `content_sum` of the first so many bytes. Ascending.
  std::vector<uint64_t> prefixes = {};
};

struct file_piece {
  std::string bytes;
  uint64_t inode = 0; ///< Of the file that was read.
  uint64_t size = 0;
  int64_t changed_ms = 0; ///< Before it was read. Unit: ms since 1970.
  std::string sha256;     ///< Of all its bytes, in hex; empty: not asked for.
  std::vector<uint32_t> sums; ///< One for each of `read_file::prefixes`.
  /// If `bytes` ends with a NUL: the offset of the next byte of the file that
  /// is not NUL, or `size`. Otherwise the offset at which `bytes` ends.
  uint64_t hole_end = 0;
  file_writers writers = file_writers::unknown; ///< Only with a digest.
  /// Why it could not be read, such as "Permission denied"; empty: it was. One
  /// bad file does not keep a source from the others.
  std::string problem;
};

} // namespace eventd::actors
