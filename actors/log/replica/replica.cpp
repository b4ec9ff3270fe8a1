// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a replica does with requests, and with committed entries.

#include "actors/log/replica/replica_state.hpp"

#include "actors/cluster/fitness.hpp"
#include "actors/log/replica/trim_pause.hpp"

namespace eventd::actors {

replica_state::replica_state(shard_actor::pointer self, replica_wiring wiring,
                             storage::recovered_shard& recovered)
  : self_(self), host_(self, std::move(wiring)),
    driver_(std::move(recovered.driver)),
    applier_(host_, driver_, std::move(recovered.state), queue_, watchers_),
    log_(std::min(std::max(state_.applied(), driver_.start().index),
                  driver_.last()),
         wiring_.outlet != nullptr),
    fetcher_(host_, driver_, log_, applier_, recovered,
             std::bind_front(&replica_state::install, this)) {
  for (auto& record : recovered.unapplied)
    log_.push({std::move(record)});
  take(std::move(recovered.jobs));
  check_role();
  arm_timer();
}

// -- proposing ----------------------------------------------------------------

caf::result<proposed> replica_state::propose(shared_bytes payload) {
  if (stopping_)
    return to_caf(failure{ec::shutting_down, "the node stops"});
  if (!ready_)
    return to_caf(failure{ec::not_leader, "the shard has no leader yet"});
  if (payload.data->starts_with(
        static_cast<char>(storage::payload_kind::trim_channel))
      && are_trims_paused())
    return to_caf(failure{ec::conflict, "a node is preparing a backup"});
  auto bytes = payload.data->size();
  // Commands always pass, because trims and cursors make room.
  if (!host_.room().disks_have_room() && storage::needs_room(*payload.data)) {
    // A slow disk does not show what waits for it, here and in other shards.
    auto shards = wiring_.map ? wiring_.map->shards() : 1;
    auto pending = shards * (queue_.bytes() + log_.inflight_bytes());
    if (auto ok
        = host_.room().admit({}, {payload.overdraft_bytes}, bytes, pending);
        !ok)
      return to_caf(ok.error());
  }
  if (auto ok = queue_.admit(*payload.data); !ok)
    return to_caf(ok.error());
  host_.use_room(bytes);
  auto promise = self_->make_response_promise<proposed>();
  queue_.push(std::move(payload), promise);
  // Proposals that wait in the mailbox share one write, and one message to each
  // follower.
  if (self_->mailbox().empty())
    pump();
  else if (!std::exchange(pump_waits_, true))
    self_->send(self_, atom::tick_v);
  return promise;
}

bool replica_state::are_trims_paused() const {
  return std::ranges::any_of(members_.servers(), [this](const auto& x) {
    return pauses_trims(
      state_.cursor_of(trim_pause_row(storage::node_of(x.id))),
      wiring_.wall_ms());
  });
}

size_t replica_state::inflight_entries_max() const {
  static_assert(limits::shard_inflight_entries_max < caught_up_lag_max);
  return host_.is_disk_full() ? limits::shard_newest_entries
                              : limits::shard_inflight_entries_max;
}

void replica_state::pump() {
  if (!queue_.empty() && !is_handing_over())
    if (auto next = queue_.take(log_, inflight_entries_max()); !next.empty())
      submit(std::move(next));
}

result<void> replica_state::submit(storage::entry_type type,
                                   std::string payload) {
  auto bytes = std::make_shared<const std::string>(std::move(payload));
  return submit({entry{{type, {}, std::move(bytes)}}});
}

result<void> replica_state::submit(std::vector<entry> xs) {
  std::vector<storage::log_record> records;
  records.reserve(xs.size());
  for (const auto& x : xs)
    records.push_back(x.record);
  storage::raft_driver::jobs jobs;
  if (auto done = driver_.submit(std::move(records), host_.now_ms(), jobs);
      !done) {
    auto why = done.error();
    if (why == ec::raft_failed)
      host_.fail(why);
    for (auto& x : xs)
      queue_.refuse(x, why);
    return why;
  }
  auto now = host_.now_us();
  for (auto& x : xs) {
    x.record.term = driver_.term();
    x.proposed_us = now;
    log_.push(std::move(x));
  }
  EVENTD_ASSERT(driver_.last() == log_.last());
  write(std::move(jobs));
  if (!host_.has_failed())
    sender_.send_messages();
  return {};
}

/// Answers when the entry is applied.
void replica_state::propose_plain(storage::entry_type type, std::string payload,
                                  std::vector<index_promise> whom) {
  auto before = driver_.last();
  auto done = submit(type, std::move(payload));
  if (done)
    requests_.on_overtaken(before);
  for (auto& x : whom) {
    if (done && driver_.last() > before)
      requests_.add_own(before + 1, std::move(x));
    else
      x.deliver(to_caf(done ? failure{ec::internal} : done.error()));
  }
}

caf::result<caf::unit_t> replica_state::commit_cursor(cursor_commit x) {
  if (stopping_)
    return to_caf(failure{ec::shutting_down, "the node stops"});
  // What waits here until this node leads would be older than what is stored.
  if (!leads())
    return not_leading();
  return cursors_.commit(std::move(x), ready_);
}

// -- applying -----------------------------------------------------------------

void replica_state::advance() {
  if (host_.has_failed() || loading_)
    return;
  auto wants_more = sender_.is_majority_far(members_.servers())
                    && log_.last() - log_.below() < inflight_entries_max() / 2;
  if (applier_.apply_committed(log_, wants_more)) {
    if (!ready_ && barrier_.value != 0 && state_.applied() >= barrier_) {
      ready_ = true;
      time_.start();
      guard_.note_caught_up();
      renew_lease();
      publish();
    }
    if (ready_)
      requests_.answer_places(applier_, driver_.term(), queue_);
    answer_indexes();
    pump();
  } else if (host_.has_failed()) {
    return;
  }
  // Also if nothing is new: the disk may have become full since.
  applier_.move_start_if_far(members_);
}

void replica_state::install(storage::raft_driver::jobs jobs,
                            std::optional<raft_index> snapshot) {
  if (!snapshot)
    return write(std::move(jobs));
  loading_ = true;
  log_.restart_after(*snapshot);
  auto last_job = std::move(jobs.back());
  jobs.pop_back();
  write(std::move(jobs));
  applier_.write_held(); // Of the state that the snapshot's takes the place of.
  host_.store(std::move(last_job), [this](uint64_t epoch) {
    storage::raft_driver::jobs more;
    if (!host_.check(driver_.written(epoch, host_.now_ms(), more)))
      return;
    take(std::move(more));
    load_state();
  });
}

void replica_state::load_state() {
  self_->request(wiring_.reader, caf::infinite, atom::load_v, shard_)
    .then(
      [this](std::shared_ptr<storage::shard_state>& x) {
        applier_.replace_state(std::move(*x), log_.below());
        loading_ = false;
        fetcher_.finish();
        watchers_.tell_all_resources(state_);
        answer_indexes();
        advance();
      },
      [this](const caf::error& why) { host_.fail(from_caf(why)); });
}

// -- other requests -----------------------------------------------------------

caf::result<channel_place> replica_state::place(channel_id channel,
                                                bool is_for_schedule) {
  // Nothing of the channel passes until it begins at the place answered.
  if (is_for_schedule)
    queue_.block_schedule(channel);
  else
    queue_.block(channel);
  auto after = driver_.last() + queue_.size();
  if (!leads())
    return not_leading();
  if (!ready_ && after < barrier_)
    after = barrier_;
  auto promise = self_->make_response_promise<channel_place>();
  requests_.add_place({after, channel, promise, is_for_schedule});
  if (ready_)
    requests_.answer_places(applier_, driver_.term(), queue_);
  return promise;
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
  if (requests_.is_full())
    return to_caf(failure{ec::overloaded,
                          "too many requests are waiting for this replica"});
  auto promise = self_->make_response_promise<raft_index>();
  requests_.add_awaited(index, promise, host_.now_ms());
  answer_indexes();
  return promise;
}

caf::result<raft_index> replica_state::move_start(raft_index to,
                                                  bool passes_followers) {
  if (host_.has_failed() || loading_ || fetcher_.is_installing())
    return to_caf(failure{ec::not_ready, "this replica is installing a copy"});
  to = std::min({to, state_.applied(), driver_.visible()});
  if (!passes_followers)
    to = members_.held_back(to, false);
  if (to > driver_.start().index
      && wiring_.stats->copies.is_pinned(shard_, host_.now_ms(), false))
    return to_caf(failure{ec::conflict, "another node is copying the shard"});
  if (to > driver_.start().index)
    applier_.move_start({to});
  auto promise = self_->make_response_promise<raft_index>();
  applier_.when_written([promise, start = driver_.start().index]() mutable {
    promise.deliver(start);
  });
  return promise;
}

void replica_state::answer_indexes() {
  requests_.answer_indexes(state_.applied());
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
  auto promise = self_->make_response_promise<raft_index>();
  requests_.add_promotion(server, promise);
  requests_.check_promotions(members_, driver_);
  return promise;
}

/// A node that lacks objects cannot serve, even if it knows all leaders.
void replica_state::tell_progress() {
  if (shard_ != shard_id{0} || !wiring_.map || wiring_.outlet == nullptr)
    return;
  if (host_.is_stalled())
    catch_up_to_.reset();
  else if (ready_)
    catch_up_to_ = state_.applied();
  wiring_.map->note_objects(state_.applied(),
                            !catch_up_to_ || state_.applied() < *catch_up_to_);
}

result<uint64_t> replica_state::term_of(raft_index index) const {
  if (index > state_.applied() || index > log_.below())
    return failure{ec::conflict, "the entry is not applied yet"};
  auto term = driver_.known_term(index);
  return term ? term->value : 0;
}

/// What is applied is on the disk when it is answered, so that whoever reads
/// the directory next need not apply it.
caf::result<caf::unit_t> replica_state::stop() {
  cursors_.flush(ready_);
  auto promise = self_->make_response_promise<caf::unit_t>();
  auto write_held = [this, promise](const caf::error& outcome) {
    auto job = host_.new_job(driver_.last(), true);
    auto settle = applier_.take_held(job);
    self_
      ->request(wiring_.log_writer, caf::infinite, atom::write_v,
                std::move(job))
      .then(
        [promise, settle, outcome](uint64_t) mutable {
          if (settle)
            settle();
          if (outcome)
            promise.deliver(outcome);
          else
            promise.deliver(caf::unit);
        },
        [promise](const caf::error& why) mutable { promise.deliver(why); });
  };
  // Behind the cursors, which are proposed by messages to ourselves. A follower
  // gets an error, but has rows to write, too.
  self_
    ->request(shard_actor{self_}, caf::infinite, atom::place_v, channel_id{0})
    .then(
      [this, write_held](const channel_place&) {
        stopping_ = true;
        write_held({});
      },
      [write_held](const caf::error& why) { write_held(why); });
  return promise;
}

shard_status replica_state::status() const {
  shard_status x;
  x.shard = shard_;
  x.role = static_cast<uint8_t>(driver_.role());
  x.ready = ready_;
  x.leader = driver_.leader();
  x.term = driver_.term();
  x.start = driver_.start().index;
  x.last = driver_.last();
  x.commit = driver_.visible();
  x.applied = state_.applied();
  x.changing = driver_.configuration_index() > driver_.visible();
  for (const auto& server : members_.servers()) {
    server_status y;
    y.server = server.id;
    y.address = server.address;
    y.role = static_cast<uint8_t>(server.role);
    if (leads())
      y.match = server.id == wiring_.server ? driver_.visible()
                                            : driver_.match_of(server.id);
    x.servers.push_back(std::move(y));
  }
  return x;
}

// -- the actor ----------------------------------------------------------------

shard_actor::behavior_type replica_state::make_behavior() {
  return {
    [this](atom::propose, shared_bytes& payload) {
      return propose(std::move(payload));
    },
    [this](atom::commit, cursor_commit& x) {
      return commit_cursor(std::move(x));
    },
    [this](atom::cursor, const std::string& uid) {
      return cursors_.find(uid, state_);
    },
    [this](atom::place, channel_id channel) { return place(channel, false); },
    [this](atom::cursor, const std::vector<std::string>& uids) {
      return committed_cursors(uids, state_);
    },
    [this](atom::next_id) { return state_.channel_ids_end(); },
    [this](atom::stop) { return stop(); },
    [this](atom::await, raft_index index) { return await(index); },
    [this](atom::move_start, raft_index to, bool passes_followers) {
      return move_start(to, passes_followers);
    },
    [this](atom::confirm) { return confirm(); },
    [this](atom::term, raft_index index) { return to_caf(term_of(index)); },
    [this](atom::status) { return status(); },
    [this](atom::change, const std::string& configuration) {
      return change(configuration);
    },
    [this](atom::promote, uint64_t server) { return promote(server); },
    [this](atom::transfer, uint64_t server) { return transfer(server); },
    [this](atom::raft, storage::raft_packet& packet) {
      receive(std::move(packet));
    },
    [this](atom::connected) { probe(); },
    [this](atom::connected, atom::tick) {
      probe_waits_ = false;
      probe();
    },
    [this](atom::watch, const shard_watcher_actor& watcher) {
      watchers_.add(watcher, state_);
    },
    [this](atom::copy) { fetcher_.continue_copy(); },
    [this](atom::tick) { tick(); },
    [this](atom::flush) { cursors_.end_interval(ready_); },
    [this](atom::write_rows) { applier_.on_timer(); },
    [this](atom::admit, channel_id channel) { return place(channel, true); },
  };
}

shard_actor::behavior_type
replica(shard_actor::stateful_pointer<replica_holder> self,
        replica_wiring wiring) {
  auto recovered = std::move(wiring.recovered);
  self->state.held
    = std::make_shared<replica_state>(self, std::move(wiring), *recovered);
  return self->state.held->make_behavior();
}

} // namespace eventd::actors
