// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/job_board.hpp"

#include <algorithm>
#include <unordered_set>

#include "actors/object/metadata.hpp"

namespace eventd::actors {

namespace {

/// Rendezvous hashing: a key goes to the member with the highest score, so only
/// a member's own keys move when it leaves. The mix is that of SplitMix64.
uint64_t score_of(uint64_t member, uint64_t key) {
  auto x = member ^ key;
  x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9U;
  x = (x ^ x >> 27) * 0x94d049bb133111ebU;
  return x ^ x >> 31;
}

} // namespace

std::vector<job_id> job_board::set_members(const roster& all) {
  auto has_changed
    = std::exchange(revision_, all.mark.revision) != all.mark.revision;
  order_.clear();
  holder_ = nullptr;
  for (const auto& member : all.members) {
    auto& x = seats_[member.lease];
    if (x.member.lease.empty())
      x.is_silent = member.is_session;
    x.member = member;
    x.hash = stable_hash(member.id);
    order_.push_back(&x);
    if (member.id == all.mark.holder)
      holder_ = &x;
  }
  recount();
  std::unordered_set<const seat*> present{order_.begin(), order_.end()};
  auto is_lost = [&](const entry& x) {
    if (x.where && !present.contains(x.where))
      return true;
    if (x.wish.kind == job_kind::call)
      return !x.where && !has_takers(job_kind::call);
    if (!x.is_running)
      return has_changed;
    return x.wish.mode == group_mode::exclusive && x.where != holder_;
  };
  std::vector<job_id> lost;
  for (const auto& [id, x] : jobs_)
    if (is_lost(x))
      lost.push_back(id);
  std::ranges::sort(lost, {}, [&](job_id id) {
    return std::pair{jobs_.at(id).wish.rank, id};
  });
  for (auto id : lost)
    forget(id);
  std::erase_if(seats_, [&](auto& x) { return !present.contains(&x.second); });
  deal(0);
  deal(1);
  return lost;
}

void job_board::recount() {
  for (size_t kind = 0; kind < lanes_.size(); ++kind) {
    auto& all = lanes_[kind];
    all.takers = all.silent_takers = 0;
    for (const auto* x : order_) {
      all.takers += x->room_max(kind) > 0;
      all.silent_takers += x->room_max(kind) > 0 && x->is_silent;
    }
  }
}

void job_board::set_silent(const std::string& lease, bool is_silent) {
  auto found = seats_.find(lease);
  if (found == seats_.end() || found->second.is_silent == is_silent)
    return;
  found->second.is_silent = is_silent;
  recount();
  deal(0);
  deal(1);
}

/// Null: any member, or there is none yet.
job_board::seat* job_board::seat_for(const job_wish& wish) {
  if (!wish.lease.empty())
    return &seats_.at(wish.lease);
  if (wish.mode == group_mode::exclusive)
    return holder_;
  seat* best = nullptr;
  if (wish.mode == group_mode::by_key)
    for (auto* x : order_)
      if (x->member.credit > 0
          && (!best
              || score_of(x->hash, wish.key) > score_of(best->hash, wish.key)))
        best = x;
  return best;
}

void job_board::add(job_id id, job_wish wish) {
  auto kind = index(wish.kind);
  auto* where = seat_for(wish);
  auto& shared = lanes_[kind];
  (where ? where->waiting[kind] : shared.waiting).emplace(wish.rank, id);
  jobs_[id] = {std::move(wish), where};
  if (where) {
    start_one(*where, kind);
    return;
  }
  // If others wait already, nobody has room.
  for (size_t i = 0; i < order_.size() && shared.waiting.size() == 1; ++i)
    start_one(*order_[shared.turn++ % order_.size()], kind);
}

bool job_board::start_one(seat& x, size_t kind) {
  auto& shared = lanes_[kind];
  auto* from = &x.waiting[kind];
  auto may_share = !x.is_silent || shared.silent_takers == shared.takers;
  if (may_share && !shared.waiting.empty()
      && (from->empty() || *shared.waiting.begin() < *from->begin()))
    from = &shared.waiting;
  if (from->empty() || x.running[kind] >= x.room_max(kind))
    return false;
  auto id = from->begin()->second;
  from->erase(from->begin());
  auto& job = jobs_.at(id);
  job.where = &x;
  job.is_running = true;
  ++x.running[kind];
  started_.push_back(id);
  return true;
}

/// Goes round, one job for each member, until nobody can take another.
void job_board::deal(size_t kind) {
  for (size_t idle = 0; idle < order_.size();) {
    auto& next = *order_[lanes_[kind].turn++ % order_.size()];
    idle = start_one(next, kind) ? 0 : idle + 1;
  }
}

void job_board::forget(job_id id) {
  auto x = std::move(jobs_.extract(id).mapped());
  auto kind = index(x.wish.kind);
  if (x.is_running) {
    --x.where->running[kind];
    std::erase(started_, id);
    return;
  }
  auto& from = x.where ? x.where->waiting[kind] : lanes_[kind].waiting;
  from.erase({x.wish.rank, id});
}

void job_board::remove(job_id id) {
  auto found = jobs_.find(id);
  if (found == jobs_.end())
    return;
  auto* where = found->second.where;
  auto kind = index(found->second.wish.kind);
  forget(id);
  if (where)
    start_one(*where, kind);
}

const group_member& job_board::member_of(job_id id) const {
  return jobs_.at(id).where->member;
}

} // namespace eventd::actors
