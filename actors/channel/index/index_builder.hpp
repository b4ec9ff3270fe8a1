// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>
#include <unordered_map>

#include "actors/channel/event_hasher.hpp"
#include "storage/read/channel_reader.hpp"

namespace eventd::actors {

/// Keeps a node's lookup index in step with its logs. New events come from the
/// feed, and wait in a buffer until they are worth a file. All others are read
/// from the log. Threads: one. Blocking: all calls.
class index_builder {
public:
  static constexpr int64_t tick_ms = 250;

  enum class disk_space : uint8_t {
    plenty,
    tight, ///< The index keeps no unrecorded fingerprints.
    full,  ///< It writes nothing either.
  };

  /// Both must outlive it. All shards must have been recovered.
  index_builder(storage::database& database, storage::node_index& index)
    : database_(database), index_(index), hasher_(&index) {}

  void take_feed();

  /// Writes the buffers that are due, and removes what retention has left over.
  /// Call it every `tick_ms`.
  /// @param has_older_nodes the cluster has no fingerprint logs, so even a few
  ///   events are worth a file
  void tick(disk_space space, bool has_older_nodes);

  /// Writes the buffers that must not be lost.
  void stop();

  /// Indexes some of the events that the feed has missed, the newest first. If
  /// a channel lacks none, it writes one of its subject tables.
  /// @returns whether to call it again before the next tick
  bool fill_gap();

  /// Rewrites all files that have hashes of removed or erased events. Keeps
  /// only the fingerprints that no `removal_record` covers yet.
  /// @errors `ec::io_error`
  result<void> erase();

  /// Returns how many events it has yet to read from the log.
  uint64_t backlog_events() const { return backlog_events_; }

  /// Returns the newest failure since the last call. The work is tried again.
  std::optional<failure> take_failure() { return std::exchange(failure_, {}); }

private:
  struct buffer {
    storage::index_run run;
    shard_id shard;
    uint64_t used_at = 0; ///< Unit: ticks.
  };

  struct known_channel {
    shard_id shard;
    log_offset start;
  };

  void add(shard_id shard, channel_id channel, event_batch events);
  void close(channel_id channel, bool is_kept);
  storage::index_run take_buffer(channel_id channel);
  storage::erased_set erased_of(channel_id channel) const;
  void forget_erased(channel_id channel, storage::index_run& run);
  bool has_erased_hashes(channel_id channel, storage::offset_range run);
  void drop_unchecked_tables(channel_id channel);
  void limit_buffers();
  void close_idle_buffers();
  bool store(channel_id channel, storage::index_run run);
  void merge_up_to(channel_id channel, log_offset end);
  void refresh_channels();
  void prune(channel_id channel);
  void survey(std::optional<shard_id> shard);
  void set_backlog(channel_id channel, std::optional<uint64_t> events);
  result<std::vector<storage::offset_range>>
  find_gaps(channel_id channel, storage::channel_reader& log) const;
  result<bool> fill(channel_id channel, storage::channel_reader& log,
                    storage::offset_range gap);
  bool sort_subjects(channel_id channel, storage::channel_reader& log);
  void fail(failure why);
  log_offset start_of(channel_id channel) const;
  /// Returns the first offset for which the index must keep anything.
  log_offset floor_of(channel_id channel) const;
  bool forget_removed(channel_id channel, storage::index_run& run) const;
  result<void> write(channel_id channel, const storage::index_run& run);

  storage::database& database_;
  storage::node_index& index_;
  event_hasher hasher_;
  uint64_t ticks_ = 0;
  uint64_t history_ = 0; ///< The files' `history()` at the last `take_feed`.
  disk_space space_ = disk_space::plenty;
  bool has_older_nodes_ = false;
  std::unordered_map<channel_id, known_channel> channels_;
  std::optional<uint64_t> rules_version_; ///< The version of `channels_`.
  std::unordered_map<channel_id, buffer> buffers_;
  size_t buffer_bytes_ = 0;
  std::set<channel_id> due_; ///< Their buffers are worth a file.
  /// The channels that may have gaps, with the last count of missing events.
  std::map<channel_id, uint64_t> backlog_;
  uint64_t backlog_events_ = 0;
  channel_id last_filled_;
  std::set<shard_id> incomplete_;
  /// Damaged parts of the log, which are left alone until the next survey.
  std::multimap<channel_id, storage::offset_range> unreadable_;
  uint64_t survey_at_ = 0; ///< When to look at all channels. Unit: ticks.
  std::optional<failure> failure_;
};

} // namespace eventd::actors
