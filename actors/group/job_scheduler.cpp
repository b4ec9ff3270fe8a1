// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/job_scheduler.hpp"

#include <algorithm>

#include "actors/base/object/metadata.hpp"
#include "actors/group/job_outbox.hpp"
#include "storage/model/assert.hpp"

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

/// After this many failures in a row, a member counts as failing. A few bad
/// events can cause fewer.
constexpr uint32_t member_failures_max = 5;

} // namespace

std::optional<uint64_t> job_scheduler::busy_member(const job_demand& demand,
                                                   uint64_t backlog) const {
  const auto* x = pools_[0].takers > 1 ? member_for_key(demand) : nullptr;
  // Another member may be busy just now, and need the window a moment later.
  if (!x || x->waiting[0].size() / (wants_events(true, true) ? 1 : 4) < backlog)
    return {};
  return score_of(x->hash, 0) ^ score_of(pools_[0].takers_hash, 1);
}

const job_scheduler::member_state*
job_scheduler::member_for_key(const job_demand& demand) const {
  const member_state* best = nullptr;
  for (const auto& [lease, x] : members_)
    if (x.takes(0) && takes_name(x.member, demand.label.name)
        && (!best
            || score_of(x.hash, demand.key) > score_of(best->hash, demand.key)))
      best = &x;
  return best;
}

/// Returns null if any member may do the job, or if no suitable one exists yet.
job_scheduler::member_state*
job_scheduler::member_for(const job_demand& demand) {
  if (!demand.lease.empty())
    return &members_.at(demand.lease);
  if (demand.mode == group_mode::exclusive)
    return holder_;
  const auto* x
    = demand.mode == group_mode::by_key ? member_for_key(demand) : nullptr;
  return x ? &members_.at(x->member.lease) : nullptr;
}

void job_scheduler::add(job_id id, job_demand demand) {
  auto kind = index(demand.kind);
  auto* where = member_for(demand);
  (where ? where->waiting[kind] : pools_[kind].waiting[demand.label.name])
    .emplace(demand.rank, id);
  alone_waiting_ += !where && demand.is_alone;
  ++pools_[kind].jobs;
  auto claimant = members_.find(demand.claimant);
  auto is_claimed
    = claimant != members_.end()
      && (demand.mode != group_mode::exclusive || &claimant->second == holder_);
  auto is_new = jobs_.emplace(id, entry{std::move(demand), where}).second;
  EVENTD_ASSERT(is_new);
  if (is_claimed)
    start(id, claimant->second);
  else if (where)
    start_own(*where, kind);
  else
    start_shared(kind);
}

bool job_scheduler::may_run(const member_state& x,
                            const job_demand& demand) const {
  if (x.member.is_draining && demand.lease.empty())
    return false;
  // While the holder's connection is lost, the role may still move.
  if (demand.kind == job_kind::call && demand.mode == group_mode::exclusive
      && x.is_silent && x.member.has_connection())
    return false;
  if (demand.uses_share && x.member.share > 0 && x.running[0] >= x.member.share)
    return false;
  auto places = demand.uses_share && x.member.share > 0 ? x.member.share
                                                        : x.member.credit;
  if (demand.is_retry && (x.retries >= x.allowed || 2 * x.retries >= places))
    return false;
  if (demand.sender_max > 0 && pools_[0].takers > 1)
    if (auto own = x.by_sender.find(demand.sender);
        own != x.by_sender.end() && own->second >= demand.sender_max)
      return false;
  return !busy_.contains(demand.label.resource);
}

/// Returns the first waiting job that this member may do.
std::optional<job_id> job_scheduler::next_for(const member_state& x,
                                              size_t kind) const {
  const queue::value_type* best = nullptr;
  auto look_at = [&](const queue& jobs) {
    for (auto at = jobs.begin(); at != jobs.end() && (!best || *at < *best);
         ++at)
      if (may_run(x, jobs_.at(at->second).demand))
        best = &*at;
  };
  look_at(x.waiting[kind]);
  const auto& all = pools_[kind];
  auto is_last_resort
    = all.silent_takers == all.takers && (kind != 0 || !x.member.is_session);
  auto is_paused = kind == 0 && x.is_paused && all.failing_takers < all.takers;
  if ((!x.is_silent || is_last_resort) && !is_paused && !x.member.is_draining)
    for (const auto& [name, jobs] : all.waiting)
      if ((!best || *jobs.begin() < *best) && takes_name(x.member, name))
        look_at(jobs);
  return best ? std::optional{best->second} : std::nullopt;
}

bool job_scheduler::start_one(member_state& x, size_t kind) {
  auto id = x.has_room(kind) ? next_for(x, kind) : std::nullopt;
  if (!id)
    return false;
  // The member takes no later job meanwhile, or it might never be free.
  if (jobs_.at(*id).demand.is_alone && x.running[kind] > 0)
    return false;
  start(*id, x);
  return true;
}

