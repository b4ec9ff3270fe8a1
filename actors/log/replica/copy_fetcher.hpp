// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/log/replica/entry_applier.hpp"
#include "actors/log/replica/entry_window.hpp"
#include "actors/log/replica/log_copy.hpp"
#include "actors/log/replica/replica_host.hpp"
#include "actors/log/replica/send_window.hpp"
#include "actors/log/replica/state_fetch.hpp"
#include "storage/codec/key.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

/// Fetches what a lagging replica lacks before it installs the snapshot that
/// its leader offers. The replica stays a voter meanwhile. It fetches entries,
/// the resident state, the entries up to that state, and the delayed events.
/// Only the resident state stays in memory until the end.
class copy_fetcher {
public:
  /// Gets the jobs of the driver, and the snapshot's entry if it has taken one.
  using installer = std::function<void(storage::raft_driver::jobs,
                                       std::optional<raft_index>)>;

  copy_fetcher(replica_host& host, storage::raft_driver& driver,
               const entry_window& log, entry_applier& applier,
               const storage::recovered_shard& recovered, installer install)
    : host_(host), driver_(driver), log_(log), applier_(applier),
      install_(std::move(install)), copied_to_(recovered.copied_to),
      ahead_(recovered.ahead) {}

  void look_for_offer() {
    if (host_.has_failed() || !wiring_.link)
      return;
    auto offer = driver_.take_install();
    if (!offer)
      return;
    if (copy_)
      return copy_->renew(std::move(*offer));
    copy_.emplace(std::move(*offer), log_.below() + 1);
    copy_->joint = driver_.position_at(log_.below());
    note_copy("copying entries " + std::to_string(copy_->next().value) + " to "
              + std::to_string(copy_->end().value));
    continue_copy();
  }

  /// If our own log changes, the entries copied beyond its end become invalid.
  void forget_copy(storage::raft_driver::jobs& jobs) {
    // Until the new state is loaded, `state_` does not say how far the disk is.
    if ((copied_to_.value == 0 && !copy_) || is_installing())
      return;
    auto has_records = [](const auto& job) { return !job.records.empty(); };
    if (!std::any_of(jobs.begin(), jobs.end(), has_records))
      return;
    finish();
    // Keep `copied_to_` while the state is ahead of the log: it says how far.
    if (copied_to_.value == 0 || state_.applied() > driver_.last())
      return;
    copied_to_ = {};
    jobs.front().rows.push_back(storage::no_copied_row(wiring_.shard));
  }

  void continue_copy() {
    if (host_.has_failed() || !copy_ || copy_->asking || copy_->installing)
      return;
    if (const auto* ledger = host_.ledger(); ledger && ledger->has_diverged())
      return finish();
    auto& copy = *copy_;
    copy.catch_up(driver_.last(), copied_to_, state_.applied());
    if (keeps_own_state())
      copy.forget_state();
    if (wiring_.map)
      wiring_.map->set_copied(wiring_.shard, copy.next());
    auto needs_entries = copy.next() <= copy.end();
    // The resident state may use the rest of the disk, because it frees space.
    if ((needs_entries || copy.next_page()) && lacks_room()) {
      if (!std::exchange(copy.is_held_up, true))
        note_copy("waiting for free disk space before copying more entries");
      return retry_copy();
    }
    if (!traffic_.take_turn(wiring_.shard, host_.now_ms()))
      return retry_copy(turn_retry_ms);
    if (needs_entries)
      ask_entries();
    else if (!copy.has_state() && !keeps_own_state())
      ask_state(&copy_fetcher::take_state, state_part::resident);
    else if (copy.next_page())
      ask_state(&copy_fetcher::take_page, state_part::waiting);
    else
      install();
  }

  /// Call it when the snapshot's state is loaded, or the copy is not needed.
  void finish() {
    copy_.reset();
    ++finished_;
    traffic_.end_turn(wiring_.shard);
    window_ = send_window{wiring_.election_ms};
    wiring_.rules->set_copied(wiring_.shard, {});
  }

