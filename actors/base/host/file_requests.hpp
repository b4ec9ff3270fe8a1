// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

/// The requests with which a source asks HOST about files.
namespace eventd::actors {

/// The most files in one folder. If it has more, listing it fails with
/// `ec::overloaded`.
inline constexpr size_t folder_files_max = 10'000;

/// Whether a program has a file open for writing. Often HOST cannot find out.
enum class file_writers : uint8_t { unknown, none, some };

enum class file_place : uint8_t {
  listed,  ///< It has a name in the folder, or beside the target of a link.
  moved,   ///< It has left the folder, and HOST still has it open.
  deleted, ///< It has no name any more, and HOST still has it open.
};

struct folder_entry {
  std::string name; ///< The last known name, if the file is not listed.
  uint64_t inode = 0;
  uint64_t size = 0;
  int64_t changed_ms = 0; ///< When it was last written, in ms since 1970.
  int64_t born_ms = 0;    ///< When it was created, or 0 if that is not known.
  uint64_t device = 0;    ///< This number can change with a reboot.

  // HOST sets the members below only if it follows the folder.
  file_place place = file_place::listed;
  /// HOST checks this only for files that are not listed.
  file_writers writers = file_writers::unknown;
  /// The pattern matches its name, or a name that it had while it was open.
  bool is_match = false;
  /// Set for a rotated file beside the target of a link. If "shop.log" leads to
  /// "/pods/0.log", then "/pods/0.log.1" has that path, the link "shop.log",
  /// and the name "shop.log.1".
  std::string link = {};
  std::string path = {};
};

struct folder_listing {
  std::vector<folder_entry> files; ///< Only regular files, sorted by name.
  uint64_t version = 0;            ///< Pass this as `await_change::seen`.
  /// The names that HOST cannot inspect, each with the reason. An example is a
  /// link to a place that is not allowed.
  std::map<std::string, std::string> refused = {};
  /// HOST cannot list the folder, so `files` has only the files that are open.
  bool is_partial = false;
  /// How many logs have unread bytes, but no file descriptor to keep them open.
  size_t not_open = 0;
};

/// A file that a reader has read to its end. HOST ignores this entry once the
/// size or the time of the file has changed.
struct finished_file {
  uint64_t device = 0;
  uint64_t inode = 0;
  uint64_t size = 0;
  int64_t changed_ms = 0;
  bool is_released = false; ///< HOST may close the file.
};

/// Lists the files of a folder. HOST answers with a `folder_listing` when
/// something has changed in the folder, or when `wait_ms` has passed.
struct await_change {
  std::string path; ///< Absolute.
  int64_t wait_ms = 60'000;
  /// The `folder_listing::version` of the last answer, so that the reader
  /// misses no change between two requests. 0 means that anything may have
  /// changed.
  uint64_t seen = 0;
  /// If this is not empty, HOST follows the folder. It opens the logs that
  /// match this pattern as soon as they appear, even between requests. It lists
  /// each of them until the reader releases it, wherever the file has gone.
  std::string followed = {};
  std::vector<finished_file> finished = {};
};

/// Reads a piece of a file. HOST answers with a `file_piece`.
struct read_file {
  std::string path;
  uint64_t offset = 0;
  uint64_t bytes_max = 0;
  /// HOST also reads the whole file for its digest, with no time limit. It does
  /// not read the file at all if it knows that a program has it open for
  /// writing.
  bool digest = false;
  /// If HOST has this file open for the reader, it reads that instead of
  /// `path`.
  uint64_t device = 0;
  uint64_t inode = 0;
  /// Lengths in ascending order. For each, HOST returns the `content_sum` of
  /// that many bytes from the start of the file.
  std::vector<uint64_t> prefixes = {};
};

struct file_piece {
  std::string bytes;
  uint64_t inode = 0; ///< Identifies the file that HOST has read.
  uint64_t size = 0;
  int64_t changed_ms = 0; ///< As it was before the read, in ms since 1970.
  /// The digest of the whole file in hex, if the reader asked.
  std::string sha256;
  std::vector<uint32_t> sums; ///< One for each of `read_file::prefixes`.
  /// If `bytes` ends with a NUL, this is the offset of the next byte in the
  /// file that is not NUL, or else `size`. Otherwise it is the offset at which
  /// `bytes` ends.
  uint64_t hole_end = 0;
  file_writers writers = file_writers::unknown; ///< Set only with a digest.
  /// Why HOST could not read the file, such as "Permission denied". Empty if it
  /// could. This is not an error, so that the source can read its other files.
  std::string problem;
};

} // namespace eventd::actors
