// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/replica/replica_state.hpp"

#include <algorithm>
#include <utility>

#include "storage/log/clock_steps.hpp"

namespace eventd::actors {

replica_state::replica_state(shard_actor::pointer self, replica_wiring wiring)
  : self_(self), wiring_(std::move(wiring)),
    driver_(std::move(wiring_.recovered->driver)),
    state_(std::move(wiring_.recovered->state)),
    log_(std::min(std::max(state_.applied(), driver_.start().index),
                  driver_.last()),
         wiring_.outlet != nullptr) {
  auto recovered = std::move(wiring_.recovered);
  measure_channels();
  copied_to_ = recovered->copied_to;
  for (auto& record : recovered->unapplied)
    log_.push({std::move(record)});
  take(std::move(recovered->jobs));
  check_role();
  arm_timer();
}

void replica_state::measure_channels() {
  uint64_t live_bytes = 0;
  for (const auto& [id, row] : state_.channels()) {
    live_bytes += row.bytes_end - row.bytes_below;
    meter(row);
  }
  start_.restart(live_bytes);
}

void replica_state::note(const std::string& what) const {
  if (wiring_.note)
    wiring_.note("shard " + std::to_string(shard_.value) + ": " + what);
}

void replica_state::fail(const failure& why) {
  failed_ = true;
  self_->quit(to_caf(why));
}

// -- proposing ----------------------------------------------------------------

caf::result<proposed> replica_state::propose(shared_bytes payload) {
  if (stopping_)
    return to_caf(failure{ec::shutting_down, "the node stops"});
  if (!ready_)
    return to_caf(failure{ec::not_leader, "the shard has no leader yet"});
  if (auto ok = queue_.admit(*payload.data, is_disk_full()); !ok)
    return to_caf(ok.error());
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

void replica_state::pump() {
  if (!queue_.empty() && !is_handing_over())
    if (auto next = queue_.take(log_); !next.empty())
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
  if (auto done = driver_.submit(std::move(records), now_ms(), jobs); !done) {
    auto why = done.error();
    if (why == ec::raft_failed)
      fail(why);
    for (auto& x : xs)
      queue_.refuse(x, why);
    return why;
  }
  auto now = now_us();
  for (auto& x : xs) {
    x.record.term = driver_.term();
    x.proposed_us = now;
    log_.push(std::move(x));
  }
  EVENTD_ASSERT(driver_.last() == log_.last());
  write(std::move(jobs));
  if (!failed_)
    sender_.send_messages();
  return {};
}

caf::result<caf::unit_t> replica_state::commit_cursor(cursor_commit x) {
  if (stopping_)
    return to_caf(failure{ec::shutting_down, "the node stops"});
  // What waits here until this node leads would be older than what is stored.
  if (!leads())
    return not_leading();
  return cursors_.commit(std::move(x), ready_);
}

// -- channels -----------------------------------------------------------------

caf::result<channel_place> replica_state::place(channel_id channel) {
  // Nothing of the channel passes until it begins at the place answered.
  queue_.block(channel);
  auto after = driver_.last() + queue_.size();
  if (!leads())
    return not_leading();
  if (!ready_ && after < barrier_)
    after = barrier_;
  auto promise = self_->make_response_promise<channel_place>();
  places_.push_back({after, channel, promise});
  answer_places();
  return promise;
}

void replica_state::answer_places() {
  if (!ready_)
    return;
  std::erase_if(places_, [this](place_request& x) {
    if (state_.applied() < x.after)
      return false;
    channel_place answer;
    answer.term = driver_.term();
    if (auto* row = state_.channel(x.channel)) {
      answer.known = true;
      answer.epoch = row->epoch;
      answer.start = row->start;
      answer.end = row->end;
      answer.bytes_below = row->bytes_below;
      answer.bytes_end = row->bytes_end;
      answer.logged_at = row->logged_at;
      answer.stored_at = row->stored_at;
      // Without them, a search by time may start too early, but misses nothing.
      if (auto steps = storage::clock_steps::decode(
            state_.cursor_of(storage::clock_steps::row_of(x.channel))))
        answer.clock_steps = std::move(*steps);
      queue_.expect(x.channel, row->end);
    }
    x.promise.deliver(answer);
    return true;
  });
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
  auto fail
    = [promise](const caf::error& why) mutable { promise.deliver(why); };
  // Behind the cursors, which are proposed by messages to ourselves.
  self_
    ->request(shard_actor{self_}, caf::infinite, atom::place_v, channel_id{0})
    .then(
      [this, promise, fail](const channel_place&) {
        stopping_ = true;
        auto job = new_job(true);
        auto settle = take_held(job);
        self_
          ->request(wiring_.log_writer, caf::infinite, atom::write_v,
                    std::move(job))
          .then(
            [promise, settle](uint64_t) mutable {
              if (settle)
                settle();
              promise.deliver(caf::unit);
            },
            fail);
      },
      fail);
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
    [this](atom::place, channel_id channel) { return place(channel); },
    [this](atom::resource) { return state_.channel_ids_end(); },
    [this](atom::stop) { return stop(); },
    [this](atom::await, raft_index index) { return await(index); },
    [this](atom::confirm) { return confirm(); },
    [this](atom::mend, raft_index index) { return to_caf(term_of(index)); },
    [this](atom::status) { return status(); },
    [this](atom::change, const std::string& configuration) {
      return change(configuration);
    },
    [this](atom::promote, uint64_t server) { return promote(server); },
    [this](atom::transfer, uint64_t server) { return transfer(server); },
    [this](atom::raft, storage::raft_packet& packet) {
      receive(std::move(packet));
    },
    [this](atom::probe) { probe(); },
    [this](atom::probe, atom::tick) {
      probe_waits_ = false;
      probe();
    },
    [this](atom::watch, const shard_watcher_actor& watcher) { watch(watcher); },
    [this](atom::copy) { continue_copy(); },
    [this](atom::tick) { tick(); },
    [this](atom::flush) { cursors_.end_interval(ready_); },
    [this](atom::write) {
      row_wait_ = false;
      write_held();
    },
  };
}

shard_actor::behavior_type
replica(shard_actor::stateful_pointer<replica_holder> self,
        replica_wiring wiring) {
  self->state.held = std::make_shared<replica_state>(self, std::move(wiring));
  return self->state.held->make_behavior();
}

} // namespace eventd::actors
