// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/source/file/file_spec.hpp"
#include "actors/source/file/line_text.hpp"
#include "actors/source/plan.hpp"

/// Which file of a folder is which log, and how far each was read.
namespace eventd::actors {

/// So many bytes before `log_file::offset` tell whether it is still the same
/// text. An inode cannot: another file gets the one of a file that was removed,
/// and a copy has one of its own.
inline constexpr size_t log_tail_bytes = 256;

/// If more files are new at a time, none is taken for a copy: each would have
/// to be compared with all logs.
inline constexpr size_t new_copies_max = 100;

/// One file of the folder.
struct log_file {
  enum class role : uint8_t {
    log,   ///< Its lines are events.
    copy,  ///< Perhaps a copy of a log that is about to be emptied.
    other, ///< Nothing to read.
  };

  role is = role::log;
  bool is_older = false; ///< Than the log that has its first name now.
  text_mark mark = text_mark::none;
  uint32_t tail = 0;   ///< CRC-32C of the bytes before `offset`.
  uint64_t offset = 0; ///< Where the next line begins.
  uint64_t inode = 0;
  int64_t born_ms = 0;
  std::string stamp; ///< Begins the ids of its lines.
  std::string past;  ///< The stamp of the text that it held before.

  // Not stored:
  uint64_t size = 0;
  int64_t changed_ms = 0; ///< As its file system has it.
  int64_t grown_ms = 0;   ///< When its size was seen to change.
  uint64_t looked = 0;  ///< Its size when only a line without an end was left.
  uint64_t done = 0;    ///< Its size when that was taken for a line as well.
  int64_t retry_ms = 0; ///< Not to be read before.

  /// How many bytes before `offset` make `tail`.
  size_t tail_bytes() const {
    return offset < log_tail_bytes ? static_cast<size_t>(offset)
                                   : log_tail_bytes;
  }
};

/// All files of the folder. A log keeps its place when it is renamed, copied
/// and emptied, or replaced by a longer copy of itself.
class log_files {
public:
  using table = std::map<std::string, log_file, std::less<>>;
  using row = table::value_type;

  log_files(std::shared_ptr<const file_spec> spec, const source_marks& marks);

  /// Takes over what is in the folder now. Pointers to rows end here.
  void update(const std::vector<folder_entry>& files, int64_t now_ms);

  /// Of those that have something to read, the one that was written to first,
  /// so that lines stay in their order when a log gets a new file. Null: none.
  row* next(int64_t now_ms);
  /// When to call `next` again even if no file has changed.
  int64_t next_ms(int64_t now_ms) const;

  bool is_settled(const log_file& x, int64_t now_ms) const {
    return now_ms - x.grown_ms >= spec_->settle_ms;
  }

  /// The file holds another text than before: it is read from its begin.
  /// @param may_be_copy unless that is a copy of a log
  void start_over(row& x, bool may_be_copy = true);
  /// Its place has changed.
  void note(const row& x);
  /// What has changed since the last call.
  source_marks take_marks() { return std::exchange(marks_, {}); }

private:
  void place(table::node_type x, const folder_entry& file, int64_t now_ms);
  const log_file* original_of(std::string_view name) const;
  bool is_due(const log_file& x, int64_t now_ms) const;
  void forget(const std::string& name, const log_file& x);

  std::shared_ptr<const file_spec> spec_;
  table files_;
  source_marks marks_;
};

} // namespace eventd::actors
