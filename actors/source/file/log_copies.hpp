// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "actors/source/file/log_files.hpp"

/// Which logs a new file has to be compared with, and up to where. Pure.
namespace eventd::actors {

/// A copy of a log that is still in use may not be complete. It counts once it
/// has not changed for so long, or after `copy_wait_ms_max`. Unit: ms.
inline constexpr int64_t copy_quiet_ms = 2'000;

/// The ends of so many lines are remembered. A copy that lacks more of the
/// lines that were read is not recognised, and is sent as a new log.
inline constexpr size_t line_ends_max = 32'768;

/// One comparison of a new file with a log.
struct copy_trial {
  log_file* original = nullptr;
  /// The file is a copy if it begins with all that this counts.
  log_position at;
  /// The file is shorter than what was read of the log. `at` is then the end
  /// of its last line, and has only `whole` to compare.
  bool is_short = false;
  /// It is too early to tell. The file waits if it begins as the log does.
  bool is_early = false;
  bool is_head_compared = false; ///< That is cheap, so it comes first.
  bool needs_quiet = false; ///< It does not count if the file grows meanwhile.
};

/// False if the file cannot be a copy of the log, as its first bytes show.
/// @param head `content_sum` of as many bytes as the log's `head` has
bool may_begin_as(const log_file& file, uint32_t head, const copy_trial& trial,
                  int64_t now_ms);

class log_copies {
public:
  /// A line of this log was read, which ends at `offset`.
  /// @param whole as in `log_position`
  void remember(uint64_t key, uint64_t offset, uint32_t whole);

  /// The comparisons for a new file. The last one comes first, and the first
  /// one that fits counts.
  std::vector<copy_trial> trials(const log_file& file,
                                 const std::vector<log_file*>& originals,
                                 int64_t now_ms) const;

private:
  struct line_end {
    uint64_t key = 0;
    uint64_t offset = 0;
    uint32_t whole = 0;
  };

  /// logrotate copies a log and then empties it. Lines that are read between
  /// the two are not in the copy. These tell that it has nothing new.
  std::deque<line_end> ends_;
};

} // namespace eventd::actors
