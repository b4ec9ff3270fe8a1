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

/// Which file of a folder is which log, and how far each was read. Pure.
namespace eventd::actors {

/// A log that has left the folder stays open until it has been quiet for so
/// long, if nobody can tell whether a program still writes to it. Unit: ms.
inline constexpr int64_t departed_quiet_ms = 60'000;

/// How long it may take to tell whether a new file is a copy. Past it, eventd
/// decides by what it knows. Unit: ms.
inline constexpr int64_t copy_wait_ms_max = 300'000;

/// The size of a file, and when it was written last.
using file_version = std::pair<uint64_t, int64_t>;

/// One text, and the file that holds it. A file that is emptied holds a new
/// text from then on.
struct log_file : log_record {
  uint64_t key = 0;        ///< Names its mark. It stays when the file moves.
  bool is_wanted = false;  ///< Its lines are events.
  bool is_older = false;   ///< Than the log that has its first name now.
  bool is_checked = false; ///< It was compared with `at` since the start.
  bool is_copied = false;  ///< Another file goes on where it was left.
  bool is_released = false;
  bool has_half = false; ///< It ends with something that is no line yet.
  bool is_done = false;  ///< Waiting longer makes no line of that.

  file_version version;               ///< The newest that is known.
  std::optional<file_version> looked; ///< The last that was read to its end.
  int64_t found_ms = 0;
  int64_t grown_ms = 0; ///< When `version` was seen to change.
  int64_t retry_ms = 0; ///< Not to be read before.
  /// Numbers of the listings in which it appeared, and in which it had left.
  uint64_t found_in = 0;
  uint64_t left_in = 0;
  std::string shown; ///< The name of its short mark; empty: it has none.

  bool is_listed() const {
    return !is_lost && file.place == file_place::listed;
  }
};

/// All files of the folder, and the logs that have left it. A file is the same
/// as before if it has the same inode and was made at the same time. A name
/// only tells which logs a new file has to be compared with.
class log_files {
public:
  log_files(std::shared_ptr<const file_spec> spec, const source_marks& marks);

  /// Takes over what is in the folder now.
  void update(const folder_listing& listing, int64_t now_ms);

  /// True if nothing may be read before the next `update`.
  bool needs_listing() const { return needs_listing_; }

  /// True if the last listing had only the files that are open.
  bool is_partial() const { return is_partial_; }

  /// Of those that have something to read, the one that was written to first,
  /// so that lines stay in their order when a log gets a new file. Null: none.
  log_file* next(int64_t now_ms);
  /// When to call `next` again even if no file has changed.
  int64_t next_ms(int64_t now_ms) const;

  bool is_settled(const log_file& x, int64_t now_ms) const {
    return now_ms - x.grown_ms >= spec_->settle_ms;
  }

  /// The logs of which a new file may be a copy: those whose name it has with
  /// the changes of a rotation, and those that it has replaced.
  std::vector<log_file*> originals_of(const log_file& x);

  /// The file holds another text than before, which is read from its start.
  void start_over(log_file& x, int64_t now_ms);

  /// Forgets the lost logs, once no new file can be a copy of one. Returns a
  /// sentence for each of which lines may be missing. Pointers to them end.
  std::vector<std::string> forget_lost(int64_t now_ms);

  /// What OUTSIDE has to know to close files.
  std::vector<finished_file> finished(int64_t now_ms);

  /// Its record has changed.
  void note(log_file& x);
  size_t changed_marks() const { return marks_.size(); }
  /// The marks that have changed since the last call.
  source_marks take_marks() { return std::exchange(marks_, {}); }

private:
  log_file& add(log_file x);
  void add(const folder_entry& file, int64_t now_ms);
  void place(log_file& x, const folder_entry& file, int64_t now_ms);
  void lose(log_file& x);
  void hide(log_file& x);
  void index();
  bool is_missed_rotation(const folder_entry& file) const;
  bool is_missed_archive(const folder_entry& file) const;
  bool is_due(const log_file& x, int64_t now_ms) const;
  int64_t release_ms(const log_file& x) const;

  /// A log as it was in the last listing.
  struct named_log {
    uint64_t key = 0;
    int64_t changed_ms = 0;
  };

  std::shared_ptr<const file_spec> spec_;
  std::map<uint64_t, log_file> files_;            ///< By key.
  std::multimap<std::string, named_log> by_name_; ///< Only the wanted ones.
  std::map<std::string, uint64_t> shown_;         ///< Whose each short mark is.
  source_marks marks_;
  std::vector<std::string> losses_; ///< For `forget_lost` to return.
  uint64_t next_key_ = 1;
  uint64_t listings_ = 0;
  bool needs_listing_ = true;
  bool is_partial_ = false;
  bool has_lost_ = false;
};

} // namespace eventd::actors
