// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a replica does for Raft: steps of the driver, who leads, and handing the
// lead over, on request or because its disk is stalled.

#include <random>

#include "actors/base/text/debug_log.hpp"
#include "actors/log/replica/raft_timer.hpp"
#include "actors/log/replica/replica_state.hpp"

namespace eventd::actors {

namespace {

/// Election time-outs that an heir may be silent.
constexpr int64_t heir_patience_elections = 5;

/// Between two probes of the followers. Connections that come about together
/// ask for one each.
constexpr int64_t probe_interval_ms = 10;

/// The candidate and then a voter sync their votes, and each of them may first
/// wait for a sync that is under way.
constexpr int64_t syncs_per_election = 4;

} // namespace

// -- steps --------------------------------------------------------------------

void replica_state::take(storage::raft_driver::jobs jobs) {
  for (const auto& job : jobs) {
    if (job.truncate.value != 0)
      drop_from(job.truncate);
    for (const auto& record : job.records)
      log_.push({record});
  }
  if (host_.has_failed())
    return;
  EVENTD_ASSERT(driver_.last() == log_.last());
  fetcher_.forget_copy(jobs);
  write(std::move(jobs));
  sender_.send_messages();
  fetcher_.look_for_offer();
}

void replica_state::end_step(storage::raft_driver::jobs&& jobs) {
  take(std::move(jobs));
  check_role();
  advance();
}

/// Another leader's entries take the place of these.
void replica_state::drop_from(raft_index first) {
  if (first <= log_.below())
    return host_.fail({ec::raft_failed, "a leader tries to remove entry "
                                          + std::to_string(first.value)
                                          + " of shard "
                                          + std::to_string(shard_.value)
                                          + ", which is committed"});
  log_.drop_from(first);
}

void replica_state::write(storage::raft_driver::jobs jobs) {
  for (auto& job : jobs) {
    auto settle = applier_.take_held_if_due(job);
    host_.store(std::move(job),
                [this, settle = std::move(settle)](uint64_t epoch) {
                  if (settle)
                    settle();
                  storage::raft_driver::jobs more;
                  if (host_.check(driver_.written(epoch, host_.now_ms(), more)))
                    end_step(std::move(more));
                });
  }
}

/// Cuts off the entries that the disk has no room for.
/// @returns false if the whole message is dropped
bool replica_state::fit_to_disk(storage::raft_message& append) {
  if (host_.refuses_events()) {
    auto commit = append.commit;
    auto held = fetcher_.count_held(append);
    // On a busy shard, newer entries would use up each turn at the gate.
    if (auto end = append.index + static_cast<uint64_t>(held);
        append.index <= driver_.last() && driver_.last() < end)
      gate_.end_backoff();
    if (!gate_.cut_events(append, host_.refuses_commands(), host_.now_ms(),
                          held))
      return false;
    auto taken = append.index <= driver_.last() ? append.n_records : 0;
    if (commit > driver_.last() + taken) {
      room_.ask(append.peer);
      if (shard_ == shard_id{0} && wiring_.map)
        wiring_.map->fall_behind(commit);
    }
  }
  for (const auto& record : append.records)
    host_.use_room(record.payload->size());
  return true;
}

/// Returns whether the driver gets the packet, perhaps with fewer entries.
bool replica_state::admit(storage::raft_packet& packet) {
  auto& message = packet.message;
  if (const auto* ledger = host_.ledger();
      packet.to == wiring_.server && !(ledger && ledger->has_diverged())
      && driver_.is_contradicted_by(message, log_.below())) {
    host_.diverge(packet.from, driver_.last());
    return false;
  }
  if (!guard_.admit(packet)) {
    advance_guard();
    return false;
  }
  if (message.kind == storage::raft_message_kind::append)
    return fit_to_disk(message);
  if (message.kind == storage::raft_message_kind::vote)
    return !gate_.is_too_early(message, host_.now_ms());
  if (message.kind != storage::raft_message_kind::timeout_now)
    return true;
  // The leader has not heard yet that this node stops, or has got its lease
  // back from the answer to a later message. It goes on leading.
  if (!members_.may_lead(wiring_.server, host_.is_stalled())
      || sender_.is_overtaken(packet))
    return false;
  sender_.asked_to_lead(message.term);
  EVENTD_DEBUG(
    "shard {}: election: node {} transfers its leadership to this one",
    shard_.value, storage::node_of(packet.from));
  return true;
}

void replica_state::advance_guard() {
  if (auto jobs = guard_.advance(); !jobs.empty())
    end_step(std::move(jobs));
}

void replica_state::receive(storage::raft_packet packet) {
  if (host_.has_failed() || packet.shard != shard_)
    return;
  sender_.heard_timeout(packet.from, packet.election_ms);
  if (!admit(packet))
    return arm_timer();
  storage::raft_driver::jobs jobs;
  auto kind = packet.message.kind;
  auto committed = packet.message.commit;
  auto term = packet.message.term;
  auto lacked = std::min(packet.message.rejected, packet.message.index + 1);
  if (!host_.check(driver_.receive(std::exchange(packet.message, {}),
                                   host_.now_ms(), jobs)))
    return;
  note_contact(kind, term, packet);
  if (kind == storage::raft_message_kind::append_answer
      && term == driver_.term())
    sender_.heard_follower(packet.from, lacked, packet.stamp_us);
  if (term != logged_term_ && kind == storage::raft_message_kind::append
      && term == driver_.term()) {
    logged_term_ = term;
    EVENTD_DEBUG("shard {}: node {} leads in term {}", shard_.value,
                 storage::node_of(packet.from), term.value);
  }
  if (!catch_up_to_ && kind == storage::raft_message_kind::append)
    catch_up_to_ = committed;
  if (kind == storage::raft_message_kind::append
      && driver_.visible() >= committed
      && driver_.known_term(committed) == driver_.term())
    guard_.note_caught_up();
  tell_progress();
  end_step(std::move(jobs));
  hand_over_when_equal();
  arm_timer();
}

/// What the read leases of leaders, this or another one, are made of.
void replica_state::note_contact(storage::raft_message_kind kind,
                                 raft_term term,
                                 const storage::raft_packet& packet) {
  using kinds = storage::raft_message_kind;
  if (term != driver_.term() || packet.stamp_us == 0)
    return;
  if ((kind == kinds::append_answer || kind == kinds::keepalive_answer)
      && leads())
    lease_.heard(packet.from, static_cast<int64_t>(packet.stamp_us),
                 packet.election_ms);
  else if ((kind == kinds::append || kind == kinds::install
            || kind == kinds::keepalive)
           && driver_.leader() == packet.from)
    sender_.heard_leader(packet.from, term, packet.stamp_us,
                         kind == kinds::keepalive);
}

void replica_state::renew_lease() {
  if (!wiring_.map)
    return;
  auto is_sure = leads() && ready_ && heir_ == 0;
  wiring_.map->set_lease(
    shard_, leads() ? driver_.term() : raft_term{},
    is_sure ? lease_.end_us(members_.servers(), wiring_.server) : 0);
}

/// On slow disks, an election gets the time that its syncs need. Otherwise the
/// next one would always begin first. While the disk hangs, none begins.
int64_t replica_state::deadline_ms() const {
  auto due = driver_.deadline_ms();
  if (leads())
    return heartbeat_time_ms(due, sender_.heartbeat_ms());
  auto delay_ms = wiring_.stats->disk.delay_ms(host_.now_ms());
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

void replica_state::arm_timer() {
  auto now = host_.now_ms();
  // A deadline that a slow disk has put off comes back when the disk recovers.
  auto due = std::clamp(deadline_ms(), now + 1, now + 2 * wiring_.election_ms);
  if (!leads())
    due = election_check_ms(due, wiring_.heartbeat_ms, now);
  if (guard_.is_busy())
    due = std::min(due, now + rollback_guard::survey_ms);
  if (timer_ms_ != 0 && timer_ms_ <= due)
    return;
  timer_ms_ = due;
  self_->scheduled_send(
    self_, caf::actor_clock::time_point{std::chrono::milliseconds(due)},
    atom::tick_v);
}

void replica_state::tick() {
  if (std::exchange(pump_waits_, false) && !host_.has_failed())
    pump();
  hand_over_when_equal();
  // Timers that were armed before one was brought forward come late.
  if (host_.has_failed() || host_.now_ms() < timer_ms_)
    return;
  timer_ms_ = 0;
  advance_guard();
  if (host_.now_ms() >= deadline_ms()) {
    // A leader's asks all followers, as a probe does.
    probe_again_ms_ = host_.now_ms() + probe_interval_ms;
    storage::raft_driver::jobs jobs;
    if (!host_.check(driver_.tick(host_.now_ms(), jobs)))
      return;
    if (driver_.role() == storage::raft_role::candidate)
      EVENTD_DEBUG("shard {}: election: asking for votes, because no leader of "
                   "term {} was heard within the election timeout",
                   shard_.value, driver_.term().value);
    end_step(std::move(jobs));
    requests_.check_promotions(members_, driver_);
    pass_on_without_lease();
  }
  go_on();
  if (ready_ && !stopping_ && !is_handing_over())
    time_.tick();
  leave_slow_disk();
  tell_progress();
  arm_timer();
}

/// Else what is lost shows at the next heartbeat only. Of two probes in less
/// time than an answer takes, the second would make libraft take the follower
/// for silent, and wait for it.
void replica_state::probe() {
  advance_guard();
  if (host_.has_failed() || probe_waits_ || !leads())
    return;
  if (auto wait_ms = probe_again_ms_ - host_.now_ms(); wait_ms > 0) {
    probe_waits_ = true;
    self_->delayed_send(self_, std::chrono::milliseconds(wait_ms),
                        atom::connected_v, atom::tick_v);
    return;
  }
  probe_again_ms_ = host_.now_ms() + probe_interval_ms;
  storage::raft_driver::jobs jobs;
  if (!host_.check(driver_.probe(host_.now_ms(), jobs)))
    return;
  end_step(std::move(jobs));
  arm_timer();
}

/// What waited for a hand-over that came to nothing.
void replica_state::go_on() {
  requests_.expire(host_.now_ms());
  if (host_.has_failed() || !ready_)
    return;
  pump();
  if (ready_)
    requests_.answer_places(applier_, driver_.term(), queue_);
  answer_indexes();
}

// -- leadership ---------------------------------------------------------------

void replica_state::check_role() {
  if (host_.has_failed())
    return;
  if (barrier_.value != 0 && (!leads() || driver_.term() != barrier_term_))
    step_down();
  if (leads() && barrier_.value == 0) {
    lease_.restart();
    barrier_term_ = driver_.term();
    if (wiring_.outlet != nullptr)
      host_.note("elected in term " + std::to_string(barrier_term_.value));
    barrier_ = driver_.last() + 1;
    submit(storage::entry_type::barrier, {});
    arm_timer();
  }
  renew_lease();
  publish();
}

/// What was not proposed is refused for sure; what was proposed stays until it
/// is committed or truncated.
void replica_state::step_down() {
  EVENTD_DEBUG("shard {}: stepping down, because {}", shard_.value,
               driver_.term() != barrier_term_
                 ? "another node has begun a later term"
                 : "this node has lost its majority or its vote");
  barrier_ = {};
  ready_ = false;
  trial_ = {};
  sender_.step_down();
  auto why
    = to_caf(failure{ec::not_leader, "another node leads the shard now"});
  queue_.refuse_all(why);
  requests_.refuse_all(why, std::exchange(confirms_, {}));
  confirming_ = {};
  cursors_.refuse_all(why);
}

void replica_state::publish() {
  if (!wiring_.map)
    return;
  if (auto at = driver_.configuration_index();
      std::exchange(told_servers_at_, at) != at)
    wiring_.map->note_change();
  uint64_t owner = 0;
  if (leads())
    owner = ready_ && !stopping_ ? wiring_.map->self() : 0;
  else if (auto leader = driver_.leader(); leader != 0)
    owner = storage::node_of(leader);
  watchers_.tell_owner(owner, *wiring_.map);
}

// -- handing over -------------------------------------------------------------

raft_index replica_state::transfer(uint64_t server) {
  if (server == 0)
    server = members_.best_heir();
  if (server == 0 || !members_.may_lead(server, host_.is_stalled())
      || !can_hand_over() || is_handing_over()
      || watchers_.are_coming_to_rest())
    return driver_.last();
  // Else what the subscribers have already is delivered again by the heir.
  watchers_.rest([this, server] { begin_hand_over(server); });
  return driver_.last();
}

void replica_state::begin_hand_over(uint64_t server) {
  if (!members_.may_lead(server, host_.is_stalled()) || !can_hand_over()
      || is_handing_over())
    return;
  heir_ = server;
  heir_deadline_ms_ = host_.now_ms() + limits::hand_over_ms;
  self_->delayed_send(self_, std::chrono::milliseconds(limits::hand_over_ms),
                      atom::tick_v);
  hand_over_when_equal();
}

/// libraft asks its heir once, and one that has not stored all by then ignores
/// it: so nothing is proposed until it has.
void replica_state::hand_over_when_equal() {
  if (heir_ == 0)
    return;
  if (!can_hand_over() || host_.now_ms() >= heir_deadline_ms_) {
    heir_ = 0;
    return go_on();
  }
  if (driver_.match_of(heir_) != driver_.last())
    return;
  storage::raft_driver::jobs jobs;
  auto to = std::exchange(heir_, 0);
  lease_.asked_to_lead(to, host_.now_us());
  renew_lease();
  // A refusal means that there is nothing to hand over any more.
  if (auto done = driver_.transfer(to, host_.now_ms(), jobs); !done)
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
  if (host_.has_failed() || !ready_ || asked_us == 0
      || host_.now_us() < asked_us + patience_ms * 1'000
      || host_.now_ms() < passed_on_ms_ + patience_ms)
    return;
  auto heir = members_.best_heir(&lease_);
  if (heir == 0 || is_handing_over())
    return;
  passed_on_ms_ = host_.now_ms();
  transfer(heir);
}

// -- a stalled disk -----------------------------------------------------------

/// Whether this disk has been very slow for a while, and most others have not.
bool replica_state::is_far_slower() {
  auto now = host_.now_ms();
  auto delay_ms = wiring_.stats->disk.delay_ms(now);
  if (delay_ms < std::max(very_slow_disk_ms, wiring_.election_ms)
      || delay_ms < disk_trial::advantage_min * members_.majority_delay_ms())
    kept_up_ms_ = now;
  return now - kept_up_ms_ >= disk_health::stall_ms;
}

void replica_state::leave_slow_disk() {
  if (wiring_.outlet == nullptr || !(is_far_slower() || host_.is_stalled())) {
    trial_ = {};
    return;
  }
  if (!leads())
    return log_.abandon_all();
  if (is_handing_over() || watchers_.are_coming_to_rest()
      || members_.best_heir() == 0)
    return;
  auto step = trial_.next(
    driver_.last(), driver_.visible(), members_.stored_by_others(),
    wiring_.stats->disk.delay_ms(host_.now_ms()), host_.now_ms());
  if (step == disk_trial::step::propose)
    propose_plain(storage::entry_type::barrier, {}, {});
  if (step != disk_trial::step::hand_over)
    return;
  host_.note(std::string{"giving up the lead, because the disk is "}
             + (host_.is_stalled() ? "stalled" : "slow"));
  wiring_.outlet->announce_disk(wiring_.stats->disk.delay_ms(host_.now_ms()));
  transfer(members_.best_heir(&lease_));
}

/// A leader whose disk stalled just after its election never becomes ready.
bool replica_state::can_hand_over() const {
  return ready_ || (barrier_.value != 0 && host_.is_stalled());
}

} // namespace eventd::actors
