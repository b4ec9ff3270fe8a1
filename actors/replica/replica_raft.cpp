// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a replica does for Raft: jobs, and who leads.

#include <algorithm>
#include <utility>

#include "actors/replica/replica_state.hpp"

namespace eventd::actors {

namespace {

/// A full follower answers messages with events no more often.
constexpr int64_t full_follower_answer_ms = 100;

} // namespace

// -- steps --------------------------------------------------------------------

void replica_state::take(storage::raft_driver::jobs jobs) {
  for (const auto& job : jobs) {
    if (job.truncate.value != 0)
      drop_from(job.truncate);
    for (const auto& record : job.records)
      log_.push({record});
  }
  if (failed_)
    return;
  EVENTD_ASSERT(driver_.last() == log_.last());
  if (copied_to_.value != 0 || copy_)
    forget_copy(jobs);
  write(std::move(jobs));
  sender_.send_messages();
  look_for_offer();
}

void replica_state::end_step(storage::raft_driver::jobs&& jobs) {
  take(std::move(jobs));
  check_role();
  advance();
}

/// Another leader's entries take the place of these.
void replica_state::drop_from(raft_index first) {
  if (first <= log_.below())
    return fail({ec::raft_failed, "a leader tries to remove entry "
                                    + std::to_string(first.value) + " of shard "
                                    + std::to_string(shard_.value)
                                    + ", which is committed"});
  log_.drop_from(first);
}

void replica_state::write(storage::raft_driver::jobs jobs) {
  for (auto& job : jobs) {
    auto takes_rows = held_.has_commands() || !job.rows.empty();
    auto settle = takes_rows ? take_held(job) : nullptr;
    store(std::move(job), [this, settle = std::move(settle)](uint64_t epoch) {
      if (settle)
        settle();
      storage::raft_driver::jobs more;
      if (check(driver_.written(epoch, now_ms(), more)))
        end_step(std::move(more));
    });
  }
}

void replica_state::receive(storage::raft_packet packet) {
  // To or from another life of a data directory.
  if (failed_ || packet.to != wiring_.server || packet.shard != shard_)
    return;
  if (wiring_.reserve && wiring_.reserve->spent()
      && !cut_events(packet.message))
    return;
  if (is_too_early(packet.message))
    return;
  // Whoever asks has not heard yet that this node stops, and goes on to lead.
  if (packet.message.kind == storage::raft_message_kind::timeout_now) {
    if (!members_.may_lead(wiring_.server, is_stalled()))
      return;
    sender_.asked_to_lead(packet.message.term);
  }
  storage::raft_driver::jobs jobs;
  auto kind = packet.message.kind;
  auto committed = packet.message.commit;
  auto term = packet.message.term;
  if (!check(driver_.receive(std::move(packet.message), now_ms(), jobs)))
    return;
  note_contact(kind, term, packet.from, packet.stamp_us);
  if (!catch_up_to_ && kind == storage::raft_message_kind::append)
    catch_up_to_ = committed;
  tell_progress();
  end_step(std::move(jobs));
  hand_over_when_equal();
  arm_timer();
}

/// Before it was started again it may have answered a leader, which now relies
/// on its not voting for another. Whoever was asked to take over may.
bool replica_state::is_too_early(const storage::raft_message& vote) const {
  return vote.kind == storage::raft_message_kind::vote && !vote.flag
         && now_ms() < started_ms_ + wiring_.election_ms;
}

/// What the read leases of leaders, this or another one, are made of.
void replica_state::note_contact(storage::raft_message_kind kind,
                                 raft_term term, uint64_t server,
                                 uint64_t stamp_us) {
  using kinds = storage::raft_message_kind;
  if (term != driver_.term() || stamp_us == 0)
    return;
  if (kind == kinds::append_answer && leads())
    lease_.heard(server, static_cast<int64_t>(stamp_us));
  else if ((kind == kinds::append || kind == kinds::install)
           && driver_.leader() == server)
    sender_.heard_leader(server, term, stamp_us);
}

void replica_state::renew_lease() {
  if (!wiring_.map)
    return;
  auto is_sure = leads() && ready_ && heir_ == 0;
  wiring_.map->set_lease(
    shard_, leads() ? driver_.term() : raft_term{},
    is_sure ? lease_.end_us(members_.servers(), wiring_.server) : 0);
}

/// A full follower takes entries up to the first with events, as if the network
/// had lost the rest: it knows its leader, and what frees space passes as long
/// as no events wait before it. The leader answers at once, so it hears of it
/// no more often than by heartbeats.
/// @returns false: the message is dropped
bool replica_state::cut_events(storage::raft_message& x) {
  auto first = std::find_if(x.records.begin(), x.records.end(),
                            [](const storage::log_record& record) {
                              return record.type == storage::entry_type::command
                                     && storage::holds_events(*record.payload);
                            });
  if (first == x.records.end())
    return true;
  if (now_ms() < cut_again_ms_)
    return false;
  cut_again_ms_
    = now_ms() + std::min(full_follower_answer_ms, wiring_.election_ms / 4);
  x.records.erase(first, x.records.end());
  x.n_records = static_cast<uint32_t>(x.records.size());
  // What a cut message does not hold it can not commit.
  x.commit = std::min(x.commit, x.index + x.n_records);
  return true;
}

/// What waited for a hand-over that came to nothing.
void replica_state::go_on() {
  std::erase_if(awaited_, [this](awaited_index& x) {
    if (x.deadline_ms > now_ms())
      return false;
    x.promise.deliver(
      to_caf(failure{ec::not_leader, "this replica is behind the others"}));
    return true;
  });
  if (failed_ || !ready_)
    return;
  pump();
  answer_places();
  answer_indexes();
}

// -- leadership ---------------------------------------------------------------

void replica_state::check_role() {
  if (failed_)
    return;
  if (barrier_.value != 0 && (!leads() || driver_.term() != barrier_term_))
    step_down();
  if (leads() && barrier_.value == 0) {
    lease_.restart();
    barrier_term_ = driver_.term();
    if (wiring_.outlet != nullptr)
      note("elected in term " + std::to_string(barrier_term_.value));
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
  barrier_ = {};
  ready_ = false;
  trial_ = {};
  auto why
    = to_caf(failure{ec::not_leader, "another node leads the shard now"});
  queue_.refuse_all(why);
  for (auto& x : std::exchange(places_, {}))
    x.promise.deliver(why);
  for (auto& x : std::exchange(confirms_, {}))
    x.deliver(why);
  for (auto& x : std::exchange(indexes_, {}))
    x.promise.deliver(why);
  confirming_ = {};
  for (auto& [server, promise] : std::exchange(promotions_, {}))
    promise.deliver(why);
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
  if (told_owner_ == owner)
    return;
  told_owner_ = owner;
  wiring_.map->set(shard_, owner);
  for (const auto& x : watchers_)
    self_->send(x, atom::lead_v, shard_, owner);
}

void replica_state::watch(shard_watcher_actor watcher) {
  watchers_.push_back(watcher);
  // Who hears that it leads knows what is stored.
  if (shard_ == shard_id{0})
    tell_all_resources();
  self_->send(watcher, atom::lead_v, shard_, told_owner_.value_or(0));
}

void replica_state::tell_all_resources() {
  for (const auto& x : watchers_) {
    self_->send(x, atom::reload_v);
    for (const auto& [key, row] : state_.resources())
      self_->send(x, atom::changed_v, key, shared_bytes{row.document},
                  row.index);
    // What was removed since the last change counts, too: no key, only an
    // index.
    self_->send(x, atom::changed_v, std::string{}, shared_bytes{},
                state_.applied());
    self_->send(x, atom::reload_v);
  }
}

void replica_state::tell_resource(const storage::command& command,
                                  raft_index index) {
  if (auto* put = std::get_if<storage::put_resource>(&command))
    for (const auto& x : watchers_)
      self_->send(x, atom::changed_v, put->key,
                  shared_bytes{state_.resources().at(put->key).document},
                  index);
  else if (auto* gone = std::get_if<storage::remove_resource>(&command))
    for (const auto& x : watchers_)
      self_->send(x, atom::changed_v, gone->key, shared_bytes{}, index);
}

/// One barrier answers all that asked before it was proposed.
caf::result<raft_index> replica_state::confirm() {
  if (!ready_)
    return not_leading();
  if (members_.is_alone())
    return state_.applied();
  auto promise = self_->make_response_promise<raft_index>();
  confirms_.push_back(promise);
  answer_indexes();
  return promise;
}

caf::result<raft_index> replica_state::await(raft_index index) {
  if (awaited_.size() >= limits::link_calls_max)
    return to_caf(failure{ec::overloaded,
                          "too many requests are waiting for this replica"});
  auto promise = self_->make_response_promise<raft_index>();
  awaited_.push_back({index, promise, now_ms() + limits::owner_patience_ms});
  answer_indexes();
  return promise;
}

void replica_state::answer_indexes() {
  auto answer = [this](awaited_index& x) {
    if (state_.applied() < x.at)
      return false;
    x.promise.deliver(x.at);
    return true;
  };
  std::erase_if(indexes_, answer);
  std::erase_if(awaited_, answer);
  if (confirms_.empty() || is_handing_over() || state_.applied() < confirming_)
    return;
  propose_plain(storage::entry_type::barrier, {}, std::exchange(confirms_, {}));
  confirming_ = driver_.last();
}

caf::result<raft_index>
replica_state::change(const std::string& configuration) {
  if (!ready_)
    return not_leading();
  auto promise = self_->make_response_promise<raft_index>();
  propose_plain(storage::entry_type::change, configuration, {promise});
  return promise;
}

/// A server that does not vote gets all entries like the others: libraft's own
/// rounds of catching up add nothing but an end that an idle log never reaches.
caf::result<raft_index> replica_state::promote(uint64_t server) {
  if (!ready_)
    return not_leading();
  std::erase_if(promotions_, [server](auto& x) {
    if (x.first == server)
      x.second.deliver(
        to_caf(failure{ec::timeout, "a newer request has replaced this one"}));
    return x.first == server;
  });
  auto promise = self_->make_response_promise<raft_index>();
  promotions_.emplace_back(server, promise);
  check_promotions();
  return promise;
}

void replica_state::check_promotions() {
  std::erase_if(promotions_, [this](auto& x) {
    if (!members_.is_up_to_date(x.first))
      return false;
    x.second.deliver(driver_.match_of(x.first));
    return true;
  });
}

/// Answers when the entry is applied.
void replica_state::propose_plain(storage::entry_type type, std::string payload,
                                  std::vector<index_promise> whom) {
  auto before = driver_.last();
  auto done = submit(type, std::move(payload));
  // It went before what waits for room.
  if (done)
    for (auto& x : places_)
      if (x.after > before)
        x.after = x.after + 1;
  for (auto& x : whom) {
    if (done && driver_.last() > before)
      indexes_.push_back({before + 1, std::move(x), 0});
    else
      x.deliver(to_caf(done ? failure{ec::internal} : done.error()));
  }
}

} // namespace eventd::actors
