// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/job_scheduler.hpp"

#include <algorithm>

#include "actors/object/metadata.hpp"

namespace eventd::actors {

namespace {

/// After this many failures in a row, a member counts as failing. A few bad
/// events can cause fewer.
constexpr uint32_t member_failures_max = 5;

/// Rendezvous hashing: a key goes to the member with the highest score, so only
/// a member's own keys move when it leaves. The mix is that of SplitMix64.
uint64_t score_of(uint64_t member, uint64_t key) {
  auto x = member ^ key;
  x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9U;
  x = (x ^ x >> 27) * 0x94d049bb133111ebU;
  return x ^ x >> 31;
}

} // namespace

// -- members ------------------------------------------------------------------

bool job_scheduler::member_state::has_room(size_t kind) const {
  return running[kind] < room_max(kind)
         && (kind != 0 || (!runs_alone && running[kind] < allowed));
}

bool job_scheduler::member_state::keeps_failing() const {
  return failures >= member_failures_max;
}

/// Adds the member to the totals of a lane (`sign` 1), or removes it (-1).
void job_scheduler::count(member_state& x, size_t kind, int sign) {
  auto& all = lanes_[kind];
  auto add
    = [sign](size_t& sum, size_t n) { sum = sign > 0 ? sum + n : sum - n; };
  add(all.running, x.running[kind]);
  if (x.room_max(kind) == 0)
    return;
  add(all.takers, 1);
  all.takers_hash ^= x.hash;
  add(all.silent_takers, x.is_silent);
  add(all.failing_takers, x.keeps_failing());
  standing place{x.is_silent || (kind == 0 && x.is_paused), x.running[kind],
                 x.turn[kind]};
  if (sign < 0)
    all.open.erase(place);
  else if (x.has_room(kind))
    all.open[place] = &x;
}

template <class Change>
void job_scheduler::change(member_state& x, Change apply) {
  count(x, 0, -1);
  count(x, 1, -1);
  named_ -= !x.member.names.empty();
  apply();
  named_ += !x.member.names.empty();
  count(x, 0, 1);
  count(x, 1, 1);
}

std::vector<job_id> job_scheduler::update(const roster& all,
                                          const roster_update& news) {
  auto has_changed
    = std::exchange(revision_, all.mark.revision) != all.mark.revision;
  for (const auto& member : news.gone) {
    auto& x = members_.at(member.lease);
    change(x, [&] { x.member = {}; });
  }
  for (const auto* member : news.present) {
    auto& x = members_[member->lease];
    change(x, [&] {
      if (x.member.lease.empty()) {
        x.is_silent = member->is_session;
        x.hash = stable_hash(member->id);
        x.turn.fill(++turns_);
      }
      x.member = *member;
    });
  }
  const auto* holder = all.find(all.mark.holder);
  holder_ = holder ? &members_.at(holder->lease) : nullptr;
  auto is_lost = [&](const entry& x) {
    if (x.where && x.where->member.lease.empty())
      return true;
    if (x.wish.kind == job_kind::call)
      return !x.where && !takes(job_kind::call, x.wish.label.name);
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
  for (const auto& member : news.gone)
    members_.erase(member.lease);
  for (size_t kind = 0; kind < lanes_.size(); ++kind) {
    start_shared(kind);
    for (const auto* member : news.present)
      start_own(members_.at(member->lease), kind);
  }
  return lost;
}

bool job_scheduler::takes(job_kind kind, std::string_view name) const {
  if (name.empty())
    return has_takers(kind);
  return std::ranges::any_of(members_, [&](const auto& x) {
    return x.second.room_max(index(kind)) > 0
           && takes_name(x.second.member, name);
  });
}

bool job_scheduler::wants_events(bool has_waiting, bool has_own_window) const {
  const auto& all = lanes_[0];
  if (all.open.empty() || alone_waiting_ > 0)
    return false;
  const auto& x = *all.open.begin()->second;
  if (x.is_silent || x.is_paused || !x.waiting[0].empty())
    return false;
  if (has_own_window)
    return has_waiting;
  if (x.member.share > 0)
    return x.running[0] < x.member.share;
  // Or the member has less than half the average number of events.
  return has_waiting || 2 * all.takers * x.running[0] < all.running;
}

std::optional<uint64_t> job_scheduler::busy_member(const job_wish& wish,
                                                   uint64_t backlog) const {
  const auto* x = lanes_[0].takers > 1 ? member_for_key(wish) : nullptr;
  // Another member may be busy just now, and need the window a moment later.
  if (!x || x->waiting[0].size() / (wants_events(true, true) ? 1 : 4) < backlog)
    return {};
  return score_of(x->hash, 0) ^ score_of(lanes_[0].takers_hash, 1);
}

bool job_scheduler::judge(const std::string& lease, bool has_failed) {
  auto found = members_.find(lease);
  if (found == members_.end())
    return false;
  auto& x = found->second;
  if (has_failed || x.failures > 0 || x.allowed < x.member.credit)
    change(x, [&] {
      x.failures
        = has_failed ? std::min(x.failures + 1, member_failures_max) : 0;
      x.is_paused = x.keeps_failing();
      if (x.is_paused)
        x.allowed = 1;
      else if (!has_failed && x.allowed < x.member.credit)
        x.allowed *= 2;
    });
  const auto& all = lanes_[0];
  return all.takers > all.failing_takers + (x.keeps_failing() ? 0 : 1);
}

void job_scheduler::end_pauses() {
  for (auto& entry : members_)
    if (auto& x = entry.second; x.is_paused)
      change(x, [&] { x.is_paused = false; });
  start_shared(0);
}

void job_scheduler::set_silent(const std::string& lease, bool is_silent) {
  auto found = members_.find(lease);
  if (found == members_.end() || found->second.is_silent == is_silent)
    return;
  change(found->second, [&] { found->second.is_silent = is_silent; });
  start_shared(0);
  start_shared(1);
}

// -- jobs ---------------------------------------------------------------------

const job_scheduler::member_state*
job_scheduler::member_for_key(const job_wish& wish) const {
  const member_state* best = nullptr;
  for (const auto& [lease, x] : members_)
    if (x.member.credit > 0 && takes_name(x.member, wish.label.name)
        && (!best
            || score_of(x.hash, wish.key) > score_of(best->hash, wish.key)))
      best = &x;
  return best;
}

/// Returns null if any member may do the job, or if no suitable one exists yet.
job_scheduler::member_state* job_scheduler::member_for(const job_wish& wish) {
  if (!wish.lease.empty())
    return &members_.at(wish.lease);
  if (wish.mode == group_mode::exclusive)
    return holder_;
  const auto* x
    = wish.mode == group_mode::by_key ? member_for_key(wish) : nullptr;
  return x ? &members_.at(x->member.lease) : nullptr;
}

void job_scheduler::add(job_id id, job_wish wish) {
  auto kind = index(wish.kind);
  auto* where = member_for(wish);
  (where ? where->waiting[kind] : lanes_[kind].waiting[wish.label.name])
    .emplace(wish.rank, id);
  alone_waiting_ += !where && wish.is_alone;
  jobs_[id] = {std::move(wish), where};
  if (where)
    start_own(*where, kind);
  else
    start_shared(kind);
}

bool job_scheduler::may_run(const member_state& x, const job_wish& wish) const {
  if (wish.uses_share && x.member.share > 0 && x.running[0] >= x.member.share)
    return false;
  if (wish.sender_max > 0 && lanes_[0].takers > 1)
    if (auto own = x.by_sender.find(wish.sender);
        own != x.by_sender.end() && own->second >= wish.sender_max)
      return false;
  return !busy_.contains(wish.label.resource);
}

/// Returns the first waiting job that this member may do.
std::optional<job_id> job_scheduler::next_for(const member_state& x,
                                              size_t kind) const {
  const queue::value_type* best = nullptr;
  auto look_at = [&](const queue& jobs) {
    for (auto at = jobs.begin(); at != jobs.end() && (!best || *at < *best);
         ++at)
      if (may_run(x, jobs_.at(at->second).wish))
        best = &*at;
  };
  look_at(x.waiting[kind]);
  const auto& all = lanes_[kind];
  auto is_last_resort
    = all.silent_takers == all.takers && (kind != 0 || !x.member.is_session);
  auto is_paused = kind == 0 && x.is_paused && all.failing_takers < all.takers;
  if ((!x.is_silent || is_last_resort) && !is_paused)
    for (const auto& [name, jobs] : all.waiting)
      if ((!best || *jobs.begin() < *best) && takes_name(x.member, name))
        look_at(jobs);
  return best ? std::optional{best->second} : std::nullopt;
}

bool job_scheduler::start_one(member_state& x, size_t kind) {
  auto id = x.has_room(kind) ? next_for(x, kind) : std::nullopt;
  if (!id)
    return false;
  auto& job = jobs_.at(*id);
  // The member takes no later job meanwhile, or it might never be free.
  if (job.wish.is_alone && x.running[kind] > 0)
    return false;
  unqueue(*id, job);
  job.where = &x;
  job.is_running = true;
  if (!job.wish.label.resource.empty())
    busy_.insert(job.wish.label.resource);
  if (job.wish.sender_max > 0)
    ++x.by_sender[job.wish.sender];
  count(x, kind, -1);
  ++x.running[kind];
  x.turn[kind] = ++turns_;
  x.runs_alone = x.runs_alone || job.wish.is_alone;
  count(x, kind, 1);
  started_.push_back(*id);
  return true;
}

/// Starts the jobs that any member may do, for as long as one can take them.
void job_scheduler::start_shared(size_t kind) {
  auto& all = lanes_[kind];
  for (auto at = all.open.begin();
       at != all.open.end() && !all.waiting.empty();)
    at = start_one(*at->second, kind) ? all.open.begin() : std::next(at);
}

void job_scheduler::start_own(member_state& x, size_t kind) {
  while (!x.waiting[kind].empty() && start_one(x, kind)) {
  }
}

void job_scheduler::unqueue(job_id id, const entry& x) {
  auto kind = index(x.wish.kind);
  if (x.where) {
    x.where->waiting[kind].erase({x.wish.rank, id});
    return;
  }
  alone_waiting_ -= x.wish.is_alone;
  auto jobs = lanes_[kind].waiting.find(x.wish.label.name);
  jobs->second.erase({x.wish.rank, id});
  if (jobs->second.empty())
    lanes_[kind].waiting.erase(jobs);
}

void job_scheduler::forget(job_id id) {
  auto x = std::move(jobs_.extract(id).mapped());
  if (!x.is_running)
    return unqueue(id, x);
  auto kind = index(x.wish.kind);
  busy_.erase(x.wish.label.resource);
  if (x.wish.sender_max > 0 && --x.where->by_sender[x.wish.sender] == 0)
    x.where->by_sender.erase(x.wish.sender);
  count(*x.where, kind, -1);
  --x.where->running[kind];
  x.where->runs_alone = x.where->runs_alone && !x.wish.is_alone;
  count(*x.where, kind, 1);
  std::erase(started_, id);
}

void job_scheduler::remove(job_id id) {
  auto found = jobs_.find(id);
  if (found == jobs_.end())
    return;
  auto* where = found->second.where;
  auto kind = index(found->second.wish.kind);
  auto frees_resource
    = found->second.is_running && !found->second.wish.label.resource.empty();
  forget(id);
  start_shared(kind);
  if (where)
    start_own(*where, kind);
  if (!frees_resource)
    return;
  start_shared(1 - kind);
  for (auto& [lease, x] : members_) {
    start_own(x, 0);
    start_own(x, 1);
  }
}

const group_member& job_scheduler::member_of(job_id id) const {
  return jobs_.at(id).where->member;
}

} // namespace eventd::actors
