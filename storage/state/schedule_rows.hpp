// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/log/write_job.hpp"
#include "storage/model/scheduled.hpp"
#include "storage/state/command.hpp"

/// The rows of the events that wait for their time. Each event has two: one in
/// the order of time, and one that finds it by its hash.
namespace eventd::storage {

/// Apply the command of the entry at `index` to the totals of its channel. The
/// first gives the events their keys.
void apply_to(schedule_totals& totals, schedule_events& x, raft_index index);
void apply_to(schedule_totals& totals, const unschedule_events& x,
              raft_index index);

/// Makes the changes of one channel's rows. Pure.
struct schedule_rows {
  shard_id shard;
  channel_id channel;
  std::vector<row_change>& rows;

  void put(const scheduled_event& x) const;
  void remove(const unschedule_events::item& x) const;
  /// Puts the row of the totals, or removes it if nothing waits.
  void put(const schedule_totals& x) const;
  void remove_all() const;
};

schedule_totals decode_totals(byte_reader in);

/// Reads a row `by_time`.
/// @errors `ec::corrupt_record`, `ec::format_too_new`
result<scheduled_event> decode_scheduled(std::string_view key,
                                         std::string_view value);

/// Returns the channel that a row of the schedule, or of its totals, is of.
channel_id channel_of_key(std::string_view key);

/// Reads the rows that are written, which may lack the last entries. Blocks.
/// @errors `ec::corrupt_record`, `ec::corrupt_store`, `ec::io_error`
result<schedule_page> read_schedule(const database& db,
                                    const schedule_query& what);

} // namespace eventd::storage