  /// Returns how many of the first entries are on the disk already, in the log
  /// or from a copy. A follower with a full disk accepts them, because the
  /// shard may need its ack.
  ptrdiff_t count_held(const storage::raft_message& append) const {
    ptrdiff_t count = 0;
    uint64_t bytes = 0;
    auto index = append.index;
    for (const auto& record : append.records) {
      ++index;
      if (index > log_.below() && driver_.known_term(index) != record.term) {
        bytes += record.payload->size();
        if ((index >= copied_to_ && index > state_.applied())
            || !host_.can_rewrite(bytes))
          break;
      }
      ++count;
    }
    return count;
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

private:
  static constexpr int64_t turn_retry_ms = 20;

  struct running_copy : log_copy {
    using log_copy::log_copy;
    bool asking = false; ///< A request or a write is pending.
    int64_t asked_ms = 0;
    /// Our last committed entry, until it has been compared with the leader's.
    storage::log_position joint;
    bool installing = false;
    bool is_held_up = false; ///< By a full disk; logged once.
    std::string logged_problem;
  };

  /// An earlier copy may have brought the state past the offer. A new leader
  /// may be unable to apply that far without this replica. But if the snapshot
  /// cuts off entries of our log, the state would lack them.
  bool keeps_own_state() const {
    auto offered = copy_->offer().index;
    return driver_.last() <= offered && offered <= state_.applied();
  }

  void note_copy(const std::string& what) const {
    host_.note(what + " of node " + std::to_string(source()));
  }

  void retry_copy(int64_t after_ms = limits::copy_retry_ms) {
    traffic_.end_turn(wiring_.shard);
    self_->delayed_send(self_, std::chrono::milliseconds(after_ms),
                        atom::copy_v);
  }

  void retry_after(const failure& why) {
    window_ = send_window{wiring_.election_ms};
    if (std::exchange(copy_->logged_problem, why.detail) != why.detail)
      host_.note("the snapshot transfer is blocked: " + why.detail);
    // The state may be ahead of what a new leader has applied, and that leader
    // may need this replica to commit that far.
    if (why == ec::conflict)
      copy_->forget_state();
    retry_copy();
  }

  /// Returns the handler for the answer to a request that is sent now.
  template <class T, class Take>
  std::function<void(result<T>)> await_answer(Take take) {
    copy_->asking = true;
    copy_->asked_ms = host_.now_ms();
    return [this, take, number = finished_,
            peer = copy_->offer().peer](result<T> answer) {
      if (number != finished_ || host_.has_failed())
        return;
      copy_->asking = false;
      if (peer != copy_->offer().peer)
        return retry_copy();
      if (!answer)
        return retry_after(answer.error());
      (this->*take)(*answer);
    };
  }

  uint64_t source() const { return storage::node_of(copy_->offer().peer); }

  void ask_entries() {
    auto joint = copy_->joint.index;
    auto from
      = joint.value != 0 && joint + 1 == copy_->next() ? joint : copy_->next();
    auto then = await_answer<log_chunk>(&copy_fetcher::take_entries);
    self_
      ->request(wiring_.link, caf::infinite, atom::call_v,
                reader_at(source(), wiring_.shard),
                caf::make_message(atom::fetch_v, wiring_.shard, from,
                                  copy_->end(), window_.bytes()))
      .then([then](log_chunk& part) { then(std::move(part)); },
            [then](const caf::error& why) { then(from_caf(why)); });
  }

  void ask_state(void (copy_fetcher::*take)(const storage::copied_state&),
                 state_part part) {
    state_request request{.shard = wiring_.shard,
                          .part = part,
                          .applied_min
                          = std::max(copy_->end(), state_.applied()),
                          .from = copy_->next_page().value_or(""),
                          .bytes_max = window_.bytes(),
                          .term_max = driver_.term()};
    fetch_state(self_, wiring_.link, source(), state_pieces{std::move(request)},
                await_answer<storage::copied_state>(take));
  }

  /// Pages may use more of the reserve if they replace delayed events.
  bool lacks_room() const {
    return host_.refuses_events(copy_->next() > copy_->end()
                                && state_.scheduled_bytes() > 0);
  }

  /// Counts a piece that has arrived, and returns whether it fits on the disk.
  /// Other shards may have used up the free space since the request.
  bool admit(uint64_t bytes) {
    window_.on_arrival(bytes, host_.now_ms() - copy_->asked_ms);
    if (lacks_room())
      return false;
    host_.use_room(bytes);
    return true;
  }

  /// Writes the piece, and then asks for the next one.
  void store_piece(storage::write_job job) {
    copy_->asking = true;
    job.is_awaited = true;
    host_.store(std::move(job), [this, number = finished_](uint64_t) {
      if (number != finished_)
        return;
      copy_->asking = false;
      continue_copy();
    });
  }

  /// Removes the entry that was fetched only to compare it with ours.
  /// @returns false if the leader has another entry there
  bool continues_log(log_chunk& part) {
    auto joint = std::exchange(copy_->joint, {});
    if (part.indexes.empty() || part.records.empty()
        || part.indexes[0] != joint.index)
      return true;
    auto theirs = storage::decode_record(part.records[0]);
    part.indexes.erase(part.indexes.begin());
    part.records.erase(part.records.begin());
    return !theirs || theirs->term == joint.term;
  }

  void take_entries(log_chunk& part) {
    auto& copy = *copy_;
    if (!continues_log(part)) {
      host_.diverge(copy.offer().peer, driver_.last());
      return finish();
    }
    uint64_t bytes = 0;
    for (const auto& record : part.records)
      bytes += record.size();
    auto job = host_.new_job(driver_.last());
    if (!admit(bytes) || !copy.take(part, job))
      return retry_copy();
    if (copy.next() > job.log_end + 1) {
      // The state of an earlier snapshot may depend on all that was copied.
      copied_to_ = std::max(copied_to_, copy.next());
      job.rows.push_back(storage::copied_row(wiring_.shard, copied_to_));
    }
    store_piece(std::move(job));
  }

  void take_state(const storage::copied_state& state) {
    auto done = copy_->take_state(wiring_.shard, state, state_.applied());
    return done ? continue_copy() : retry_after(done.error());
  }

  void take_page(const storage::copied_state& page) {
    if (!admit(page.bytes.size()))
      return retry_copy();
    auto job = host_.new_job(driver_.last());
    if (auto done = copy_->take_page(page.bytes, state_.applied(), job); !done)
      return retry_after(done.error());
    ahead_ = std::max(ahead_, page.applied);
    job.rows.push_back(storage::put_index(
      state_key(storage::state_row::ahead, wiring_.shard), ahead_));
    // Rows of older entries must not be written over the page.
    applier_.write_held();
    store_piece(std::move(job));
  }

  void install() {
    auto& copy = *copy_;
    storage::raft_driver::jobs jobs;
    auto last = driver_.last();
    auto wanted = driver_.install(copy.offer(), host_.now_ms(), jobs);
    if (!host_.check(wanted))
      return;
    if (!*wanted) {
      // A write is on its way, or another leader has something else to offer.
      if (driver_.last() >= copy.offer().index)
        finish();
      else
        retry_copy();
      return install_(std::move(jobs), std::nullopt);
    }
    auto line = "installing the snapshot at entry "
                + std::to_string(copy.offer().index.value);
    if (copy.has_state())
      note_copy(line + ", with the state at entry "
                + std::to_string(copy.state_applied().value));
    else
      host_.note(line + ", and keeping its own state");
    auto& job = jobs.back();
    // The other node may have reclaimed its entry at one of these indexes. Then
    // our own entry there may never have been committed.
    for (auto index = log_.below() + 1; index <= last; ++index)
      job.rows.push_back({storage::row_change::kind::remove,
                          storage::log_family(wiring_.shard),
                          storage::log_key(index),
                          {}});
    copy.move_into(job);
    // What was copied beyond the snapshot stays, and is applied already.
    copied_to_ = copy.next();
    job.rows.push_back(storage::copied_row(wiring_.shard, copied_to_));
    copy.installing = true;
    install_(std::move(jobs), copy.offer().index);
  }

  replica_host& host_;
  shard_actor::pointer self_ = host_.self();
  const replica_wiring& wiring_ = host_.wiring();
  storage::raft_driver& driver_;
  const entry_window& log_;
  copy_traffic& traffic_ = wiring_.stats->copies;
  entry_applier& applier_;
  const storage::shard_state& state_ = applier_.state();
  installer install_;
  std::optional<running_copy> copy_;
  send_window window_{wiring_.election_ms}; ///< The size of the next piece.
  raft_index copied_to_;  ///< Beyond the log's end; 0: nothing.
  raft_index ahead_;      ///< The last entry that a written page may show.
  uint64_t finished_ = 0; ///< Tells the answers for an earlier copy apart.
};

} // namespace eventd::actors
