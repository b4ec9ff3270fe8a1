// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a node finds out whether it belongs to the cluster.

#include <algorithm>
#include <utility>

#include "actors/cluster/membership.hpp"
#include "storage/raft/driver.hpp"

namespace eventd::actors {

namespace {

/// A node that knows no leader asks the others so often whether it belongs.
constexpr int64_t removal_every_ms = 1'000;
/// It believes them when they have said the same for so long.
constexpr int64_t removal_sure_ms = 3'000;

bool leads(const shard_status& x) {
  return x.ready && x.role == static_cast<uint8_t>(storage::raft_role::leader);
}

} // namespace

/// Who is removed hears nothing of it, because nobody sends it anything more:
/// it knows no leader, and asks the others. One that never belonged, and waits
/// to be taken in, has no servers yet.
void membership_state::look_for_removal(
  const std::vector<shard_status>& shards) {
  for (uint32_t i = 0; i < shards.size(); ++i) {
    auto& term = standings_[i].term;
    term = std::max(term, shards[i].term);
    judge(shard_id{i}, shards[i]);
  }
  auto now = clock_ms(self_);
  auto belonged = std::any_of(shards.begin(), shards.end(),
                              [](const auto& x) { return !x.servers.empty(); });
  auto silent = std::any_of(shards.begin(), shards.end(), [](const auto& x) {
    return x.role == static_cast<uint8_t>(storage::raft_role::unavailable);
  });
  if (place_ != belonging::removed && (belonged || !silent))
    set_place(belonged ? belonging::member : belonging::awaited);
  if (place_ != belonging::member || !belonged
      || now - asked_others_ms_ < removal_every_ms)
    return;
  asked_others_ms_ = now;
  for (const auto& x : wiring_.nodes())
    for (uint32_t i = 0; i < shards.size(); ++i)
      if (x.connected && x.node != wiring_.map->self() && !leads(shards[i]))
        ask_replica(shard_id{i}, x.node, [this, i](result<shard_status> said) {
          if (said)
            judge(shard_id{i}, *said);
        });
}

/// Only who leads a shard, and has committed its servers, knows them for sure;
/// and one that was deposed may not know that yet. A node is out where it is in
/// no shard: while it is taken in, or out, it is in some.
void membership_state::judge(shard_id shard, const shard_status& said) {
  auto& own = standings_[shard.value];
  if (!leads(said) || said.changing || said.term < own.term)
    return;
  own.term = said.term;
  auto belongs
    = std::any_of(said.servers.begin(), said.servers.end(),
                  [&](const auto& x) { return x.server == wiring_.server; });
  auto now = clock_ms(self_);
  if (belongs || own.out_since_ms == 0)
    own.out_since_ms = belongs ? 0 : now;
  own.is_out = !belongs && now >= own.out_since_ms + removal_sure_ms;
  auto removed = std::ranges::all_of(standings_, &standing::is_out);
  if (removed != (place_ == belonging::removed))
    set_place(removed ? belonging::removed : belonging::member);
}

void membership_state::set_place(belonging x) {
  if (std::exchange(place_, x) != x)
    wiring_.place(x);
}

} // namespace eventd::actors
