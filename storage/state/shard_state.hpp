// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "storage/codec/entry.hpp"
#include "storage/log/write_job.hpp"
#include "storage/model/erased_set.hpp"
#include "storage/model/error.hpp"
#include "storage/model/units.hpp"
#include "storage/rocks/database.hpp"
#include "storage/state/command.hpp"
#include "storage/state/follow.hpp"

namespace eventd::storage {

/// What a shard knows of one of its channels.
struct channel_row {
  channel_id id;
  incarnation epoch;
  std::string namespace_name;
  std::string name;
  bool in_memory = false;
  log_offset start;               ///< First readable offset.
  log_offset end;                 ///< Offset the next event gets.
  uint64_t bytes_below = 0;       ///< Payload bytes below `start`.
  uint64_t bytes_end = 0;         ///< Payload bytes ever stored.
  log_time logged_at;             ///< Of the last entry.
  log_time stored_at;             ///< Of the last entry.
  schedule_totals scheduled = {}; ///< It has a row of its own.
  erased_set erased = {};         ///< Each of its pages has a row.
};

/// Returns the rows that store these pages of the channel's erased offsets.
std::vector<row_change> erased_rows(shard_id shard, const channel_row& channel,
                                    const std::vector<uint64_t>& pages);

/// Reads a channel's own row. That has no ends, so `end` and `bytes_end` stand
/// at the start.
/// @errors `ec::corrupt_record`
result<channel_row> decode_channel(std::string_view row);

/// Returns the body of such a row.
std::string channel_body(const channel_row& x);

struct resource_row {
  std::shared_ptr<const std::string> document; ///< Shared with all readers.
  raft_index index; ///< Of the entry that wrote it: its resourceVersion.
};

/// The state that a shard's log builds, in memory, with the rows that keep it.
/// Applying the same log gives the same state on every node: no clock, no
/// chance. Threads: its owner's. Blocking: only `load`.
class shard_state {
public:
  /// Reads the state as of the applied index. Where rows of `idx` are damaged
  /// that say where channels end, `mended` gets what to write in their place
  /// before anything else is applied. Else the next `load` reads the log again.
  /// @errors `ec::corrupt_record`, `ec::corrupt_store`
  static result<shard_state> load(const database& from, shard_id shard,
                                  std::vector<row_change>* mended = nullptr);

  /// The channels of a shard as their own rows tell: without ends, for which
  /// `load` reads `idx`.
  /// @errors `ec::corrupt_record`, `ec::corrupt_store`
  static result<std::vector<channel_row>> channel_rows(const database& from,
                                                       shard_id shard);

  /// One of them; none: there is no such channel in this shard.
  /// @errors `ec::corrupt_record`, `ec::corrupt_store`
  static result<std::optional<channel_row>>
  channel_row_of(const database& from, shard_id shard, channel_id id);

  /// The idx row of the channel's last entry up to `applied`, which says where
  /// the channel ends. None: it has no readable events.
  /// @errors `ec::corrupt_record`, `ec::corrupt_store`
  static result<std::optional<idx_place>> find_last(const database& from,
                                                    cursor& idx,
                                                    const channel_row& row,
                                                    raft_index applied);

  /// Applies the entry at `index` and appends the rows to write with it.
  /// @pre `index == applied() + 1`
  /// @errors `ec::corrupt_record`: the entry contradicts the state; nothing
  ///   may be acknowledged after that.
  result<void> apply(raft_index index, entry_type type,
                     std::string_view payload, std::vector<row_change>& rows);

  /// Applies a trim, or a part of one, that is committed further on in the log.
  void trim_ahead(const trim_channel& x, std::vector<row_change>& rows);

  raft_index applied() const { return applied_; }
  uint64_t channel_ids_end() const { return channel_ids_end_; }
  /// Of the events that wait, in all channels.
  uint64_t scheduled_bytes() const { return scheduled_bytes_; }

  /// None: no such channel, or deleted.
  const channel_row* channel(channel_id id) const;
  const std::unordered_map<channel_id, channel_row>& channels() const {
    return channels_;
  }
  /// Empty: none.
  std::string cursor_of(std::string_view subscription_uid) const;
  const std::map<std::string, resource_row>& resources() const {
    return resources_;
  }

  /// Row that records `applied()`.
  row_change applied_row() const;

private:
  result<void> load_channels(const database& from,
                             std::vector<row_change>& mended);
  result<void> load_rows(const database& from);
  result<void> load_totals(const database& from);
  result<void> load_erased(const database& from);
  static result<std::optional<idx_place>> idx_before(const database& from,
                                                     cursor& idx,
                                                     const channel_row& row,
                                                     log_offset offset);
  result<void> apply_events(raft_index index, std::string_view payload,
                            std::vector<row_change>& rows);
  struct command_applier;
  row_change row_of(const channel_row& x) const;

  shard_id shard_;
  raft_index applied_;
  uint64_t channel_ids_end_ = 1;
  uint64_t scheduled_bytes_ = 0;
  std::unordered_map<channel_id, channel_row> channels_;
  std::unordered_map<std::string, put_cursors::row> cursors_;
  std::map<std::string, resource_row> resources_;
};

} // namespace eventd::storage
