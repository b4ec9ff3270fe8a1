// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage/rocks/database.hpp"
#include "storage/rocks/reclaim.hpp"

namespace eventd::storage {

/// The folder in the data directory in which a backup keeps its links.
inline constexpr const char* checkpoint_folder = "checkpoint.partial";

/// Takes all that was removed before its first step out of the database's
/// files. No step changes what can be read, so a crash does no harm, and the
/// next erasure skips the files that are done. A database has one at a time.
/// Threads: one. Blocking: all calls.
class erasure {
public:
  /// The database must outlive it.
  explicit erasure(database& db) : db_(db) {}

  /// Does the next piece of work, if it fits into so much free disk. After a
  /// failure, it goes on with the other files.
  /// @pre `!is_done()`
  void step(uint64_t free_bytes);

  bool is_done() const { return stage_ == stage::done; }

  /// Why the last step could do nothing; empty if it could. Try again later.
  const std::string& waits_for() const { return waits_for_; }

  /// The first failure.
  /// @errors `ec::no_space`, `ec::corrupt_store`, `ec::io_error`,
  ///   `ec::conflict`, `ec::shutting_down`
  const result<void>& outcome() const { return outcome_; }

  /// Removes what was set aside, and stores the time for `last_erasure_ms`.
  /// @errors as `remove_set_aside`
  static result<void> complete(database& db, int64_t began_ms);

private:
  enum class stage : uint8_t { memory, tables, schedule, unlink, done };

  result<void> run_stage();
  result<void> check_room(uint64_t bytes) const;
  result<void> renew_write_ahead_log();
  void plan_logs();
  result<void> erase_records(const reclaim_step& step);
  result<bool> has_removed_records(const reclaim_step& step) const;
  result<void> erase_rows(family where, stage next);
  bool may_have_removed_rows(family where, std::string_view first,
                             std::string_view last, bool counts_mixed) const;
  result<void> compact_rows(family where, std::string_view first,
                            std::string_view last);
  result<std::vector<std::string>> obsolete_files() const;
  result<void> await_unlinks();

  database& db_;
  stage stage_ = stage::memory;
  uint64_t free_bytes_ = 0;
  std::vector<reclaim_rules::range> given_up_; ///< By shard, at the beginning.
  uint64_t sequence_ = 0;                      ///< RocksDB's, at the beginning.
  uint32_t first_new_log_ = 0;      ///< Older write-ahead logs must go.
  int repeated_steps_ = 0;          ///< After a damaged block was repaired.
  std::vector<reclaim_step> steps_; ///< The last one is next.
  std::vector<std::string>
    row_bounds_; ///< Of the pieces of a family that are left.
  std::optional<std::vector<std::string>> leftovers_;
  std::string waits_for_;
  result<void> outcome_;
};

/// Returns when the last complete erasure of a data directory began, or 0 if
/// that cannot be told. A directory without this time gets `now_ms`. Blocking.
int64_t last_erasure_ms(const std::string& path, int64_t now_ms);

} // namespace eventd::storage
