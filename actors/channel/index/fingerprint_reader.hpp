// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include "actors/channel/event_hasher.hpp"
#include "storage/index/channel_index.hpp"
#include "storage/index/fingerprint_block.hpp"

namespace eventd::actors {

/// Finds the fingerprints of one channel's events, for its dedup window. Those
/// of stored events come from the lookup index, or else from the log. Those of
/// removed events come from the fingerprint log, or else from the index if no
/// `removal_record` covers them. Threads: one. Blocking: all calls.
class fingerprint_reader {
public:
  /// `index` and `cache` may be null. All must outlive this.
  fingerprint_reader(const storage::database& database,
                     storage::node_index* index, storage::entry_cache* cache,
                     const channel_info& channel);

  window_plan plan_window(const window_query& query);

  /// @errors `ec::corrupt_record`, with an offset if an event is damaged;
  ///   `ec::io_error`
  result<storage::index_run> read_rows(const rows_query& query);

  /// Hashes the events themselves if the log still has them, so that an error
  /// in the index is never replicated.
  /// @errors as `read_rows`; `ec::not_ready` if the last block is not written
  result<next_block> make_block(block_query query);

private:
  struct stored_block {
    event_batch owner;
    storage::fingerprint_block block;
    log_offset at; ///< In the fingerprint log.
  };
  using maybe_block = result<std::optional<stored_block>>;

  std::optional<storage::index_run> read_index(storage::offset_range range,
                                               bool is_brief);
  result<storage::index_run> read_log(storage::offset_range range,
                                      const event_hasher& hasher);
  result<storage::index_run> read_removed(storage::offset_range range);
  storage::index_run read_unrecorded(storage::offset_range range);

  /// Returns the first block in this part of the fingerprint log.
  maybe_block first_block(storage::offset_range among);
  /// Returns the first block that has events from this offset on.
  maybe_block find_block(log_offset from);
  result<void> find_last_block(block_query& query);
  result<void> take_over(storage::offset_range range,
                         const window_query& window, storage::index_run& run,
                         next_block& next);
  result<void> hash_events(storage::index_run& run, log_offset end);
  storage::channel_reader& blocks();
  result<storage::offset_range> block_range();

  void plan_kept(const window_query& query, window_plan& plan);
  log_offset first_in_window(const window_query& query);
  std::optional<channel_time> time_at(log_offset at);
  log_offset recorded_end() const;
  void check_runs_below(log_offset start);
  log_time time_before(log_offset at, log_time newest);
  log_time last_unrecorded_gap(storage::offset_range range, log_time newest);

  const storage::database& database_;
  storage::entry_cache* cache_;
  const channel_info& channel_;
  storage::channel_reader log_;
  storage::channel_index index_;
  event_hasher hasher_;
  std::optional<storage::channel_reader> blocks_;
  std::optional<storage::offset_range> block_range_;
  log_offset near_block_;
  bool skips_damage_ = false;
};

} // namespace eventd::actors
