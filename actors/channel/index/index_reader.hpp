// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/channel/event_hasher.hpp"
#include "storage/index/channel_index.hpp"
#include "storage/log/tail_cache.hpp"

namespace eventd::actors {

/// Reads the events of one channel that the lookup index selects, and all
/// events where the index has a gap. Threads: one. Blocking: all calls.
class index_reader {
public:
  /// `index` and `tail` may be null. All must outlive this.
  index_reader(storage::node_index* index, storage::channel_reader& log,
               channel_id channel, const storage::tail_cache* tail = nullptr)
    : index_(index), checked_(index, log, channel), hasher_(index), log_(log),
      tail_(tail), channel_(channel),
      history_(index ? index->files.history() : 0) {}

  /// Reads like `channel_reader::read`, but may leave out the events that
  /// `request.lookup` does not select.
  /// @param needs_index as in `stored_read_request`
  /// @returns the offset at which the next read begins
  result<log_offset> read(const read_request& request, log_offset end,
                          std::vector<event_batch>& out,
                          std::optional<raft_index> applied,
                          bool needs_index = false);

private:
  struct hashed_term {
    storage::column attribute;
    std::vector<uint32_t> hashes; ///< Sorted.
  };

  /// The ranges below `end` that may have matching events.
  struct selection {
    std::vector<storage::offset_range> ranges;
    log_offset end;
  };

  /// Like `read`, but stops where the index ends or the log cannot be read.
  log_offset read_selected(read_request request, log_offset end,
                           std::vector<event_batch>& out);
  void hash_terms(const event_lookup& lookup);
  std::vector<event_batch> read_events(storage::offset_range range,
                                       uint32_t events_max, uint64_t bytes_max);
  void apply_other_terms(std::vector<log_offset>& hits);
  // Each of these searches some of `part`, from its beginning, if it can.
  std::optional<selection> search_table(storage::offset_range part);
  std::optional<selection> search_run(storage::offset_range part);
  std::optional<selection> search_recent(storage::offset_range part);

  storage::node_index* index_;
  storage::channel_index checked_;
  event_hasher hasher_;
  storage::channel_reader& log_;
  const storage::tail_cache* tail_;
  channel_id channel_;
  uint64_t history_;
  std::optional<raft_index> applied_;
  std::vector<hashed_term> terms_;
  std::vector<uint32_t> subjects_; ///< Empty if the tables cannot help.
};

} // namespace eventd::actors
