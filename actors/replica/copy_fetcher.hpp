// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/replica/entry_window.hpp"
#include "actors/replica/log_copy.hpp"
#include "actors/replica/replica_host.hpp"
#include "actors/replica/send_window.hpp"
#include "storage/codec/key.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

/// A replica whose log begins too late copies what it lacks before it takes the
/// snapshot that its leader offers; until then it stays a voter.
class copy_fetcher {
public:
  /// Gets the jobs of the driver, and the snapshot's entry if it has taken one.
  using installer = std::function<void(storage::raft_driver::jobs,
                                       std::optional<raft_index>)>;

  copy_fetcher(replica_host& host, storage::raft_driver& driver,
               const entry_window& log, const storage::shard_state& state,
               raft_index copied_to, installer install)
    : host_(host), driver_(driver), log_(log), state_(state),
      install_(std::move(install)), copied_to_(copied_to) {}

  void look_for_offer() {
    if (host_.has_failed() || !wiring_.link)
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

  /// Our own log has moved: what was copied beyond its end counts no more.
  void forget_copy(storage::raft_driver::jobs& jobs) {
    if (copied_to_.value == 0 && !copy_)
      return;
    auto has_records = [](const auto& job) { return !job.records.empty(); };
    if (!std::any_of(jobs.begin(), jobs.end(), has_records))
      return;
    finish();
    // The state may be ahead of the log, and this says by how much.
    if (copied_to_.value == 0 || state_.applied() > driver_.last())
      return;
    copied_to_ = {};
    jobs.front().rows.push_back(storage::no_copied_row(wiring_.shard));
  }

  void continue_copy() {
    if (host_.has_failed() || !copy_ || copy_->asking || copy_->installing)
      return;
    auto& x = *copy_;
    x.catch_up(driver_.last(), copied_to_, state_.applied());
    if (wiring_.map)
      wiring_.map->set_copied(wiring_.shard, x.next());
    if (x.next() <= x.end()) {
      // What is left of the disk is for what lets the shard go on, as the state
      // and the snapshot do: with them what is deleted goes.
      auto is_full = host_.refuses_events();
      if (is_full && !std::exchange(x.is_held_up, true))
        note_copy("waits for free disk space before it copies more entries");
      return is_full ? retry_copy()
                     : ask_source(&copy_fetcher::take_entries, wiring_.shard,
                                  x.next(), x.end(), window_.bytes());
    }
    if (!x.has_state())
      return ask_source(
        &copy_fetcher::take_state,
        state_request{wiring_.shard, x.token(), x.state().size()});
    install();
  }

  /// The state of the snapshot is loaded, or the copy is not needed any more.
  void finish() {
    copy_.reset();
    window_ = send_window{wiring_.election_ms};
    wiring_.rules->set_copied(wiring_.shard, {});
  }

  bool is_installing() const { return copy_ && copy_->installing; }

  /// Gives up the copied entries that the leader's state at `applied` hides.
  void trim_copy(raft_index applied,
                 storage::reclaim_rules::channel_starts starts) {
    if (copy_)
      wiring_.rules->set_copied(wiring_.shard,
                                {std::max(driver_.last(), state_.applied()) + 1,
                                 std::min(applied, copy_->offer().index),
                                 std::move(starts)});
  }

  /// Calls the READER of another server.
  template <class... Ts>
  auto fetch_from(uint64_t server, Ts... xs) {
    call_address to;
    to.node = storage::node_of(server);
    to.kind = call_target::reader;
    to.shard = wiring_.shard;
    to.repeatable = true;
    return self_->request(wiring_.link, caf::infinite, atom::call_v, to,
                          caf::make_message(atom::fetch_v, xs...));
  }

private:
  struct running_copy : log_copy {
    using log_copy::log_copy;
    bool asking = false; ///< An answer or a write is on its way.
    int64_t asked_ms = 0;
    bool installing = false;
    bool is_held_up = false; ///< By a full disk; said once.
  };

  void note_copy(const std::string& what) const {
    host_.note(what + " of node "
               + std::to_string(storage::node_of(copy_->offer().peer)));
  }

  void retry_copy() {
    if (copy_)
      copy_->asking = false;
    self_->delayed_send(self_, std::chrono::milliseconds(limits::copy_retry_ms),
                        atom::copy_v);
  }

  template <class T, class... Ts>
  void ask_source(void (copy_fetcher::*take)(T&), Ts... xs) {
    auto& x = *copy_;
    x.asking = true;
    x.asked_ms = host_.now_ms();
    fetch_from(x.offer().peer, xs...)
      .then(
        [this, take, generation = x.offer().peer](T& answer) {
          if (!copy_ || host_.has_failed() || generation != copy_->offer().peer)
            return retry_copy();
          copy_->asking = false;
          (this->*take)(answer);
        },
        [this, generation = x.offer().peer](const caf::error& why) {
          if (!copy_ || host_.has_failed() || generation != copy_->offer().peer)
            return retry_copy();
          window_ = send_window{wiring_.election_ms};
          auto refusal = from_caf(why);
          host_.note("the copy waits: " + refusal.detail);
          // A given up state begins anew. So does one that is ahead of what a
          // new leader has applied: it may need this replica to commit so much.
          if (!copy_->has_state() || refusal == ec::conflict)
            copy_->forget_state();
          retry_copy();
        });
  }

  void take_entries(log_chunk& part) {
    auto& x = *copy_;
    uint64_t bytes = 0;
    for (const auto& record : part.records)
      bytes += record.size();
    window_.on_arrival(bytes, host_.now_ms() - x.asked_ms);
    // Other shards may have used the room meanwhile.
    if (host_.refuses_events())
      return retry_copy();
    host_.use_room(bytes);
    auto job = host_.new_job(driver_.last());
    if (!x.take(part, job))
      return retry_copy();
    if (x.next() > job.log_end + 1) {
      copied_to_ = x.next();
      job.rows.push_back(storage::copied_row(wiring_.shard, copied_to_));
    }
    // One piece at a time: the next is asked for when this one is written.
    x.asking = true;
    host_.store(std::move(job), [this](uint64_t) {
      if (copy_)
        copy_->asking = false;
      continue_copy();
    });
  }

  void take_state(state_chunk& part) {
    auto taken = copy_->take(part, state_.applied());
    if (taken == log_copy::piece::too_large)
      note_copy("cannot take the oversized state");
    return taken == log_copy::piece::taken ? continue_copy() : retry_copy();
  }

  void install() {
    auto& x = *copy_;
    auto rows = storage::rows_of_state(wiring_.shard, x.state());
    if (!rows) {
      x.forget_state();
      return retry_copy();
    }
    storage::raft_driver::jobs jobs;
    auto last = driver_.last();
    auto wanted = driver_.install(x.offer(), host_.now_ms(), jobs);
    if (!host_.check(wanted))
      return;
    if (!*wanted) {
      // A write is on its way, or another leader has something else to offer.
      if (driver_.last() >= x.offer().index)
        finish();
      else
        retry_copy();
      return install_(std::move(jobs), std::nullopt);
    }
    note_copy(
      "takes the snapshot at entry " + std::to_string(x.offer().index.value)
      + ", with the state at entry " + std::to_string(x.state_applied().value));
    auto& job = jobs.back();
    std::move(rows->begin(), rows->end(), std::back_inserter(job.rows));
    // The other node may have given back to its disk what stands at one of
    // these places. Then our own entry was perhaps never committed.
    for (auto index = log_.below() + 1; index <= last; ++index)
      job.rows.push_back({storage::row_change::kind::remove,
                          storage::log_family(wiring_.shard),
                          storage::log_key(index),
                          {}});
    x.move_held_into(job);
    // What was copied beyond the snapshot stays, and is applied already.
    copied_to_ = x.next();
    job.rows.push_back(storage::copied_row(wiring_.shard, copied_to_));
    x.installing = true;
    install_(std::move(jobs), x.offer().index);
  }

  replica_host& host_;
  shard_actor::pointer self_ = host_.self();
  const replica_wiring& wiring_ = host_.wiring();
  storage::raft_driver& driver_;
  const entry_window& log_;
  const storage::shard_state& state_;
  installer install_;
  std::optional<running_copy> copy_;
  send_window window_{wiring_.election_ms}; ///< The size of the next piece.
  raft_index copied_to_; ///< Beyond the log's end; 0: nothing.
};

} // namespace eventd::actors
