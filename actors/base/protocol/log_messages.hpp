// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "storage/log/clock_steps.hpp"
#include "storage/model/erased_sizes.hpp"
#include "storage/model/error.hpp"
#include "storage/model/scheduled.hpp"
#include "storage/model/units.hpp"
#include "storage/state/removal_record.hpp"

/// The messages to and from a shard's log.
namespace eventd::actors {

/// Entries of a shard's log as they are on the disk, and their idx rows. What
/// is not there any more was given back to the disk.
struct log_chunk {
  raft_index next; ///< The first one that was not looked at.
  std::vector<raft_index> indexes;
  std::vector<std::string> records;
  std::vector<std::string> idx_keys;
  std::vector<std::string> idx_values;
};

/// What is damaged on this node, and wanted of another.
using eventd::damaged_place;

/// A piece of a shard's applied state.
struct state_chunk {
  uint64_t token = 0; ///< Names the state that the piece is of.
  raft_index applied;
  uint64_t total = 0; ///< Bytes of all pieces.
  std::string bytes;
};

/// Bytes that many actors share and nobody changes.
struct shared_bytes {
  std::shared_ptr<const std::string> data;
  /// In a proposal: how much of the disk's reserve its events may use.
  uint64_t overdraft_bytes = 0;
};

/// A proposal that is durable and applied.
struct proposed {
  raft_index index;
  log_time stored_at; ///< Wall time written in the entry.
  /// Commits wait for the network, and the shard has room for more entries.
  bool wants_more = false; ///< Not sent to the other nodes.
};

/// Where a channel stands in its shard's applied state.
struct channel_place {
  bool known = false; ///< False: no such channel, or deleted.
  incarnation epoch;
  log_offset start;         ///< First readable offset.
  log_offset end;           ///< Offset the next event gets.
  uint64_t bytes_below = 0; ///< Payload bytes below `start`.
  uint64_t bytes_end = 0;   ///< Payload bytes ever stored.
  log_time stored_at;       ///< Wall time of the last entry.
  raft_term term;           ///< Of the leader that says so.
  storage::clock_steps clock_steps;
  schedule_totals scheduled;
  uint64_t shard_scheduled_bytes = 0; ///< Of all channels of the shard.
  storage::removal_record removal;
  bool has_fingerprint_log = false;
  storage::erased_set erased;
  storage::erased_sizes erased_sizes;
  std::string erased_keys;          ///< The rows of `actors::erased_keys`.
  bool has_unpaged_keys = false;    ///< They are in one row, as in 0.14.
  std::string seal;                 ///< The row of `actors::seal_gate`.
  std::string holds;                ///< The row of `actors::log_holds`.
  std::vector<std::string> spilled; ///< The rows of `actors::spill_store`.
};

/// A channel's erased events, as far as retention needs them.
struct erased_space {
  storage::erased_set offsets = {};
  /// May be null.
  std::shared_ptr<const storage::erased_sizes> sizes = nullptr;

  uint64_t bytes_from(log_offset first) const {
    return sizes ? sizes->bytes_from(first, offsets) : 0;
  }
};

/// Asks how many bytes the first of these events have in the log.
struct erased_query {
  storage::erased_set offsets;
  log_offset from = {};
};

/// Where retention puts a channel's start.
struct trim_plan {
  log_offset start;            ///< First offset of an entry, or the end.
  uint64_t bytes_below = 0;    ///< Payload bytes of all entries below it.
  log_time stored_at = {};     ///< Of the entry at `start`, if there is one.
  log_time removed_until = {}; ///< The time of the entry before, if known.
  uint64_t age_ms = 0;         ///< Of the entry at `start`, if there is one.
};

/// A subscription's cursor on its way to the log. Only the newest counts.
struct cursor_commit {
  std::string subscription_uid;
  channel_id channel;
  std::string cursor;  ///< Opaque to all but SUBSCRIPTION; empty removes it.
  bool urgent = false; ///< Do not wait for the interval.
};

} // namespace eventd::actors
