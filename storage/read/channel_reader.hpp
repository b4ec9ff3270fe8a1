// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "storage/log/log_clock.hpp"
#include "storage/model/erased_sizes.hpp"
#include "storage/model/error.hpp"
#include "storage/model/event.hpp"
#include "storage/model/units.hpp"
#include "storage/rocks/database.hpp"
#include "storage/state/follow.hpp"

namespace eventd::storage {

class entry_cache;

/// What retention lets a channel keep, zero meaning no limit.
struct retention_limits {
  uint64_t age_ms = 0;
  uint64_t bytes = 0;
  uint64_t events = 0; ///< At least so many stay, unless another limit applies.
  std::optional<log_offset> keep_from = {}; ///< No limit removes these events.
  /// Returns the bytes from an offset on that do not count. May be null.
  std::function<uint64_t(log_offset)> erased_bytes_from = nullptr;
};

/// Where a trim to a new start would leave a channel.
struct trim_point {
  log_offset start;         ///< First offset of an entry, or the end.
  uint64_t bytes_below = 0; ///< Payload bytes of all entries below it.
  channel_time time = {};   ///< Of the entry at `start`, if there is one.
};

/// Reads one channel from the disk, through `idx`. Its rows there are dense
/// from the start that the channel's own row names: one that is missing was
/// trimmed since, or is damage. Threads: any, one at a time per object.
/// Blocking: all calls.
class channel_reader {
public:
  /// `label` ("namespace/name") stands in error texts. A `cache` must outlive
  /// the reader.
  channel_reader(const database& from, shard_id shard, channel_id channel,
                 std::string label, entry_cache* cache = nullptr);

  /// Appends batches from offset `from` on, below `end`; at most this many
  /// events and bytes, one event at least. With entries of 100 events, reading
  /// from 150 with `events_max` 60 gives 150-199 and 200-209.
  /// A damaged block of `idx` is passed by as far as newer rows shadow it.
  /// @param applied for a follower: how far its disk was before this object was
  ///   made. The read ends before later entries, and may then append nothing
  /// @errors `ec::offset_trimmed` with the earliest offset,
  ///   `ec::corrupt_record` with the damaged offset, and what is damaged
  result<void> read(log_offset from, log_offset end, uint32_t events_max,
                    uint64_t bytes_max, std::vector<event_batch>& out,
                    std::optional<raft_index> applied = {});

  /// Keeps small entries out of the caches from now on. For events that lie
  /// far apart, caching costs more than reading them again.
  void expect_scattered_reads() { is_scattered_ = true; }

  /// Keeps entries of up to this size out of the caches, if a read takes them
  /// whole. A replay needs each only once, and would evict what others need.
  void expect_one_pass(uint64_t entry_bytes_max) {
    uncached_bytes_max_ = entry_bytes_max;
  }

  /// First offset from `first` on stored at or after a wall time; `end` if none
  /// below it is.
  /// @pre between them wall times never go back: see `clock_steps`
  result<log_offset> locate(log_time when, log_offset first, log_offset end);

  /// Where retention puts the start, seen from `now`.
  result<trim_point> retain(const retention_limits& limits, channel_time now);

  /// Measures the first events of a set, from an offset on. It stops after a
  /// bounded amount of work, and before events whose rows are not written yet.
  /// @errors `ec::corrupt_record` (of `idx`), `ec::io_error`
  result<measured_erasures> measure(const erased_set& erased, log_offset from);

  /// Returns the row of the entry that holds this offset, if it is readable.
  result<std::optional<idx_place>> place_of(log_offset offset);

  /// Looks up where the channel begins now.
  result<log_offset> start();

  /// Returns the last row, unless the channel is empty.
  result<std::optional<idx_place>> last_place();

private:
  /// @param count how many of the entry's events the read takes
  bool is_worth_caching(const idx_place& place, uint64_t count) const;
  erased_piece measure_entry(const idx_place& place,
                             const std::vector<offset_range>& ranges);
  /// Returns some events of an entry, and checks their records.
  result<event_batch> load_part(const idx_place& place, log_offset from,
                                log_offset end, bool may_walk);
  /// Tries the cache, then `walk_to_entry` if `may_walk`, then `read_entry`.
  result<event_batch> load_entry(const idx_place& place, bool may_walk,
                                 bool fills_caches);
  result<event_batch> read_entry(const idx_place& place, bool fills_cache);
  /// The same by `log_`. None: `read_entry` must do it, and say what is wrong.
  std::optional<event_batch> walk_to_entry(const idx_place& place);
  result<event_batch> open_entry(const idx_place& place, std::string record);
  /// An error that names the record of the place, or the row at an offset.
  failure damaged(const idx_place& place, const failure& why) const;
  failure damaged_row(log_offset at, const failure& why) const;
  /// Why there is nothing at an offset below the end that was asked for.
  failure missing(log_offset at, log_offset end, failure why);
  /// Looks up where the channel begins now.
  result<void> look_up_start();
  /// The row that holds `offset`, or the first after it. False: there is none.
  result<bool> find(log_offset offset, idx_place& place);
  result<bool> current(idx_place& place);
  result<bool> walk_to(log_offset offset, idx_place& place);
  result<bool> probe(log_offset offset, idx_place& place);

  const database& from_;
  shard_id shard_;
  channel_id channel_;
  std::string label_;
  entry_cache* cache_;
  bool is_scattered_ = false;
  uint64_t uncached_bytes_max_ = 0;
  cursor idx_;
  std::optional<cursor> log_;
  /// Its rows below are as good as removed; beyond all offsets where there is
  /// no such channel. None: not looked up yet.
  std::optional<log_offset> start_;
};

} // namespace eventd::storage
