// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"

/// The file of a backup: a first line, and frames with checksums. Its layout is
/// in docs/internals/storage-format.md. Pure.
namespace eventd::runtime {

/// The most bytes in one frame. A reader takes a longer one for damage.
inline constexpr size_t backup_frame_bytes_max = size_t{1} << 20;

/// The file in a backup with the cursors from a moment before its checkpoint.
inline constexpr std::string_view earlier_cursors_name = "cursors";

enum class backup_frame : char {
  about = 'a', ///< The first frame: a JSON object that describes the backup.
  file = 'f',  ///< The name of the next file.
  data = 'd',  ///< The next bytes of that file.
  end = 'e',   ///< Empty, or the first damage in the files of the node.
};

/// Whether a backup may have a file of this name: one of the database, or one
/// directly in `access`. No such name leads out of a directory.
bool is_backup_name(std::string_view name);

class backup_writer {
public:
  /// Appends a frame to `out`, and before the first one the first line.
  void add(std::string& out, backup_frame kind, std::string_view payload);

private:
  bool has_begun_ = false;
  uint32_t crc_ = 0;
};

/// Checks a backup that arrives in pieces of any size. It holds one frame.
class backup_reader {
public:
  using frame_handler
    = std::function<result<void>(backup_frame, std::string_view)>;

  /// `take` gets each frame once its checksum, place and name are checked.
  explicit backup_reader(frame_handler take) : take_(std::move(take)) {}

  /// @errors those of `take`; `ec::corrupt_record`, `ec::format_too_new`, whose
  ///   details go on from the name of the file: "is damaged at byte 16"
  result<void> feed(std::string_view bytes);

  /// Checks that the backup is complete. @errors `ec::corrupt_record`
  result<void> finish() const;

private:
  result<size_t> read_first_line(std::string_view bytes);
  result<size_t> read_frame(std::string_view bytes);
  bool may_follow(backup_frame kind, std::string_view payload) const;
  failure damaged(std::string_view what) const;

  frame_handler take_;
  std::string unread_;
  uint64_t at_ = 0; ///< The place of `unread_` in the file.
  uint32_t crc_ = 0;
  backup_frame last_{}; ///< Zero before the first frame.
};

} // namespace eventd::runtime
