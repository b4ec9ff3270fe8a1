// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/recover.hpp"

#include <algorithm>

#include "storage/log/records.hpp"
#include "storage/raft/rows.hpp"
#include "storage/rocks/reclaim.hpp"
#include "storage/state/identity.hpp"
#include "storage/state/waiting_copy.hpp"

namespace eventd::storage {

namespace {

/// Tells compaction what it may remove, as the state stands.
void tell_rules(reclaim_rules& rules, shard_id shard,
                const recovered_shard& x) {
  for (const auto& [id, row] : x.state.channels()) {
    rules.set_channel_start(shard, id, row.start);
    rules.set_erased(shard, id, row.erased);
  }
  // Last: before this nothing is removable.
  rules.set_raft_start(shard, x.driver.start().index);
}

} // namespace

result<void> bootstrap(database& db, uint64_t node_id) {
  auto known = load_identity(db);
  if (!known)
    return known.error();
  if (known->bootstrapped)
    return {};
  known->server = node_id;
  return bootstrap_shards(db, *known, {{node_id, std::to_string(node_id)}});
}

result<recovered_shard>
recover(database& db, const raft_driver::options& options, int64_t now_ms) {
  auto raft = load_raft(db, options.shard);
  if (!raft)
    return raft.error();
  if (!*raft)
    return failure{ec::corrupt_store, "shard "
                                        + std::to_string(options.shard.value)
                                        + " was never bootstrapped"};
  std::vector<row_change> mended;
  auto state = shard_state::load(db, options.shard, &mended);
  if (!state)
    return state.error();
  if (!mended.empty())
    if (auto done = write_changes(db, mended); !done)
      return done.error();
  auto copied = load_copied(db, options.shard);
  if (!copied)
    return copied.error();
  auto ahead = load_ahead(db, options.shard);
  if (!ahead)
    return ahead.error();
  // After a snapshot the state may be ahead of the log, which then brings
  // entries that are copied and applied already.
  if (state->applied() > std::max((*raft)->last, *copied)
      || state->applied() < (*raft)->start.index)
    return failure{ec::corrupt_store,
                   "shard " + std::to_string(options.shard.value)
                     + ": applied index lies outside the log"};
  auto unapplied
    = read_records(db, options.shard, state->applied() + 1, (*raft)->last);
  if (!unapplied)
    return unapplied.error();
  raft_driver::jobs jobs;
  auto driver = raft_driver::start(options, **raft, now_ms, jobs);
  if (!driver)
    return driver.error();
  recovered_shard x{
    std::move(*driver), std::move(*state), std::move(*unapplied),
    std::move(jobs),    *copied,           *ahead};
  tell_rules(db.rules(), options.shard, x);
  return x;
}

std::unordered_map<channel_id, log_offset>
channel_ends(const recovered_shard& shard) {
  std::unordered_map<channel_id, log_offset> ends;
  for (const auto& [id, channel] : shard.state.channels())
    ends[id] = channel.end;
  for (const auto& record : shard.unapplied)
    if (record.type == entry_type::command && holds_events(*record.payload))
      if (auto header = decode_events_header(*record.payload))
        ends[header->channel] = header->first + header->count;
  return ends;
}

} // namespace eventd::storage