void job_scheduler::start(job_id id, member_state& x) {
  auto& job = jobs_.at(id);
  EVENTD_ASSERT(!job.is_running);
  auto kind = index(job.demand.kind);
  unqueue(id, job);
  job.where = &x;
  job.is_running = true;
  if (!job.demand.label.resource.empty())
    busy_.insert(job.demand.label.resource);
  if (job.demand.sender_max > 0)
    ++x.by_sender[job.demand.sender];
  change(x, kind, [&] {
    ++x.running[kind];
    x.retries += job.demand.is_retry;
    x.turn[kind] = ++turns_;
    x.runs_alone = x.runs_alone || job.demand.is_alone;
    if (x.member.polls && x.given.insert(id).second) {
      ++x.given_of_kind[kind];
      x.given_bytes += job.demand.bytes;
    }
  });
  started_.push_back(id);
}

/// Starts the jobs that any member may do, for as long as one can take them.
void job_scheduler::start_shared(size_t kind) {
  auto& all = pools_[kind];
  for (auto at = all.open.begin();
       at != all.open.end() && !all.waiting.empty();)
    at = start_one(*at->second, kind) ? all.open.begin() : std::next(at);
}

void job_scheduler::start_own(member_state& x, size_t kind) {
  while (!x.waiting[kind].empty() && start_one(x, kind)) {
  }
}

void job_scheduler::start_all(member_state& x) {
  for (size_t kind : {1, 0})
    while (start_one(x, kind)) {
    }
}

void job_scheduler::unqueue(job_id id, const entry& x) {
  auto kind = index(x.demand.kind);
  if (x.where) {
    auto erased = x.where->waiting[kind].erase({x.demand.rank, id});
    EVENTD_ASSERT(erased == 1);
    return;
  }
  alone_waiting_ -= x.demand.is_alone;
  auto jobs = pools_[kind].waiting.find(x.demand.label.name);
  EVENTD_ASSERT(jobs != pools_[kind].waiting.end());
  jobs->second.erase({x.demand.rank, id});
  if (jobs->second.empty())
    pools_[kind].waiting.erase(jobs);
}

void job_scheduler::forget(job_id id) {
  auto x = std::move(jobs_.extract(id).mapped());
  auto kind = index(x.demand.kind);
  EVENTD_ASSERT(pools_[kind].jobs > 0);
  --pools_[kind].jobs;
  if (!x.is_running)
    return unqueue(id, x);
  EVENTD_ASSERT(x.where && x.where->running[kind] > 0);
  busy_.extract(x.demand.label.resource);
  if (x.demand.sender_max > 0 && --x.where->by_sender[x.demand.sender] == 0)
    x.where->by_sender.erase(x.demand.sender);
  change(*x.where, kind, [&] {
    --x.where->running[kind];
    x.where->retries -= x.demand.is_retry;
    x.where->runs_alone = x.where->runs_alone && !x.demand.is_alone;
    if (x.where->given.erase(id) > 0) {
      --x.where->given_of_kind[kind];
      x.where->given_bytes -= x.demand.bytes;
    }
  });
  std::erase(started_, id);
}

void job_scheduler::remove(job_id id) {
  auto found = jobs_.find(id);
  if (found == jobs_.end())
    return;
  auto* where = found->second.where;
  auto kind = index(found->second.demand.kind);
  auto resource = found->second.is_running ? found->second.demand.label.resource
                                           : std::string{};
  forget(id);
  start_shared(kind);
  if (where && where->member.polls)
    start_all(*where);
  else if (where)
    start_own(*where, kind);
  if (!resource.empty() && !busy_.contains(resource))
    start_any();
}

void job_scheduler::release(const std::string& resource) {
  busy_.extract(resource);
  start_any();
}

void job_scheduler::start_any() {
  for (size_t kind : {0, 1}) {
    start_shared(kind);
    for (auto& [lease, x] : members_)
      start_own(x, kind);
  }
}

const group_member& job_scheduler::member_of(job_id id) const {
  const auto& job = jobs_.at(id);
  EVENTD_ASSERT(job.is_running);
  return job.where->member;
}

// -- members ------------------------------------------------------------------

bool job_scheduler::member_state::has_room(size_t kind) const {
  return running[kind] < room_max(kind)
         && (!member.polls
             || (given.size() < wanted.all && given_bytes < taken_bytes_max
                 && given_of_kind[kind]
                      < (kind == 0 ? wanted.events : wanted.calls)))
         && (kind != 0 || (!runs_alone && running[kind] - retries < allowed));
}

bool job_scheduler::member_state::keeps_failing() const {
  return failures >= member_failures_max;
}

