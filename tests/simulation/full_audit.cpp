// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/simulation/full_audit.hpp"

#include "storage/codec/entry.hpp"
#include "storage/log/records.hpp"

namespace eventd::tests {

namespace {

std::string replica_name(size_t node, uint32_t shard) {
  return "shard " + std::to_string(shard) + " of node "
         + std::to_string(node + 1);
}

} // namespace

full_audit::full_audit(full_cluster& cluster) : cluster_(cluster) {
  cluster.on_note("elected in term",
                  std::bind_front(&full_audit::check_election, this));
  cluster.on_note("installing the snapshot",
                  [this](size_t node, uint32_t shard) {
                    cluster_.after(10, [=, this] {
                      if (cluster_.is_alive(node))
                        check_entries(node, shard);
                      check_progress(node, shard, {}, 0);
                    });
                  });
  check_all();
}

std::string full_audit::debt() const {
  for (size_t node = 0; node < cluster_.size(); ++node)
    for (uint32_t shard = 0; shard < full_shards; ++shard)
      if (!cluster_.is_alive(node)
          || cluster_.node(node).log_of(shard).applied < due_[shard])
        return replica_name(node, shard) + " does not catch up";
  return {};
}

void full_audit::check_all() {
  cluster_.after(1'000, [this] { check_all(); });
  for (uint32_t shard = 0; shard < full_shards; ++shard) {
    if (!entries_[shard].empty())
      due_[shard] = entries_[shard].rbegin()->first;
    for (size_t node = 0; node < cluster_.size(); ++node)
      if (cluster_.is_alive(node))
        check_entries(node, shard);
  }
}

void full_audit::check_entries(size_t node, uint32_t shard) {
  auto log = cluster_.node(node).log_of(shard);
  for (auto index = log.start + 1; index <= log.applied; ++index) {
    auto read = read_records(cluster_.node(node).stored(), shard_id{shard},
                             index, index);
    // The source of a snapshot may have reclaimed it.
    if (!read && index > log.last)
      continue;
    auto fail = [&](const std::string& why) {
      cluster_.fail("the applied entry " + std::to_string(index.value) + " in "
                    + replica_name(node, shard) + why);
    };
    if (!read)
      return fail(" cannot be read: " + read.error().detail);
    const auto& entry = read->at(0);
    std::pair mark{entry.term, std::hash<std::string>{}(*entry.payload)};
    // A snapshot transfer blanks erased events. Their workload reads the rest.
    auto events = storage::decode_events_header(*entry.payload);
    auto has_blanks
      = storage::holds_events(*entry.payload) && events && events->has_blanks;
    if (!has_blanks
        && entries_[shard].try_emplace(index, mark).first->second != mark)
      fail(" differs from the committed one");
    // The node would let a deposed leader overwrite the entry.
    if (entry.term > log.term)
      fail(" is from a term that the node does not know");
  }
}

/// Entries that came with a snapshot need no more space, so even a follower
/// with a full disk must acknowledge them.
void full_audit::check_progress(size_t node, uint32_t shard, raft_index last,
                                int64_t since_ms) {
  constexpr int64_t stuck_ms_max = 1'200;
  if (!cluster_.is_alive(node))
    return;
  auto log = cluster_.node(node).log_of(shard);
  if (log.last >= log.applied)
    return;
  auto leader = cluster_.leader_of(shard);
  auto is_stuck = log.last == last && leader
                  && cluster_.map_of(node).owner(shard_id{shard}) == *leader + 1
                  && cluster_.is_prompt(*leader, node)
                  && cluster_.is_prompt(node, *leader)
                  && cluster_.node(*leader).log_of(shard).start <= log.last;
  if (!is_stuck)
    since_ms = cluster_.now_ms();
  if (cluster_.now_ms() >= since_ms + stuck_ms_max)
    cluster_.fail(replica_name(node, shard)
                  + " refuses entries that it has copied");
  cluster_.after(
    100, [=, this] { check_progress(node, shard, log.last, since_ms); });
}

void full_audit::check_election(size_t node, uint32_t shard) {
  if (expects_stable_leaders && !cluster_.node(node).is_successor(shard))
    cluster_.fail(replica_name(node, shard) + " has unseated a healthy leader");
  for (size_t old = 0; old < cluster_.size(); ++old)
    if (cluster_.is_alive(old)
        && cluster_.lead_term(old, shard) < cluster_.lead_term(node, shard)
        && cluster_.node(old).has_lease(shard, (cluster_.now_ms() + 1) * 1'000))
      cluster_.fail(replica_name(old, shard)
                    + " has a read lease although another node is elected");
}

} // namespace eventd::tests
