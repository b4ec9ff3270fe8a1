// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/source/file/file_spec.hpp"
#include "actors/source/file/log_position.hpp"
#include "actors/source/plan.hpp"

/// Tracks which file of a folder is which log, and how far each was read. Pure.
namespace eventd::actors {

/// HOST cannot always tell whether a program still writes to a log that has
/// left the folder. Such a log stays open until it has been quiet this long.
inline constexpr int64_t departed_quiet_ms = 60'000;

/// How long the reader waits to see whether a new file is a copy. After that,
/// it decides with what it knows.
inline constexpr int64_t copy_wait_ms_max = 300'000;

/// The size of a file, and when it was last written.
using file_version = std::pair<uint64_t, int64_t>;

/// One log, and the file that holds it. If the file is emptied, it holds a new
/// log from then on.
struct log_file : stored_log {
  uint64_t key = 0;       ///< Names its mark. It stays when the file moves.
  bool is_wanted = false; ///< The reader sends its lines.
  /// It is older than the log that now has its first name.
  bool is_older = false;
  bool is_checked = false; ///< It was compared with `at` since the start.
  bool is_copied = false;  ///< Another file continues this log.
  bool is_released = false;
  bool has_half = false; ///< It ends with an incomplete line.
  bool is_done = false;  ///< Waiting longer would not yield another line.

  file_version version;               ///< The newest that is known.
  std::optional<file_version> looked; ///< The last version read to its end.
  int64_t found_ms = 0;
  int64_t grown_ms = 0; ///< When the reader saw `version` change.
  int64_t retry_ms = 0; ///< The reader does not read it before this time.
  /// The numbers of the listings in which it appeared, and disappeared.
  uint64_t found_in = 0;
  uint64_t left_in = 0;
  std::string shown; ///< The name of its short mark, if it has one.

  bool is_listed() const {
    return !is_lost && file.place == file_place::listed;
  }
};

/// All files of the folder, and the logs that have left it. A file is the same
/// as before if it has the same inode and creation time. Its name only decides
/// which logs a new file is compared with.
class log_files {
public:
  log_files(std::shared_ptr<const file_spec> spec, const source_marks& marks);

  /// Applies a new listing of the folder.
  void update(const folder_listing& listing, int64_t now_ms);

  /// True if nothing may be read before the next `update`.
  bool needs_listing() const { return needs_listing_; }

  /// True if the last listing had only the files that are open.
  bool is_partial() const { return is_partial_; }

  /// Returns the log to read next, or null. It picks the one with the oldest
  /// change, so that lines stay in order when a log gets a new file.
  log_file* next(int64_t now_ms);
  /// Returns when to call `next` again even if no file has changed.
  int64_t next_ms(int64_t now_ms) const;

  bool is_settled(const log_file& log, int64_t now_ms) const {
    return now_ms - log.grown_ms >= spec_->settle_ms;
  }

  /// Returns the logs that a new file may be a copy of: those that rotation
  /// could have renamed to its name, and those that it has replaced.
  std::vector<log_file*> originals_of(const log_file& candidate);

  /// Starts a new log in the same file, because its content was replaced.
  void start_over(log_file& log, int64_t now_ms);

  /// Forgets the lost logs, once no new file can be a copy of one. Pointers to
  /// them become invalid. Returns a warning for each log that may have lost
  /// lines.
  std::vector<std::string> forget_lost(int64_t now_ms);

  /// Returns the files that were read to their end, so that HOST can close
  /// them.
  std::vector<finished_file> finished(int64_t now_ms);

  /// Updates the marks of a log whose record has changed.
  void note(log_file& log);
  size_t changed_marks() const { return marks_.size(); }
  /// Returns the marks that have changed since the last call.
  source_marks take_marks() { return std::exchange(marks_, {}); }

private:
  log_file& add(log_file log);
  void add(const folder_entry& file, int64_t now_ms);
  void place(log_file& log, const folder_entry& file, int64_t now_ms);
  void lose(log_file& log);
  void hide(log_file& log);
  void index();
  bool is_missed_rotation(const folder_entry& file) const;
  bool is_missed_archive(const folder_entry& file) const;
  bool is_due(const log_file& log, int64_t now_ms) const;
  int64_t release_ms(const log_file& log) const;

  /// A log as it was in the last listing.
  struct named_log {
    uint64_t key = 0;
    int64_t changed_ms = 0;
  };

  std::shared_ptr<const file_spec> spec_;
  std::map<uint64_t, log_file> files_;            ///< By key.
  std::multimap<std::string, named_log> by_name_; ///< Only the wanted ones.
  std::map<std::string, uint64_t> shown_; ///< The log of each short mark.
  source_marks marks_;
  std::vector<std::string> losses_; ///< For `forget_lost` to return.
  uint64_t next_key_ = 1;
  uint64_t listings_ = 0;
  bool needs_listing_ = true;
  bool is_partial_ = false;
  bool has_lost_ = false;
};

} // namespace eventd::actors
