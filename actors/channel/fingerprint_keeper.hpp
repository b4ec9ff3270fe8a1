// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>

#include "actors/channel/committed_log.hpp"

namespace eventd::actors {

/// Looks after a channel's fingerprint log and its `removal_record` (decision
/// 70). It does one thing at a time: the caller waits for `then`.
class fingerprint_keeper {
public:
  /// Gets false if the work has failed, and should be tried again later.
  using continuation = std::function<void(bool)>;

  fingerprint_keeper(const channel_host& host, committed_log& log)
    : host_(host), log_(log) {}

  void start(const channel_place& place);
  void configure() { due_ms_ = 0; }

  const storage::removal_record& record() const { return record_; }

  /// Whether the dedup window is meant to outlast retention.
  bool keeps() const { return host_.settings().fingerprints_kept_ms() > 0; }

  /// Returns the time up to which events may have been removed without a
  /// record. `next` is the time of the first event after them.
  log_time unrecorded_until(log_time next) const;

  /// Saves the fingerprints that the window still needs before `plan` removes
  /// their events. The caller must propose the trim from within `then`.
  void prepare_trim(const trim_plan& plan, continuation then);

  /// Whether `prepare_trim` has stopped early, at `record().end`.
  bool is_partial() const { return is_partial_; }

  /// Records the events that older versions have removed. Then trims the
  /// fingerprint log to fit the window, the quota and the disk.
  void tidy(continuation then);

  /// Whether it has left out damaged events since the last call.
  bool take_damage() { return std::exchange(has_met_damage_, false); }

private:
  void record_up_to(log_offset end, log_time removed_until);
  void make_block(bool skips_damage);
  void store_block(const next_block& next);
  void after_failed_read(const failure& why);
  void continue_after(const next_block& next);
  void advance_to(log_offset end);
  log_time wall_now() const {
    return log_time{static_cast<uint64_t>(host_.wiring().wall_ms())};
  }
  log_time window_start() const;
  void note_loss(log_time until, dedup_loss cause);
  void give_up(dedup_loss cause);
  void store_record();

  bool stays_over_quota(bool is_over, int64_t now_ms);
  void cut_if_due();
  void cut(uint64_t bytes_max, dedup_loss cause);
  void finish_cut(const trim_plan& plan, dedup_loss cause);

  /// Asks the shard for the fingerprint log's range. Creates the log if needed.
  void with_place(std::function<void()> then);
  auto propose(std::string payload, uint64_t overdraft_bytes = 0) const {
    return host_.ask(
      host_.shard(), atom::propose_v,
      shared_bytes{std::make_shared<const std::string>(std::move(payload)),
                   overdraft_bytes});
  }
  channel_info blocks_info() const;
  void finish(bool is_done) { std::exchange(then_, nullptr)(is_done); }

  /// The range and size of the fingerprint log.
  struct block_log {
    incarnation epoch;
    log_offset start;
    log_offset end;
    uint64_t bytes_below = 0;
    uint64_t bytes_end = 0;
    log_time stored_at;

    uint64_t bytes() const { return bytes_end - bytes_below; }
  };

  const channel_host& host_;
  committed_log& log_;
  continuation then_;
  storage::removal_record record_;
  bool is_stored_ = true; ///< `record_` is in the log, or on its way there.
  bool exists_ = false;   ///< The shard has the fingerprint log.
  std::optional<block_log> blocks_; ///< None: the shard must be asked.
  std::optional<storage::index_secret> secret_; ///< Of the last block.
  log_offset goal_;         ///< The record should reach this offset.
  log_time goal_time_;      ///< Of the event before it.
  int64_t due_ms_ = 0;      ///< When the oldest block may have expired.
  int64_t disk_due_ms_ = 0; ///< The earliest next cut for a tight disk.
  // When the log has first and last exceeded its share of the quota.
  std::optional<int64_t> over_since_ms_;
  int64_t last_over_ms_ = 0;
  uint64_t last_block_bytes_ = 0;
  int round_blocks_ = 0;
  std::optional<int64_t> failing_since_ms_; ///< Of the reads for a block.
  bool is_partial_ = false;
  bool has_met_damage_ = false;
};

} // namespace eventd::actors
