// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/log/replica/entry_applier.hpp"
#include "actors/log/replica/proposal_queue.hpp"
#include "actors/log/replica/raft_members.hpp"
#include "storage/log/clock_steps.hpp"

namespace eventd::actors {

/// Requests that wait until the log reaches a certain entry.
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
    std::erase_if(promotions_, [server](auto& promotion) {
      if (promotion.first == server)
        promotion.second.deliver(to_caf(
          failure{ec::timeout, "a newer request has replaced this one"}));
      return promotion.first == server;
    });
    promotions_.emplace_back(server, std::move(promise));
  }

  /// Call it when an entry after `before` has overtaken the queued proposals.
  void on_overtaken(raft_index before) {
    for (auto& x : places_)
      if (x.after > before)
        x.after = x.after + 1;
  }

  void answer_places(entry_applier& applier, raft_term term,
                     proposal_queue& queue) {
    const auto& state = applier.state();
    std::erase_if(places_, [&](place_request& request) {
      if (state.applied() < request.after)
        return false;
      channel_place answer;
      answer.term = term;
      if (auto* row = state.channel(request.channel)) {
        answer.known = true;
        answer.epoch = row->epoch;
        answer.start = row->start;
        answer.end = row->end;
        answer.bytes_below = row->bytes_below;
        answer.bytes_end = row->bytes_end;
        answer.stored_at = row->stored_at;
        // Without them, a search by time may start too early, but misses none.
        if (auto steps = storage::clock_steps::decode(
              state.cursor_of(storage::clock_steps::row_of(request.channel))))
          answer.clock_steps = std::move(*steps);
        answer.removal = storage::removal_record::decode(
          state.cursor_of(storage::removal_record::row_of(request.channel)));
        const auto* blocks
          = state.channel(storage::fingerprint_log_of(request.channel));
        answer.has_fingerprint_log
          = blocks != nullptr && storage::is_fingerprint_log(blocks->name);
        answer.erased = row->erased;
        answer.erased_sizes = applier.erased_sizes_of(*row);
        if (!request.is_for_schedule)
          add_erased_keys(answer, state, request.channel);
        answer.seal = state.cursor_of(storage::seal_row(request.channel));
        if (!request.is_for_schedule)
          add_holds(answer, state, request.channel);
        answer.scheduled = row->scheduled;
        answer.shard_scheduled_bytes = state.scheduled_bytes();
        if (request.is_for_schedule)
          queue.expect_schedule(request.channel, row->scheduled.version);
        else
          queue.expect(request.channel, row->end);
      }
      if (request.is_for_schedule)
        applier.when_written([promise = request.promise, answer]() mutable {
          promise.deliver(answer);
        });
      else
        request.promise.deliver(answer);
      return true;
    });
  }

  void answer_indexes(raft_index applied) {
    auto answer = [applied](awaited_index& request) {
      if (applied < request.at)
        return false;
      request.promise.deliver(request.at);
      return true;
    };
    std::erase_if(indexes_, answer);
    std::erase_if(awaited_, answer);
  }

  void check_promotions(const raft_members& members,
                        const storage::raft_driver& driver) {
    std::erase_if(promotions_, [&](auto& promotion) {
      if (!members.is_up_to_date(promotion.first))
        return false;
      promotion.second.deliver(driver.match_of(promotion.first));
      return true;
    });
  }

  void expire(int64_t now_ms) {
    std::erase_if(awaited_, [now_ms](awaited_index& request) {
      if (request.deadline_ms > now_ms)
        return false;
      request.promise.deliver(
        to_caf(failure{ec::not_ready, "this replica is behind the others"}));
      return true;
    });
  }

  /// Refuses the requests that need a leader. `confirms` are not proposed yet.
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
  static void add_erased_keys(channel_place& place,
                              const storage::shard_state& state,
                              channel_id channel) {
    constexpr size_t secret_bytes = 16;
    auto& rows = place.erased_keys;
    rows = state.cursor_of(storage::erased_keys_row(channel));
    place.has_unpaged_keys = rows.size() > secret_bytes;
    for (size_t i = 0; !rows.empty() && i < storage::erased_key_pages; ++i)
      rows += state.cursor_of(storage::erased_keys_row(channel, i));
  }

  static void add_holds(channel_place& place, const storage::shard_state& state,
                        channel_id channel) {
    place.holds = state.cursor_of(storage::holds_row(channel));
    for (auto& rows = place.spilled;;) {
      auto row = state.cursor_of(storage::spilled_row(channel, rows.size()));
      if (row.empty())
        return;
      rows.push_back(std::move(row));
    }
  }

  struct awaited_index {
    raft_index at;
    index_promise promise;
    int64_t deadline_ms = 0;
  };

  std::vector<place_request> places_;
  std::vector<awaited_index> indexes_; ///< Proposed by this leader.
  std::vector<awaited_index> awaited_; ///< Proposed by any leader.
  /// The servers that are catching up, each with its promise.
  std::vector<std::pair<uint64_t, index_promise>> promotions_;
};

} // namespace eventd::actors
