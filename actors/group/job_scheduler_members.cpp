// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the scheduler knows about each member.

#include <algorithm>

#include "actors/group/job_outbox.hpp"
#include "actors/group/job_scheduler.hpp"
#include "actors/object/metadata.hpp"

namespace eventd::actors {

namespace {

/// After this many failures in a row, a member counts as failing. A few bad
/// events can cause fewer.
constexpr uint32_t member_failures_max = 5;

} // namespace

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

/// Adds the member to the totals of a lane (`sign` 1), or removes it (-1).
void job_scheduler::count(member_state& x, size_t kind, int sign) {
  auto& all = lanes_[kind];
  auto add
    = [sign](size_t& sum, size_t n) { sum = sign > 0 ? sum + n : sum - n; };
  add(all.running, x.running[kind]);
  if (!x.takes(kind))
    return;
  add(all.takers, 1);
  add(all.poll_room, std::min(x.room_max(kind), 2 * x.batch));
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
    if (x.wish.kind == job_kind::call && x.wish.mode == group_mode::exclusive
        && !x.is_running && x.where != holder_) {
      unqueue(id, x);
      x.where = holder_;
      holder_->waiting[1].emplace(x.wish.rank, id);
    }
}

std::vector<job_id> job_scheduler::update(const roster& all,
                                          const roster_update& news) {
  auto has_changed
    = std::exchange(revision_, all.mark.revision) != all.mark.revision;
  for (const auto& member : news.gone) {
    auto& x = members_.at(member.lease);
    change(x, [&] { x.member = {}; });
    draining_.erase(member.lease);
  }
  for (const auto* member : news.present) {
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
    if (x.wish.kind == job_kind::call)
      return x.wish.mode == group_mode::exclusive
               ? !x.is_running && x.where != holder_
               : !x.where && !takes(job_kind::call, x.wish.label.name);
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
  const auto& all = lanes_[0];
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
  auto is_its_own
    = [this](const auto& x) { return !jobs_.at(x.second).wish.lease.empty(); };
  std::vector<member_ref> found;
  for (const auto& lease : draining_)
    if (const auto& x = members_.at(lease);
        x.running[0] + x.running[1] == 0
        && std::ranges::none_of(x.waiting[1], is_its_own))
      found.push_back(x.member.ref());
  return found;
}

} // namespace eventd::actors
