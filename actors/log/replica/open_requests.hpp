// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/log/replica/entry_applier.hpp"
#include "actors/log/replica/proposal_queue.hpp"
#include "actors/log/replica/raft_members.hpp"
#include "storage/log/clock_steps.hpp"

namespace eventd::actors {

/// Requests that are answered when the log has come to some entry.
class open_requests {
public:
  using index_promise = caf::typed_response_promise<raft_index>;
  struct place_request {
    raft_index after; ///< Answer when this entry is applied.
    channel_id channel;
    caf::typed_response_promise<channel_place> promise;
    bool is_for_schedule = false;
  };

  void add_place(place_request x) { places_.push_back(std::move(x)); }
  /// For an entry that this leader has proposed.
  void add_own(raft_index at, index_promise x) {
    indexes_.push_back({at, std::move(x), 0});
  }
  /// For an entry that another leader may have committed.
  void add_awaited(raft_index at, index_promise x, int64_t now_ms) {
    awaited_.push_back({at, std::move(x), now_ms + limits::owner_patience_ms});
  }
  bool is_full() const { return awaited_.size() >= limits::link_calls_max; }

  void add_promotion(uint64_t server, index_promise promise) {
    std::erase_if(promotions_, [server](auto& x) {
      if (x.first == server)
        x.second.deliver(to_caf(
          failure{ec::timeout, "a newer request has replaced this one"}));
      return x.first == server;
    });
    promotions_.emplace_back(server, std::move(promise));
  }

  /// An entry has gone after `before`, ahead of what waits for room.
  void on_overtaken(raft_index before) {
    for (auto& x : places_)
      if (x.after > before)
        x.after = x.after + 1;
  }

  void answer_places(entry_applier& applier, raft_term term,
                     proposal_queue& queue) {
    const auto& state = applier.state();
    std::erase_if(places_, [&](place_request& x) {
      if (state.applied() < x.after)
        return false;
      channel_place answer;
      answer.term = term;
      if (auto* row = state.channel(x.channel)) {
        answer.known = true;
        answer.epoch = row->epoch;
        answer.start = row->start;
        answer.end = row->end;
        answer.bytes_below = row->bytes_below;
        answer.bytes_end = row->bytes_end;
        answer.stored_at = row->stored_at;
        // Without them, a search by time may start too early, but misses none.
        if (auto steps = storage::clock_steps::decode(
              state.cursor_of(storage::clock_steps::row_of(x.channel))))
          answer.clock_steps = std::move(*steps);
        answer.removal = storage::removal_record::decode(
          state.cursor_of(storage::removal_record::row_of(x.channel)));
        const auto* blocks
          = state.channel(storage::fingerprint_log_of(x.channel));
        answer.has_fingerprint_log
          = blocks != nullptr && storage::is_fingerprint_log(blocks->name);
        answer.scheduled = row->scheduled;
        answer.shard_scheduled_bytes = state.scheduled_bytes();
        if (x.is_for_schedule)
          queue.expect_schedule(x.channel, row->scheduled.version);
        else
          queue.expect(x.channel, row->end);
      }
      if (x.is_for_schedule)
        applier.when_written(
          [promise = x.promise, answer]() mutable { promise.deliver(answer); });
      else
        x.promise.deliver(answer);
      return true;
    });
  }

  void answer_indexes(raft_index applied) {
    auto answer = [applied](awaited_index& x) {
      if (applied < x.at)
        return false;
      x.promise.deliver(x.at);
      return true;
    };
    std::erase_if(indexes_, answer);
    std::erase_if(awaited_, answer);
  }

  void check_promotions(const raft_members& members,
                        const storage::raft_driver& driver) {
    std::erase_if(promotions_, [&](auto& x) {
      if (!members.is_up_to_date(x.first))
        return false;
      x.second.deliver(driver.match_of(x.first));
      return true;
    });
  }

  void expire(int64_t now_ms) {
    std::erase_if(awaited_, [now_ms](awaited_index& x) {
      if (x.deadline_ms > now_ms)
        return false;
      x.promise.deliver(
        to_caf(failure{ec::not_ready, "this replica is behind the others"}));
      return true;
    });
  }

  /// Refuses what only a leader can answer. `confirms` are not proposed yet.
  void refuse_all(const caf::error& why, std::vector<index_promise> confirms) {
    for (auto& x : std::exchange(places_, {}))
      x.promise.deliver(why);
    for (auto& x : confirms)
      x.deliver(why);
    for (auto& x : std::exchange(indexes_, {}))
      x.promise.deliver(why);
    for (auto& [server, promise] : std::exchange(promotions_, {}))
      promise.deliver(why);
  }

private:
  struct awaited_index {
    raft_index at;
    index_promise promise;
    int64_t deadline_ms = 0;
  };

  std::vector<place_request> places_;
  std::vector<awaited_index> indexes_; ///< Proposed; when applied.
  std::vector<awaited_index> awaited_; ///< Of others; when applied.
  /// By server that is being brought up to date.
  std::vector<std::pair<uint64_t, index_promise>> promotions_;
};

} // namespace eventd::actors
