// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/rocks/remains.hpp"
#include "storage/state/shard_state.hpp"

/// Puts the shards of a damaged database together from what is left of it. The
/// state and the log stand in for each other. Blocking: all that take
/// `remains`, and they fail as that does.
namespace eventd::storage {

/// The namespace of the channels whose names are lost.
inline constexpr std::string_view salvaged_namespace = "salvaged";

struct rescued_channel {
  /// Readable events without a gap.
  struct run {
    log_offset first;
    log_offset end;
    raft_index index; ///< None of its entries is before this one.
  };

  /// Its `end` is as far as the channel is known to have come.
  channel_row row;
  std::vector<run> runs; ///< Ascending, and not below the channel's start.
  /// The events that wait. `row.scheduled` says how many there should be.
  std::map<due_key, scheduled_event> scheduled;

  /// Names the offsets in this range that cannot be read: "offset 7, offsets 9
  /// to 12". Empty if there are none.
  std::string lost(log_offset first, log_offset end) const;

  bool has(log_offset offset) const;

  /// Returns the offset that an event has once the gaps are closed. For a lost
  /// event it is that of the next one. With the runs [2, 5) and [7, 9), the
  /// offsets 0, 3, 6, 8 and 20 become 2, 3, 5, 6 and 7.
  log_offset moved(log_offset offset) const;
};

struct rescued_shard {
  std::map<channel_id, rescued_channel> channels;
  std::map<std::string, put_cursors::row> cursors;
  std::map<std::string, resource_row> resources;
  uint64_t channel_ids_end = 1;
  raft_index last;
  raft_term term;
  bool has_other_servers = false; ///< Its Raft group had them at the end.
};

/// Reads all that is left of a shard.
/// @param home shard 0, whose objects know the names of channels; null for that
///   shard itself
result<rescued_shard> rescue_shard(remains& from, shard_id shard,
                                   const rescued_shard* home);

/// Returns the header of an intact entry of a log if that has events.
std::optional<events_header> events_header_of(std::string_view record);

/// Returns the JSON of a member of `status.eventd` in a stored object, or
/// nothing.
std::string_view own_status_of(std::string_view document,
                               std::string_view name);

/// Creates a database with these shards, in which each event has its `moved`
/// offset. `lone_shard` must take them over before a node uses it.
/// @errors also `ec::no_space`
result<std::unique_ptr<database>>
write_rescued(remains& from, const std::vector<rescued_shard>& shards,
              const std::string& path);

/// Returns what the name of a log begins with, such as "queues/", for the key
/// of its object.
std::string log_prefix_of(const std::string& key);

} // namespace eventd::storage