/// Adds the member to the totals of a pool (`sign` 1), or removes it (-1).
void job_scheduler::count(member_state& x, size_t kind, int sign) {
  auto& all = pools_[kind];
  auto add = [sign](size_t& sum, size_t n) {
    EVENTD_ASSERT(sign > 0 || sum >= n);
    sum = sign > 0 ? sum + n : sum - n;
  };
  add(all.running, x.running[kind]);
  if (!x.takes(kind))
    return;
  add(all.takers, 1);
  add(all.poll_room, std::min(x.room_max(kind), 2 * x.batch));
  all.takers_hash ^= x.hash;
  add(all.silent_takers, x.is_silent);
  add(all.failing_takers, x.keeps_failing());
  sort_key place{x.is_silent || (kind == 0 && x.is_paused), x.running[kind],
                 x.turn[kind]};
  if (sign < 0)
    all.open.erase(place);
  else if (x.has_room(kind))
    all.open[place] = &x;
}

void job_scheduler::count_all(member_state& x, int sign) {
  count(x, 0, sign);
  count(x, 1, sign);
  if (!x.member.names.empty())
    named_ = sign > 0 ? named_ + 1 : named_ - 1;
}

/// Passes the calls that wait for an earlier holder to the present one.
void job_scheduler::follow_holder() {
  if (!holder_ || holder_->member.calls == 0)
    return;
  for (auto& [id, x] : jobs_)
    if (x.demand.kind == job_kind::call
        && x.demand.mode == group_mode::exclusive && !x.is_running
        && x.where != holder_) {
      unqueue(id, x);
      x.where = holder_;
      holder_->waiting[1].emplace(x.demand.rank, id);
    }
}

std::vector<job_id> job_scheduler::update(const roster& all,
                                          const roster_update& changes) {
  auto has_changed
    = std::exchange(revision_, all.mark.revision) != all.mark.revision;
  for (const auto& member : changes.gone) {
    auto& x = members_.at(member.lease);
    change(x, [&] { x.member = {}; });
    draining_.erase(member.lease);
  }
  for (const auto* member : changes.present) {
    auto& x = members_[member->lease];
    change(x, [&] {
      if (x.member.lease.empty()) {
        x.is_silent = member->has_connection();
        x.hash = stable_hash(member->id);
        x.turn.fill(++turns_);
      }
      x.member = *member;
    });
    if (member->is_draining)
      draining_.insert(member->lease);
  }
  const auto* holder = all.find(all.mark.holder);
  holder_ = holder ? &members_.at(holder->lease) : nullptr;
  follow_holder();
  auto is_lost = [&](const entry& x) {
    if (x.where && x.where->member.lease.empty())
      return true;
    if (x.demand.kind == job_kind::call)
      return x.demand.mode == group_mode::exclusive
               ? !x.is_running && x.where != holder_
               : !x.where && !takes(job_kind::call, x.demand.label.name);
    if (!x.is_running)
      return has_changed;
    return x.demand.mode == group_mode::exclusive && x.where != holder_;
  };
  std::vector<job_id> lost;
  for (const auto& [id, x] : jobs_)
    if (is_lost(x))
      lost.push_back(id);
  std::ranges::sort(lost, {}, [&](job_id id) {
    return std::pair{jobs_.at(id).demand.rank, id};
  });
  for (auto id : lost)
    forget(id);
  for (const auto& member : changes.gone)
    members_.erase(member.lease);
  for (size_t kind = 0; kind < pools_.size(); ++kind) {
    start_shared(kind);
    for (const auto* member : changes.present)
      start_own(members_.at(member->lease), kind);
    if (holder_)
      start_own(*holder_, kind);
  }
  return lost;
}

bool job_scheduler::takes(job_kind kind, std::string_view name) const {
  if (name.empty())
    return has_takers(kind);
  return std::ranges::any_of(members_, [&](const auto& x) {
    return x.second.takes(index(kind)) && takes_name(x.second.member, name);
  });
}

bool job_scheduler::wants_events(bool has_waiting, bool has_own_window) const {
  const auto& all = pools_[0];
  if (alone_waiting_ > 0)
    return false;
  // A poller's next batch must be here before it asks.
  if (!has_own_window && all.jobs < all.poll_room)
    return true;
  if (all.open.empty())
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
  const auto& all = pools_[0];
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
  start_own(found->second, 1);
}

void job_scheduler::set_wanted(const std::string& lease, wanted_jobs jobs,
                               uint32_t batch) {
  auto& x = members_.at(lease);
  change(x, [&] {
    x.wanted = jobs;
    x.batch = batch > 0 ? batch : x.batch;
    x.given.clear();
    x.given_of_kind = {};
    x.given_bytes = 0;
  });
  if (jobs.all > 0)
    start_all(x);
}

std::vector<member_ref> job_scheduler::drained() const {
  // Calls to the holder wait for the next one.
  auto is_its_own = [this](const auto& x) {
    return !jobs_.at(x.second).demand.lease.empty();
  };
  std::vector<member_ref> found;
  for (const auto& lease : draining_)
    if (const auto& x = members_.at(lease);
        x.running[0] + x.running[1] == 0
        && std::ranges::none_of(x.waiting[1], is_its_own))
      found.push_back(x.member.ref());
  return found;
}

} // namespace eventd::actors
