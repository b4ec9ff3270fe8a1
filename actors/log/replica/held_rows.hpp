// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>
#include <vector>

#include "storage/log/write_job.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

/// Unwritten rows of applied entries, which the log can rebuild. Rows of
/// commands go with the next write. Rows of events wait longer, so that a
/// publish does not wait for the rows of the previous one.
class held_rows {
public:
  /// How long rows are held, and for how many bytes of events at most. The tail
  /// cache cannot drop those events meanwhile.
  static constexpr int64_t wait_ms = 50;
  static constexpr size_t event_bytes_max = size_t{512} << 10;

  /// What may happen once the rows are written.
  struct release {
    raft_index upto; ///< The last entry that these rows belong to.
    std::vector<std::function<void()>> rule_changes; ///< For compaction.
  };

  bool empty() const { return rows_.empty(); }
  bool has_commands() const { return has_commands_; }
  bool is_full() const {
    return rows_.size() >= limits::replica_held_rows_max
           || bytes_ >= event_bytes_max;
  }

  /// Counts an entry whose rows will be added.
  void count(size_t bytes, bool has_events) {
    bytes_ += bytes;
    has_commands_ = has_commands_ || !has_events;
  }
  void after_write(std::function<void()> rule_change) {
    release_.rule_changes.push_back(std::move(rule_change));
  }
  /// Drops the last row if it has this key, because a newer one follows.
  void supersede(std::string_view key) {
    if (!rows_.empty() && rows_.back().key == key)
      rows_.pop_back();
  }
  void add(std::vector<storage::row_change> rows, raft_index upto) {
    std::ranges::move(rows, std::back_inserter(rows_));
    release_.upto = upto;
  }

  /// Moves all rows into the job, in front of the job's own rows.
  release move_into(storage::write_job& job) {
    // RocksDB inserts rows several times faster in the order of their keys. A
    // command may remove a range, so its rows keep their place.
    if (!has_commands_)
      std::stable_sort(
        rows_.begin(), rows_.end(),
        [](const auto& x, const auto& y) { return x.key < y.key; });
    std::ranges::move(job.rows, std::back_inserter(rows_));
    job.rows = std::move(rows_);
    return std::exchange(*this, {}).release_;
  }

private:
  std::vector<storage::row_change> rows_;
  size_t bytes_ = 0;
  bool has_commands_ = false;
  release release_;
};

} // namespace eventd::actors
