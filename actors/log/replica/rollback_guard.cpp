// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/replica/rollback_guard.hpp"

#include "actors/cluster/fitness.hpp"

namespace eventd::actors {

namespace {

using message_kind = storage::raft_message_kind;

/// How long a start waits for a peer without a connection. Nodes dial each
/// other at least once a second.
constexpr int64_t absent_peer_wait_ms = 2'000;

/// The same for a peer that is connected. It may still be opening its shards.
constexpr int64_t silent_peer_wait_ms = 5'000;

/// An election without all peers skips terms. If it follows a rollback that
/// nobody has noticed, its entries then differ from the lost ones by their
/// term, and the absent peer can tell. The lost history may have skipped terms
/// too, so the number is random.
uint64_t terms_to_skip(int64_t now_us) {
  return 100 + static_cast<uint64_t>(now_us) % 997;
}

} // namespace

rollback_guard::rollback_guard(replica_host& host, storage::raft_driver& driver,
                               raft_sender& sender)
  : host_(host), driver_(driver), sender_(sender) {
  if (ledger_ == nullptr)
    return;
  phase_ = phase::starting;
  if (ledger_->promised_ms() > wiring_.election_ms)
    abstains_until_ms_ = host_.now_ms() + ledger_->promised_ms();
  follow_ledger();
}

bool rollback_guard::admit(const storage::raft_packet& packet) {
  // A packet for another server is meant for an earlier directory of this node.
  auto is_ours = packet.to == wiring_.server;
  if (ledger_ == nullptr)
    return is_ours;
  if (is_ours && packet.election_ms != 0 && ledger_->check(packet))
    host_.warn("the data directory was rolled back: node "
               + std::to_string(storage::node_of(packet.from))
               + " has seen writes that it no longer has");
  follow_ledger();
  const auto& message = packet.message;
  if (message.kind >= message_kind::survey) {
    take_survey(packet);
    return false;
  }
  if (is_ours && phase_ == phase::starting) {
    needed_since_ms_ = needed_since_ms_.value_or(host_.now_ms());
    has_heard_leader_ = has_heard_leader_ || message.kind != message_kind::vote;
  }
  if (!is_ours || voice() == raft_sender::voice::silent)
    return false;
  if (message.kind == message_kind::vote)
    return may_elect(peer_survey::end_of(message));
  return message.kind != message_kind::timeout_now
         || voice() == raft_sender::voice::full;
}

/// The replica of another shard may have noticed a rollback or a divergence.
void rollback_guard::follow_ledger() {
  if (ledger_->has_diverged()) {
    phase_ = phase::diverged;
  } else if (phase_ <= phase::open
             && (ledger_->rolled_back_shards() & bit_of(wiring_.shard)) != 0) {
    phase_ = phase::surveying;
    survey_ = {};
  }
  sender_.set_voice(voice());
}

void rollback_guard::take_survey(const storage::raft_packet& packet) {
  if (packet.message.kind == message_kind::survey)
    sender_.send(describe(message_kind::survey_answer, packet.from));
  if (packet.to == wiring_.server && is_busy())
    survey_.add(packet.message);
}

storage::raft_message rollback_guard::describe(message_kind kind,
                                               uint64_t peer) const {
  storage::raft_message own;
  own.kind = kind;
  own.peer = peer;
  own.term = driver_.term();
  // Nobody must wait for a log that will never be elected.
  if (phase_ == phase::diverged)
    return own;
  own.index = driver_.last();
  own.index_term = driver_.position_at(own.index).term;
  // `commit` names a committed entry of `index_term`, if there is one.
  if (auto committed = driver_.position_at(driver_.visible());
      committed.term == own.index_term)
    own.commit = committed.index;
  own.configuration = driver_.configuration();
  own.candidate = driver_.leader();
  own.flag = phase_ == phase::open;
  return own;
}

storage::raft_driver::jobs rollback_guard::advance() {
  storage::raft_driver::jobs jobs;
  if (ledger_ == nullptr)
    return jobs;
  auto now = host_.now_ms();
  if (abstains_until_ms_ != 0 && now >= abstains_until_ms_) {
    abstains_until_ms_ = 0;
    ledger_->end_old_promise(wiring_.election_ms);
  }
  follow_ledger();
  if (phase_ == phase::open || phase_ == phase::diverged)
    return jobs;
  survey_.add(describe(message_kind::survey, wiring_.server));
  auto said = survey_.sum_up();
  if (now >= next_survey_ms_) {
    next_survey_ms_ = now + survey_ms / 2;
    for (auto voter : said.voters)
      if (storage::node_of(voter) != storage::node_of(wiring_.server))
        sender_.send(describe(message_kind::survey, voter));
  }
  if (phase_ == phase::starting)
    end_start(said, jobs);
  else
    recover(said, jobs);
  sender_.set_voice(voice());
  return jobs;
}

void rollback_guard::end_start(const peer_survey::summary& said,
                               storage::raft_driver::jobs& jobs) {
  auto now = host_.now_ms();
  int64_t wait_ms = 0;
  auto is_needed = said.has_majority();
  for (auto voter : said.missing) {
    auto node = storage::node_of(voter);
    if (!wiring_.outlet->connected(node))
      wait_ms = std::max(wait_ms, absent_peer_wait_ms);
    else if (wiring_.outlet->version(node) >= feature::control_links)
      wait_ms = silent_peer_wait_ms;
    else // An older node answers no survey.
      is_needed = true;
  }
  // The wait does not run while the network is down.
  if (is_needed && !needed_since_ms_)
    needed_since_ms_ = now;
  if (now < needed_since_ms_.value_or(now) + wait_ms)
    return;
  phase_ = phase::open;
  if (wait_ms > 0 && said.has_majority() && !said.has_leader
      && !has_heard_leader_)
    host_.check(driver_.skip_to(std::max(said.term, driver_.term())
                                  + terms_to_skip(host_.now_us()),
                                now, jobs));
}

void rollback_guard::recover(const peer_survey::summary& said,
                             storage::raft_driver::jobs& jobs) {
  if (phase_ == phase::catching_up
      && driver_.position_at(driver_.visible()).term >= fence_
      && driver_.visible() >= driver_.start().index) {
    phase_ = phase::open;
    ledger_->note_recovered(wiring_.shard);
    return host_.note("has caught up after the rollback, and votes again");
  }
  if (!said.is_conclusive() || said.voters.empty())
    return;
  if (phase_ == phase::catching_up) {
    // The newest log may have been lost since the last survey.
    floor_ = std::min(floor_, said.newest);
    return;
  }
  phase_ = phase::catching_up;
  floor_ = said.newest;
  // The new term makes forgotten votes harmless. It also deposes a leader that
  // counts on entries which this replica no longer has.
  fence_ = std::max(said.term, driver_.term()) + 1;
  abstains_until_ms_
    = std::max(abstains_until_ms_, host_.now_ms() + wiring_.election_ms);
  host_.check(driver_.skip_to(fence_, host_.now_ms(), jobs));
}

void rollback_guard::note_caught_up() {
  if (ledger_ != nullptr && phase_ == phase::open
      && !std::exchange(has_caught_up_, true))
    ledger_->note_caught_up(wiring_.shard);
}

bool rollback_guard::may_elect(storage::log_position end) const {
  return abstains_until_ms_ == 0 && (phase_ == phase::open || end >= floor_);
}

raft_sender::voice rollback_guard::voice() const {
  if (phase_ != phase::open && phase_ != phase::catching_up)
    return raft_sender::voice::silent;
  return !is_busy() || may_elect(driver_.position_at(driver_.last()))
           ? raft_sender::voice::full
           : raft_sender::voice::follower;
}

} // namespace eventd::actors
