// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/reclaimer/eraser.hpp"

#include "actors/base/clock/actor_time.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/backoff.hpp"
#include "storage/state/command.hpp"

namespace eventd::actors {

namespace {

/// How long a shard may take to find its leader, and then to catch up.
constexpr int64_t eraser_timeout_ms = 10'000;
constexpr int64_t eraser_poll_ms = 100;

/// A follower that still lacks entries after this time gets a snapshot later.
constexpr int64_t follower_grace_ms = 2'000;

/// The pause after a failed erasure doubles between these two.
constexpr int64_t erasure_retry_ms_min = 10'000;
constexpr int64_t erasure_retry_ms_max = 1'800'000;

/// The eraser checks the wall clock this often, because that clock may jump.
constexpr int64_t erasure_clock_ms = 10'000;

/// A due erasure waits for another node at most this long, and at most this
/// share of its interval.
constexpr int64_t erasure_delay_ms_max = 3'600'000;
constexpr int64_t erasure_delay_divisor = 12;

/// Stands for all that a replica has applied.
constexpr raft_index all_applied{UINT64_MAX};

} // namespace

void eraser_state::init(pointer self, eraser_wiring wiring) {
  self_ = self;
  wiring_ = std::move(wiring);
  begun_ = ended_ = static_cast<uint64_t>(wiring_.wall_ms());
  first_ticket_ = begun_ + 1;
  publish_times();
  check_time();
}

uint64_t eraser_state::request() {
  asked_ = begun_ + 1;
  if (begun_ == ended_)
    start_erasure();
  return asked_;
}

result<bool> eraser_state::status(uint64_t ticket) const {
  if (ticket < first_ticket_ || ticket > asked_)
    return failure{ec::not_found, "the node does not know this ticket; if it "
                                  "has restarted, ask again without one"};
  if (ticket > completed_ && ticket <= ended_)
    return last_failure_;
  return ticket <= completed_;
}

caf::result<raft_index> eraser_state::await(shard_id shard, raft_index entry) {
  if (shard.value >= wiring_.shards.size())
    return to_caf(failure{ec::invalid_request, "there is no such shard"});
  auto promise = self_->make_response_promise<raft_index>();
  self_
    ->request(wiring_.shards[shard.value], caf::infinite, atom::await_v, entry)
    .then(
      [this, promise](raft_index applied) mutable {
        ++wiring_.stats->erases;
        promise.deliver(applied);
      },
      [promise](const caf::error& why) mutable { promise.deliver(why); });
  return promise;
}

void eraser_state::check_time() {
  auto now_ms = wiring_.wall_ms();
  auto due_ms = wiring_.times.due_ms(wiring_.last_ms);
  if (!due_ms)
    return;
  if (now_ms >= *due_ms && would_force_copy())
    *due_ms += std::min(erasure_delay_ms_max,
                        wiring_.times.interval_ms / erasure_delay_divisor);
  // A clock that was set back must not put the erasure off.
  if ((now_ms >= *due_ms || now_ms < wiring_.last_ms) && begun_ == ended_
      && clock_ms(self_) >= next_try_ms_)
    start_erasure();
  run_after(self_,
            std::clamp<int64_t>(*due_ms - now_ms, 1'000, erasure_clock_ms),
            [this] { check_time(); });
}

/// Whether another node needs the Raft logs: it is away or fetches a snapshot.
bool eraser_state::would_force_copy() const {
  for (size_t i = 0; i < wiring_.shards.size(); ++i)
    if (wiring_.stats->copies.is_pinned(shard_id{i}, clock_ms(self_),
                                        /*is_disk_full=*/false))
      return true;
  return wiring_.is_member_away();
}

void eraser_state::publish_times() const {
  auto due_ms = wiring_.times.due_ms(wiring_.last_ms).value_or(0);
  wiring_.stats->erased_s = static_cast<uint64_t>(wiring_.last_ms / 1'000);
  wiring_.stats->erasure_due_s = static_cast<uint64_t>(due_ms / 1'000);
}

void eraser_state::start_erasure() {
  EVENTD_ASSERT(begun_ == ended_ && open_shards_ == 0);
  ++begun_;
  began_ms_ = clock_ms(self_);
  began_wall_ms_ = wiring_.wall_ms();
  caught_up_ = {};
  open_shards_ = wiring_.shards.size();
  for (size_t i = 0; i < wiring_.shards.size(); ++i)
    ask_leader(shard_id{i});
}

/// Has the leader commit an empty entry. All removals so far come before it.
/// A single node needs this too, because the entry at the Raft start stays.
void eraser_state::ask_leader(shard_id shard) {
  auto take
    = [this, shard](raft_index x) { move_start(shard, x, clock_ms(self_)); };
  auto retry = [this, shard, take](const caf::error& why) {
    if (clock_ms(self_) < began_ms_ + eraser_timeout_ms)
      return run_after(self_, eraser_poll_ms,
                       [this, shard] { ask_leader(shard); });
    fail_shard(shard, from_caf(why).detail);
    take(all_applied);
  };
  constexpr std::chrono::milliseconds timeout{eraser_timeout_ms / 2};
  if (auto leader = wiring_.link ? wiring_.map->owner(shard) : 0;
      leader != 0 && leader != wiring_.map->self())
    return self_
      ->request(wiring_.link, timeout, atom::call_v,
                call_address{leader, call_target::replica, shard},
                caf::make_message(atom::confirm_v))
      .then(take, retry);
  shared_bytes nothing{std::make_shared<const std::string>(
    storage::encode(storage::put_cursors{}))};
  self_
    ->request(wiring_.shards[shard.value], timeout, atom::propose_v,
              std::move(nothing))
    .then([take](const proposed& x) { take(x.index); }, retry);
}

void eraser_state::move_start(shard_id shard, raft_index to, int64_t since_ms) {
  auto waited_ms
    = to == all_applied ? eraser_timeout_ms : clock_ms(self_) - since_ms;
  auto retry = [this, shard, to, since_ms, waited_ms](const std::string& why) {
    if (waited_ms < eraser_timeout_ms)
      return run_after(self_, eraser_poll_ms, [this, shard, to, since_ms] {
        move_start(shard, to, since_ms);
      });
    fail_shard(shard, why);
    end_shard();
  };
  self_
    ->request(wiring_.shards[shard.value],
              std::chrono::milliseconds{eraser_timeout_ms}, atom::move_start_v,
              to, waited_ms >= follower_grace_ms)
    .then(
      [this, to, retry](raft_index start) {
        if (start >= to)
          end_shard();
        else
          retry("it is behind the leader");
      },
      [retry](const caf::error& why) { retry(from_caf(why).detail); });
}

void eraser_state::fail_shard(shard_id shard, const std::string& why) {
  if (caught_up_)
    caught_up_ = failure{ec::not_ready,
                         "the node may not know all that was removed in shard "
                           + std::to_string(shard.value) + ": " + why};
}

void eraser_state::end_shard() {
  if (--open_shards_ > 0)
    return;
  auto fail = [this](const caf::error& why) {
    finish(from_caf(why), why == ec::corrupt_store);
  };
  auto complete = [this](bool) {
    if (!caught_up_)
      return finish(caught_up_.error());
    self_
      ->request(wiring_.reclaimer, caf::infinite, atom::erased_v,
                began_wall_ms_)
      .then([this](bool) { finish({}); },
            [this](const caf::error& why) {
              finish(from_caf(why), /*is_lasting=*/true);
            });
  };
  self_->request(wiring_.reclaimer, caf::infinite, atom::erase_v)
    .then(complete, fail);
}

/// @param is_lasting only a person can help, so an early retry would be wasted
void eraser_state::finish(const result<void>& outcome, bool is_lasting) {
  ended_ = begun_;
  auto now_ms = clock_ms(self_);
  if (outcome) {
    completed_ = ended_;
    failures_ = 0;
    next_try_ms_ = 0;
    wiring_.last_ms = began_wall_ms_;
    publish_times();
    wiring_.note("reclaim: removed data has left the files, which took "
                 + std::to_string(now_ms - began_ms_) + " ms");
  } else {
    last_failure_ = outcome.error();
    next_try_ms_
      = now_ms
        + backoff(erasure_retry_ms_min, erasure_retry_ms_max, failures_++);
    if (auto due_ms = wiring_.times.due_ms(began_wall_ms_);
        due_ms && is_lasting)
      next_try_ms_ = began_ms_ + (*due_ms - began_wall_ms_);
    wiring_.warn("reclaim: removed data may still be in the files: "
                 + last_failure_.detail);
  }
  if (asked_ > ended_)
    start_erasure();
}

eraser_actor::behavior_type eraser(eraser_state::pointer self,
                                   eraser_wiring wiring) {
  self->state.init(self, std::move(wiring));
  return {
    [self](atom::erase) { return self->state.request(); },
    [self](atom::status, uint64_t ticket) {
      return to_caf(self->state.status(ticket));
    },
    [self](atom::await, shard_id shard, raft_index entry) {
      return self->state.await(shard, entry);
    },
  };
}

} // namespace eventd::actors
