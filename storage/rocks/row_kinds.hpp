// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/rocks/database.hpp"

/// Describes each kind of stored row. Snapshots, repair, scrub, salvage and
/// reclaim work from this table: see docs/internals/storage-format.md.
namespace eventd::storage {

/// A row is stored, copied and removed with the other rows of its owner.
enum class row_owner : uint8_t {
  log,      ///< A shard's log.
  channel,  ///< The events of a channel, until retention removes them.
  shard,    ///< A shard's applied state, which is the same on all nodes.
  schedule, ///< A channel's waiting events. Its row `schedule` sums them up.
  replica,  ///< This node's own part in a shard's Raft group.
  node,     ///< The data directory.
  peer,     ///< Another node of the cluster.
};

/// Whether a node can make a lost row again from its own data.
enum class row_rebuild : uint8_t {
  never,
  partly,    ///< Until its log entry is reclaimed. Only a salvage tries it.
  from_log,  ///< Its log entry stays for as long as the row does.
  from_rows, ///< From its owner's other rows, so snapshots and salvage skip it.
};

/// Only `row_owner::log` has a family for each `shard`.
constexpr family family_of(row_owner owner, shard_id shard = {}) {
  switch (owner) {
  case row_owner::log:
    return log_family(shard);
  case row_owner::channel:
    return idx_family;
  case row_owner::schedule:
    return schedule_family;
  case row_owner::shard:
  case row_owner::replica:
  case row_owner::node:
  case row_owner::peer:
    break;
  }
  return state_family;
}

/// The keys have no prefix, because the kind is alone in its family.
inline constexpr state_row no_letter{};
/// The rest of the key has any length but 0.
inline constexpr size_t any_name = SIZE_MAX;

struct row_kind {
  state_row letter; ///< The prefix of a key is this letter and the shard.
  const char* name; ///< Follows "the rows of" in a message.
  row_owner owner;
  row_rebuild rebuild;
  result<void> (*checksum)(std::string_view value);
  size_t rest_bytes; ///< The length of a key after its prefix.

  /// Whether a snapshot replaces these rows.
  constexpr bool is_applied_state() const {
    return owner == row_owner::shard || owner == row_owner::schedule;
  }

  constexpr bool is_in_snapshot() const {
    return is_applied_state() && rebuild != row_rebuild::from_rows;
  }

  /// Whether another node's copy can replace one damaged row. That is safe only
  /// if no later entry changes the row. Waiting events are repaired as a whole.
  constexpr bool is_repairable() const {
    return owner == row_owner::log || rebuild == row_rebuild::from_log;
  }

  /// Checks the length of the key, and the checksum of the value.
  /// @errors `ec::corrupt_record`, `ec::format_too_new`
  result<void> check(std::string_view key, std::string_view value) const;
};

template <auto decode>
result<void> check_with(std::string_view value) {
  auto decoded = decode(value);
  return decoded ? result<void>{} : decoded.error();
}

/// Snapshots and salvage read the kinds in this order, so a kind follows those
/// that it refers to.
inline constexpr auto row_kinds = std::to_array<row_kind>({
  // clang-format off
  {no_letter, "log entries", row_owner::log,
   row_rebuild::never, check_with<decode_record>, log_key_bytes},
  {no_letter, "the index", row_owner::channel,
   row_rebuild::from_log, check_with<decode_idx_row>, idx_key_bytes},
  {state_row::applied, "applied indexes", row_owner::shard,
   row_rebuild::partly, check_with<open_row>, 0},
  {state_row::id_counter, "the channel id counter", row_owner::shard,
   row_rebuild::partly, check_with<open_row>, 0},
  {state_row::channel, "channels", row_owner::shard,
   row_rebuild::partly, check_with<open_row>, channel_id_bytes},
  {state_row::erased, "erased offsets", row_owner::shard,
   row_rebuild::partly, check_with<open_row>, channel_id_bytes + 8},
  {state_row::resource, "objects", row_owner::shard,
   row_rebuild::partly, check_with<open_row>, any_name},
  {state_row::cursor, "cursors", row_owner::shard,
   row_rebuild::partly, check_with<open_row>, any_name},
  {state_row::schedule, "totals of delayed events", row_owner::shard,
   row_rebuild::partly, check_with<open_row>, channel_id_bytes},
  {state_row::by_hash, "hashes of delayed events", row_owner::schedule,
   row_rebuild::from_rows, check_with<open_row>, channel_id_bytes + 16},
  {state_row::by_time, "delayed events", row_owner::schedule,
   row_rebuild::partly, check_with<open_row>, channel_id_bytes + 20},
  {state_row::configuration, "Raft configurations", row_owner::replica,
   row_rebuild::never, check_with<open_row>, log_key_bytes},
  {state_row::copied, "the progress of snapshot transfers", row_owner::replica,
   row_rebuild::never, check_with<open_row>, 0},
  {state_row::ahead, "the age of copied delayed events", row_owner::replica,
   row_rebuild::never, check_with<open_row>, 0},
  {state_row::hard_state, "Raft votes", row_owner::replica,
   row_rebuild::never, check_with<open_row>, 0},
  {state_row::log_end, "log ends", row_owner::replica,
   row_rebuild::never, check_with<open_row>, 0},
  {state_row::raft_start, "Raft log starts", row_owner::replica,
   row_rebuild::never, check_with<open_row>, 0},
  {state_row::terms, "Raft terms", row_owner::replica,
   row_rebuild::never, check_with<open_row>, 0},
  {state_row::identity, "the directory's identity", row_owner::node,
   row_rebuild::never, check_with<open_row>, 0},
  {state_row::node, "the node's settings", row_owner::node,
   row_rebuild::never, check_with<open_row>, 0},
  {state_row::own_boots, "the node's starts", row_owner::node,
   row_rebuild::never, check_with<open_row>, 0},
  {state_row::peer_boot, "starts of other nodes", row_owner::peer,
   row_rebuild::never, check_with<open_row>, 8},
  {state_row::peer_version, "versions of other nodes", row_owner::peer,
   row_rebuild::never, check_with<open_row>, 8},
  {state_row::ledger, "the nodes' sync counts", row_owner::peer,
   row_rebuild::never, check_with<open_row>, 0},
  // clang-format on
});

inline constexpr const row_kind& entry_kind = row_kinds[0];
inline constexpr const row_kind& index_kind = row_kinds[1];

constexpr const row_kind& row_kind_of(const damaged_place& place) {
  return place.index.value != 0 ? entry_kind : index_kind;
}

/// Returns the kind whose letter the key begins with. Null if there is none,
/// as for a row that a newer eventd has written.
const row_kind* find_row_kind(std::string_view key);

/// Returns each family that holds rows, once.
std::vector<family> row_families(uint32_t shards);

} // namespace eventd::storage
