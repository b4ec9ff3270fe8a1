// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A replica whose log begins too late copies what it lacks before it takes the
// snapshot that its leader offers; until then it stays a voter.

#include <algorithm>
#include <chrono>
#include <utility>

#include <caf/message.hpp>

#include "actors/replica/replica_state.hpp"
#include "storage/codec/key.hpp"

namespace eventd::actors {

void replica_state::look_for_offer() {
  if (failed_ || !wiring_.link)
    return;
  auto offer = driver_.take_install();
  if (!offer)
    return;
  if (copy_)
    return copy_->renew(std::move(*offer));
  copy_.emplace(std::move(*offer), log_.below() + 1);
  note_copy("copies entries " + std::to_string(copy_->next().value) + " to "
            + std::to_string(copy_->end().value));
  continue_copy();
}

void replica_state::note_copy(const std::string& what) const {
  note(what + " of node "
       + std::to_string(storage::node_of(copy_->offer().peer)));
}

/// Our own log has moved: what was copied beyond its end counts no more.
void replica_state::forget_copy(storage::raft_driver::jobs& jobs) {
  auto has_records = [](const auto& job) { return !job.records.empty(); };
  if (!std::any_of(jobs.begin(), jobs.end(), has_records))
    return;
  copy_.reset();
  // The state may be ahead of the log, and this says by how much.
  if (copied_to_.value == 0 || state_.applied() > driver_.last())
    return;
  copied_to_ = {};
  jobs.front().rows.push_back(storage::no_copied_row(shard_));
}

void replica_state::retry_copy() {
  if (copy_)
    copy_->asking = false;
  self_->delayed_send(self_, std::chrono::milliseconds(limits::copy_retry_ms),
                      atom::copy_v);
}

void replica_state::continue_copy() {
  if (failed_ || !copy_ || copy_->asking || copy_->installing)
    return;
  auto& x = *copy_;
  x.catch_up(driver_.last(), copied_to_, state_.applied());
  if (x.next() <= x.end()) {
    // What is left of the disk is for what lets the shard go on, as the state
    // and the snapshot do: with them what is deleted goes.
    auto is_full = wiring_.reserve && wiring_.reserve->spent();
    if (is_full && !std::exchange(x.is_held_up, true))
      note_copy("waits for free disk space before it copies more");
    x.is_held_up = is_full;
    return is_full ? retry_copy()
                   : ask_source(&replica_state::take_entries, x.next(), x.end(),
                                uint64_t{limits::copy_chunk_bytes});
  }
  if (!x.has_state())
    return ask_source(&replica_state::take_state, x.token(),
                      uint64_t{x.state().size()});
  install();
}

template <class T, class... Ts>
void replica_state::ask_source(void (replica_state::*take)(T&), Ts... xs) {
  auto& x = *copy_;
  call_address to;
  to.node = storage::node_of(x.offer().peer);
  to.kind = call_target::reader;
  to.shard = shard_;
  to.repeatable = true;
  x.asking = true;
  self_
    ->request(wiring_.link, caf::infinite, atom::call_v, to,
              caf::make_message(atom::fetch_v, shard_, xs...))
    .then(
      [this, take, generation = x.offer().peer](T& answer) {
        if (!copy_ || failed_ || generation != copy_->offer().peer)
          return retry_copy();
        copy_->asking = false;
        (this->*take)(answer);
      },
      [this, generation = x.offer().peer](const caf::error& why) {
        if (!copy_ || failed_ || generation != copy_->offer().peer)
          return retry_copy();
        auto refusal = from_caf(why);
        note("the copy waits: " + refusal.detail);
        // A given up state begins anew. So does one that is ahead of what a new
        // leader has applied: it may need this replica to commit so much.
        if (!copy_->has_state() || refusal == ec::conflict)
          copy_->forget_state();
        retry_copy();
      });
}

void replica_state::take_entries(log_chunk& part) {
  auto& x = *copy_;
  auto job = new_job(false);
  if (!x.take(part, job))
    return retry_copy();
  if (x.next() > job.log_end + 1) {
    copied_to_ = x.next();
    job.rows.push_back(storage::copied_row(shard_, copied_to_));
  }
  // One piece at a time: the next is asked for when this one is written.
  x.asking = true;
  store(std::move(job), [this](uint64_t) {
    if (copy_)
      copy_->asking = false;
    continue_copy();
  });
}

void replica_state::take_state(state_chunk& part) {
  auto taken = copy_->take(part, state_.applied());
  if (taken == log_copy::piece::too_large)
    note_copy("gets a state that is too large");
  return taken == log_copy::piece::taken ? continue_copy() : retry_copy();
}

void replica_state::install() {
  auto& x = *copy_;
  auto rows = storage::rows_of_state(shard_, x.state());
  if (!rows) {
    x.forget_state();
    return retry_copy();
  }
  storage::raft_driver::jobs jobs;
  auto last = driver_.last();
  auto wanted = driver_.install(x.offer(), now_ms(), jobs);
  if (!check(wanted))
    return;
  if (!*wanted) {
    // A write is on its way, or another leader has something else to offer.
    if (driver_.last() >= x.offer().index)
      copy_.reset();
    else
      retry_copy();
    return write(std::move(jobs));
  }
  note_copy(
    "takes the snapshot at entry " + std::to_string(x.offer().index.value)
    + ", with the state at entry " + std::to_string(x.state_applied().value));
  auto& job = jobs.back();
  std::move(rows->begin(), rows->end(), std::back_inserter(job.rows));
  // The other node may have given back to its disk what stands at one of these
  // places. Then our own entry was perhaps never committed.
  for (auto index = log_.below() + 1; index <= last; ++index)
    job.rows.push_back({storage::row_change::kind::remove,
                        storage::log_family(shard_),
                        storage::log_key(index),
                        {}});
  x.move_held_into(job);
  // What was copied beyond the snapshot stays, and is applied already.
  copied_to_ = x.next();
  job.rows.push_back(storage::copied_row(shard_, copied_to_));
  x.installing = true;
  loading_ = true;
  log_.restart_after(x.offer().index);
  auto last_job = std::move(jobs.back());
  jobs.pop_back();
  write(std::move(jobs));
  write_held(); // Of the state that the snapshot's takes the place of.
  store(std::move(last_job), [this](uint64_t epoch) {
    storage::raft_driver::jobs more;
    if (!check(driver_.written(epoch, now_ms(), more)))
      return;
    take(std::move(more));
    load_state();
  });
}

/// Where the old state has more than the new one: the entries' places go.
void replica_state::drop_hidden(const storage::shard_state& next) {
  std::vector<storage::row_change> rows;
  auto drop = [&rows](channel_id id, log_offset end, channel_id end_id) {
    rows.push_back({storage::row_change::kind::remove_range,
                    storage::idx_family, storage::idx_key(id, log_offset{0}),
                    storage::idx_key(end_id, end)});
  };
  for (const auto& [id, row] : state_.channels()) {
    wiring_.tail->drop(id);
    if (next.channel(id) != nullptr)
      continue;
    stats_.storage.set(id, row.namespace_name, 0);
    drop(id, log_offset{0}, id + 1);
    wiring_.rules->close_channel(shard_, id);
  }
  for (const auto& [id, row] : next.channels())
    drop(id, row.start, id);
  if (!rows.empty()) {
    held_.count(0, false);
    hold(std::move(rows), log_.below());
  }
  write_held();
}

void replica_state::load_state() {
  self_->request(wiring_.reader, caf::infinite, atom::load_v, shard_)
    .then(
      [this](std::shared_ptr<storage::shard_state>& x) {
        drop_hidden(*x);
        state_ = std::move(*x);
        measure_channels();
        for (const auto& [id, row] : state_.channels())
          wiring_.rules->set_channel_start(shard_, id, row.start);
        wiring_.rules->set_raft_start(shard_, driver_.start().index);
        loading_ = false;
        copy_.reset();
        if (shard_ == shard_id{0})
          tell_all_resources();
        answer_indexes();
        advance();
      },
      [this](const caf::error& why) { fail(from_caf(why)); });
}

} // namespace eventd::actors
