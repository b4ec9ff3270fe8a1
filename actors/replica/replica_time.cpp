// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a replica does when time passes: heartbeats, elections, and giving up
// the lead if its disk is stalled.

#include <algorithm>
#include <chrono>
#include <functional>
#include <random>
#include <utility>

#include "actors/replica/raft_timer.hpp"
#include "actors/replica/replica.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

using std::chrono::milliseconds;
using storage::raft_role;

namespace {

/// Between two probes of the followers. Connections that come about together
/// ask for one each.
constexpr int64_t probe_interval_ms = 10;

/// The candidate and then a voter sync their votes, and each of them may first
/// wait for a sync that is under way.
constexpr int64_t syncs_per_election = 4;

/// Syncs that keep taking this long are worth a change of leader.
constexpr int64_t very_slow_ms = 1'000;

} // namespace

/// On slow disks, an election gets the time that its syncs need. Otherwise the
/// next one would always begin first. While the disk hangs, none begins.
int64_t replica_state::deadline_ms() const {
  auto due = driver_->deadline_ms();
  if (driver_->role() == raft_role::leader)
    return heartbeat_time_ms(due, heartbeat_ms_);
  auto delay_ms = stats_->disk.delay_ms(now_ms());
  if (!driver_->is_electing() && delay_ms < disk_health::stall_ms)
    return due;
  if (outlet_ != nullptr)
    delay_ms = std::max(delay_ms, majority_delay_ms());
  if (disk_health::state_of(delay_ms, election_ms_) == disk_state::ok)
    return due;
  // libraft's random part is too short to keep two candidates apart now.
  std::minstd_rand dice(server_ * (driver_->term().value + 1));
  return due
         + (syncs_per_election + static_cast<int64_t>(dice() % 3)) * delay_ms;
}

/// Returns the delay of the slowest disk in the fastest majority that this node
/// can reach, or 0 if it reaches none.
int64_t replica_state::majority_delay_ms() const {
  std::vector<int64_t> delays;
  size_t voters = 0;
  for (const auto& x : servers()) {
    if (x.role != storage::raft_server_role::voter)
      continue;
    ++voters;
    if (auto node = storage::node_of(x.id);
        x.id == server_ || outlet_->connected(node))
      delays.push_back(outlet_->disk_delay_ms(node));
  }
  std::ranges::sort(delays);
  return voters / 2 < delays.size() ? delays[voters / 2] : 0;
}

void replica_state::tick() {
  if (std::exchange(pump_waits_, false) && !failed_)
    pump();
  hand_over_when_equal();
  // Timers that were armed before one was brought forward come late.
  if (failed_ || now_ms() < timer_ms_)
    return;
  timer_ms_ = 0;
  if (now_ms() >= deadline_ms()) {
    // A leader's asks all followers, as a probe does.
    probe_again_ms_ = now_ms() + probe_interval_ms;
    storage::raft_driver::jobs jobs;
    if (auto done = driver_->tick(now_ms(), jobs); !done)
      return fail(done.error());
    take(std::move(jobs));
    check_role();
    advance();
    check_promotions();
    pass_on_without_lease();
  }
  go_on();
  leave_slow_disk();
  tell_progress();
  arm_timer();
}

/// Else what is lost shows at the next heartbeat only. Of two probes in less
/// time than an answer takes, the second would make libraft take the follower
/// for silent, and wait for it.
void replica_state::probe() {
  if (failed_ || probe_waits_ || driver_->role() != raft_role::leader)
    return;
  if (auto wait_ms = probe_again_ms_ - now_ms(); wait_ms > 0) {
    probe_waits_ = true;
    self_->delayed_send(self_, milliseconds(wait_ms), atom::probe_v,
                        atom::tick_v);
    return;
  }
  probe_again_ms_ = now_ms() + probe_interval_ms;
  storage::raft_driver::jobs jobs;
  if (auto done = driver_->probe(now_ms(), jobs); !done)
    return fail(done.error());
  take(std::move(jobs));
  check_role();
  advance();
  arm_timer();
}

void replica_state::arm_timer() {
  auto now = now_ms();
  // A deadline that a slow disk has put off comes back when the disk recovers.
  auto due = std::clamp(deadline_ms(), now + 1, now + 2 * election_ms_);
  if (driver_->role() != raft_role::leader)
    due = election_check_ms(due, heartbeat_ms_, now);
  if (timer_ms_ != 0 && timer_ms_ <= due)
    return;
  timer_ms_ = due;
  self_->scheduled_send(self_, caf::actor_clock::time_point{milliseconds(due)},
                        atom::tick_v);
}

// -- a stalled disk -----------------------------------------------------------

/// A node that lacks objects cannot serve, even if it knows all leaders.
void replica_state::tell_progress() {
  if (shard_ != shard_id{0} || !map_ || outlet_ == nullptr)
    return;
  if (is_stalled())
    catch_up_to_.reset();
  else if (ready_)
    catch_up_to_ = state_.applied();
  map_->note_objects(state_.applied(),
                     !catch_up_to_ || state_.applied() < *catch_up_to_);
}

/// Whether this disk has been very slow for a while, and most others have not.
bool replica_state::is_far_slower() {
  auto now = now_ms();
  auto delay_ms = stats_->disk.delay_ms(now);
  if (delay_ms < std::max(very_slow_ms, election_ms_)
      || delay_ms < disk_trial::advantage_min * majority_delay_ms())
    kept_up_ms_ = now;
  return now - kept_up_ms_ >= disk_health::stall_ms;
}

void replica_state::leave_slow_disk() {
  if (outlet_ == nullptr || !(is_far_slower() || is_stalled())) {
    trial_ = {};
    return;
  }
  if (driver_->role() != raft_role::leader) {
    for (auto& x : entries_)
      abandon(x);
    return;
  }
  if (is_handing_over() || resting_ != 0 || best_heir() == 0)
    return;
  auto step
    = trial_.next(driver_->last(), driver_->visible(), stored_by_others(),
                  stats_->disk.delay_ms(now_ms()), now_ms());
  if (step == disk_trial::step::propose)
    propose_plain(storage::entry_type::barrier, {}, {});
  if (step != disk_trial::step::hand_over)
    return;
  if (note_)
    note_("shard " + std::to_string(shard_.value)
          + ": giving up the lead, because the disk is "
          + (is_stalled() ? "stalled" : "slow"));
  outlet_->announce_disk(stats_->disk.delay_ms(now_ms()));
  transfer(best_heir(true));
}

/// Returns the newest entry that a majority of the voters has without this one.
/// If fewer are connected, those decide. The rest may be well: a node that has
/// restarted cannot connect until this one has stored its hello.
raft_index replica_state::stored_by_others() const {
  std::vector<raft_index> stored;
  size_t voters = 0;
  for (const auto& x : servers()) {
    if (x.role != storage::raft_server_role::voter)
      continue;
    ++voters;
    if (x.id != server_ && outlet_->connected(storage::node_of(x.id)))
      stored.push_back(driver_->match_of(x.id));
  }
  if (stored.empty())
    return {};
  std::sort(stored.begin(), stored.end(), std::greater<>{});
  return stored[std::min(voters / 2, stored.size() - 1)];
}

/// A leader whose disk stalled just after its election never becomes ready.
bool replica_state::can_hand_over() const {
  return ready_ || (barrier_.value != 0 && is_stalled());
}

} // namespace eventd::actors
