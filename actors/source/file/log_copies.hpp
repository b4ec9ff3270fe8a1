// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "actors/source/file/log_files.hpp"

/// Decides which logs to compare a new file with, and up to which offset. Pure.
namespace eventd::actors {

/// The copy of a log that is still in use may be incomplete. It counts as
/// complete once it has not changed for this long, or after `copy_wait_ms_max`.
inline constexpr int64_t copy_quiet_ms = 2'000;

/// How many line ends the reader remembers. If a copy lacks more lines than
/// that, the reader does not recognise it, and sends it as a new log.
inline constexpr size_t line_ends_max = 32'768;

/// One comparison of a new file with a log.
struct copy_trial {
  log_file* original = nullptr;
  /// The file is a copy if it begins with the bytes that this describes.
  log_position at;
  /// The file is shorter than the part of the log that was read. `at` is then
  /// the end of the file's last line, and only its `whole` can be compared.
  bool is_short = false;
  /// It is too early to tell. The file waits if it begins as the log does.
  bool is_early = false;
  bool is_head_compared = false; ///< This check is cheap, so it comes first.
  bool needs_quiet = false; ///< The trial is void if the file grows meanwhile.
};

/// False if the file cannot be a copy of the log, as its first bytes show.
/// @param head `content_sum` of the file, over the log's `head_bytes`
bool may_begin_as(const log_file& file, uint32_t head, const copy_trial& trial,
                  int64_t now_ms);

class log_copies {
public:
  /// Records that the reader has read a line of this log, which ends at
  /// `offset`.
  /// @param whole as in `log_position`
  void remember(uint64_t key, uint64_t offset, uint32_t whole);

  /// Returns the comparisons for a new file. The reader runs them from last to
  /// first, and stops at the first that fits.
  std::vector<copy_trial> trials(const log_file& file,
                                 const std::vector<log_file*>& originals,
                                 int64_t now_ms) const;

private:
  struct line_end {
    uint64_t key = 0;
    uint64_t offset = 0;
    uint32_t whole = 0;
  };

  /// logrotate copies a log and then empties it. Lines that the reader reads
  /// between these steps are not in the copy. The line ends show that such a
  /// shorter copy has nothing new.
  std::deque<line_end> ends_;
};

} // namespace eventd::actors
