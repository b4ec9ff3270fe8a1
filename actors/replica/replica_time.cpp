// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a replica does when time passes: heartbeats, elections, and handing
// the lead over, on request or because its disk is stalled.

#include <algorithm>
#include <chrono>
#include <random>
#include <utility>

#include "actors/replica/raft_timer.hpp"
#include "actors/replica/replica_state.hpp"

namespace eventd::actors {

using std::chrono::milliseconds;

namespace {

/// Election time-outs that an heir may be silent.
constexpr int64_t heir_patience_elections = 5;

/// Longer than any subscription or group takes to come to rest, and so short
/// that they still rest when the heir takes over, even if a source is slow.
constexpr std::chrono::milliseconds rest_patience{700};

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
  auto due = driver_.deadline_ms();
  if (leads())
    return heartbeat_time_ms(due, wiring_.heartbeat_ms);
  auto delay_ms = stats_.disk.delay_ms(now_ms());
  if (!driver_.is_electing() && delay_ms < disk_health::stall_ms)
    return due;
  if (wiring_.outlet != nullptr)
    delay_ms = std::max(delay_ms, members_.majority_delay_ms());
  if (disk_health::state_of(delay_ms, wiring_.election_ms) == disk_state::ok)
    return due;
  // libraft's random part is too short to keep two candidates apart now.
  std::minstd_rand dice(wiring_.server * (driver_.term().value + 1));
  return due
         + (syncs_per_election + static_cast<int64_t>(dice() % 3)) * delay_ms;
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
    if (!check(driver_.tick(now_ms(), jobs)))
      return;
    end_step(std::move(jobs));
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
  if (failed_ || probe_waits_ || !leads())
    return;
  if (auto wait_ms = probe_again_ms_ - now_ms(); wait_ms > 0) {
    probe_waits_ = true;
    self_->delayed_send(self_, milliseconds(wait_ms), atom::probe_v,
                        atom::tick_v);
    return;
  }
  probe_again_ms_ = now_ms() + probe_interval_ms;
  storage::raft_driver::jobs jobs;
  if (!check(driver_.probe(now_ms(), jobs)))
    return;
  end_step(std::move(jobs));
  arm_timer();
}

void replica_state::arm_timer() {
  auto now = now_ms();
  // A deadline that a slow disk has put off comes back when the disk recovers.
  auto due = std::clamp(deadline_ms(), now + 1, now + 2 * wiring_.election_ms);
  if (!leads())
    due = election_check_ms(due, wiring_.heartbeat_ms, now);
  if (timer_ms_ != 0 && timer_ms_ <= due)
    return;
  timer_ms_ = due;
  self_->scheduled_send(self_, caf::actor_clock::time_point{milliseconds(due)},
                        atom::tick_v);
}

// -- handing over -------------------------------------------------------------

raft_index replica_state::transfer(uint64_t server) {
  if (server == 0)
    server = members_.best_heir();
  if (server == 0 || !members_.may_lead(server, is_stalled())
      || !can_hand_over() || is_handing_over() || resting_ != 0)
    return driver_.last();
  // Else what the subscribers have already is delivered again by the heir.
  resting_ = watchers_.size();
  auto rested = [this, server] {
    if (--resting_ == 0)
      begin_hand_over(server);
  };
  for (const auto& x : watchers_)
    self_
      ->request(caf::actor_cast<caf::actor>(x), rest_patience, atom::rest_v,
                shard_)
      .then(rested, [rested](const caf::error&) { rested(); });
  if (watchers_.empty())
    begin_hand_over(server);
  return driver_.last();
}

void replica_state::begin_hand_over(uint64_t server) {
  if (!members_.may_lead(server, is_stalled()) || !can_hand_over()
      || is_handing_over())
    return;
  heir_ = server;
  heir_deadline_ms_ = now_ms() + limits::hand_over_ms;
  self_->delayed_send(self_, milliseconds(limits::hand_over_ms), atom::tick_v);
  hand_over_when_equal();
}

/// libraft asks its heir once, and one that has not stored all by then ignores
/// it: so nothing is proposed until it has.
void replica_state::hand_over_when_equal() {
  if (heir_ == 0)
    return;
  if (!can_hand_over() || now_ms() >= heir_deadline_ms_) {
    heir_ = 0;
    return go_on();
  }
  if (driver_.match_of(heir_) != driver_.last())
    return;
  storage::raft_driver::jobs jobs;
  auto to = std::exchange(heir_, 0);
  lease_.asked_to_lead(to, now_us());
  renew_lease();
  // A refusal means that there is nothing to hand over any more.
  if (auto done = driver_.transfer(to, now_ms(), jobs); !done)
    return go_on();
  take(std::move(jobs));
  arm_timer();
}

/// Whoever was asked to take over, and neither does nor follows, may do so at
/// any time: there is no lease until it is back. The term of another leader
/// begins without it.
void replica_state::pass_on_without_lease() {
  auto asked_us = lease_.asked_us();
  auto patience_ms = heir_patience_elections * wiring_.election_ms;
  if (failed_ || !ready_ || asked_us == 0
      || now_us() < asked_us + patience_ms * 1'000
      || now_ms() < passed_on_ms_ + patience_ms)
    return;
  auto heir = members_.best_heir(&lease_);
  if (heir == 0 || is_handing_over())
    return;
  passed_on_ms_ = now_ms();
  transfer(heir);
}

// -- a stalled disk -----------------------------------------------------------

/// A node that lacks objects cannot serve, even if it knows all leaders.
void replica_state::tell_progress() {
  if (shard_ != shard_id{0} || !wiring_.map || wiring_.outlet == nullptr)
    return;
  if (is_stalled())
    catch_up_to_.reset();
  else if (ready_)
    catch_up_to_ = state_.applied();
  wiring_.map->note_objects(state_.applied(),
                            !catch_up_to_ || state_.applied() < *catch_up_to_);
}

/// Whether this disk has been very slow for a while, and most others have not.
bool replica_state::is_far_slower() {
  auto now = now_ms();
  auto delay_ms = stats_.disk.delay_ms(now);
  if (delay_ms < std::max(very_slow_ms, wiring_.election_ms)
      || delay_ms < disk_trial::advantage_min * members_.majority_delay_ms())
    kept_up_ms_ = now;
  return now - kept_up_ms_ >= disk_health::stall_ms;
}

void replica_state::leave_slow_disk() {
  if (wiring_.outlet == nullptr || !(is_far_slower() || is_stalled())) {
    trial_ = {};
    return;
  }
  if (!leads())
    return log_.abandon_all();
  if (is_handing_over() || resting_ != 0 || members_.best_heir() == 0)
    return;
  auto step = trial_.next(driver_.last(), driver_.visible(),
                          members_.stored_by_others(),
                          stats_.disk.delay_ms(now_ms()), now_ms());
  if (step == disk_trial::step::propose)
    propose_plain(storage::entry_type::barrier, {}, {});
  if (step != disk_trial::step::hand_over)
    return;
  note(std::string{"giving up the lead, because the disk is "}
       + (is_stalled() ? "stalled" : "slow"));
  wiring_.outlet->announce_disk(stats_.disk.delay_ms(now_ms()));
  transfer(members_.best_heir(&lease_));
}

/// A leader whose disk stalled just after its election never becomes ready.
bool replica_state::can_hand_over() const {
  return ready_ || (barrier_.value != 0 && is_stalled());
}

} // namespace eventd::actors
