// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/target_actor.hpp"

#include <caf/send.hpp>

#include "actors/channel/lineage.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// While the actor's own appends tell it the end of the log, it asks only this
/// often whether others have appended too.
constexpr int64_t follow_pause_ms = 20;

/// A timer keeps an actor in memory, even one that has ended.
constexpr int64_t target_sleep_ms_max = 30'000;

/// If the shard has not moved after this long, the actor goes on.
constexpr int64_t target_rest_ms = 1'500;

/// About a second. Each postponement costs another read of the messages.
constexpr uint64_t tries_before_postponing = 7;

/// A full queue counts a refused publish as a loss, and may dead-letter it. It
/// does neither with an offer. But no offer fits a queue of length 0.
bool prefers_offer(const route_target& to) {
  if (!to.queue || to.is_tap())
    return false;
  const auto& rules = to.queue->rules;
  return rules.overflow != queue_overflow::drop_head && rules.length_max != 0U;
}

failure target_is_moving() {
  return {ec::not_ready, "it is starting, or moving to another node"};
}

} // namespace

caf::behavior target_actor::make_behavior() {
  // A CHANNEL that crashes answers no open request.
  set_down_handler([this](caf::down_msg& log) { quit(log.reason); });
  has_begun_ = !has_log();
  if (has_log())
    open_log();
  turn();
  return {
    [this](atom::call, queue_request& x) {
      auto number = take_ticket();
      if (has_begun_)
        serve(x, number);
      else
        answer(number, target_is_moving());
      turn();
      return caf::delegated<queue_answer>{};
    },
    [this](atom::configure, target_ptr& x) {
      target_ = std::move(x);
      reconfigure();
      turn();
    },
    [this](atom::rest) {
      rest_end_ms_ = now_ms() + target_rest_ms;
      after(target_rest_ms, [] {});
      begin_rest();
      store_and_answer(take_ticket());
      return caf::delegated<queue_answer>{};
    },
    [this](atom::tick) { run_timers(); },
    [this](atom::tick, uint64_t permit) {
      if (auto then = after_permits_.extract(permit))
        then.mapped()();
      turn();
    },
  };
}

void target_actor::on_exit() {
  while (!promises_.empty())
    answer(promises_.begin()->first, target_is_moving());
  timers_.clear();
  after_permits_.clear();
  after_batches_ = nullptr;
  batches_memory_ = nullptr;
  wiring_ = {};
  if (log_)
    demonitor(log_.address());
  log_ = nullptr;
}

target_actor::ticket target_actor::take_ticket() {
  promises_.emplace(++tickets_, make_response_promise());
  return tickets_;
}

void target_actor::answer(ticket number, result<queue_answer> x) {
  auto promise = promises_.extract(number);
  if (promise && x)
    promise.mapped().deliver(std::move(*x));
  else if (promise)
    promise.mapped().deliver(to_caf(x.error()));
}

void target_actor::turn() {
  // After `quit`, a new request would keep the actor alive.
  if (!has_begun_ || getf(is_shutting_down_flag))
    return;
  work();
  if (store_ms_ && *store_ms_ <= now_ms())
    store_now();
  else if (store_ms_)
    wake_at(*store_ms_);
}

// -- time ---------------------------------------------------------------------

void target_actor::after(int64_t wait_ms, std::function<void()> then) {
  timers_.emplace(now_ms() + wait_ms, std::move(then));
  delayed_send(this, std::chrono::milliseconds{wait_ms}, atom::tick_v);
}

void target_actor::wake_at(int64_t due_ms) {
  if (!wakes_.empty() && *wakes_.begin() <= due_ms)
    return;
  auto now = now_ms();
  due_ms = std::clamp(due_ms, now + 1, now + target_sleep_ms_max);
  if (wakes_.insert(due_ms).second)
    after(due_ms - now, [this, due_ms] { wakes_.erase(due_ms); });
}

void target_actor::run_timers() {
  auto now = now_ms();
  while (!timers_.empty() && timers_.begin()->first <= now)
    timers_.extract(timers_.begin()).mapped()();
  turn();
}

// -- memory -------------------------------------------------------------------

void target_actor::acquire(byte_semaphore& from, byte_semaphore::demand what,
                           std::function<void(permit_ptr)> then) {
  auto permit
    = from.acquire(std::move(what), [self = caf::actor_cast<caf::actor>(this),
                                     number = ++permits_] {
        caf::anon_send(self, atom::tick_v, number);
      });
  if (permit->is_granted())
    return then(std::move(permit));
  after_permits_[permits_] = [permit, f = std::move(then)] { f(permit); };
}

permit_ptr target_actor::acquire(byte_semaphore& from,
                                 byte_semaphore::demand what) {
  return from.acquire(std::move(what),
                      [self = caf::actor_cast<caf::actor>(this)] {
                        caf::anon_send(self, atom::tick_v);
                      });
}

// -- the log ------------------------------------------------------------------

void target_actor::open_log() {
  log_ = caf::actor_cast<channel_actor>(
    hub().wiring.locals->find({.key = target_->channel.value}));
  auto again
    = [this] { after(limits::owner_retry_ms, [this] { open_log(); }); };
  if (!log_)
    return again();
  ask<channel_status>(
    log_,
    [this, again](const result<channel_status>& x) {
      x ? read_cursor(*x) : again();
    },
    atom::status_v);
}

/// With a cursor that cannot be read, all that the log has comes again.
void target_actor::read_cursor(const channel_status& log) {
  auto go_on = [this, log](const result<std::string>& text) {
    if (!text)
      return quit(to_caf(text.error()));
    std::optional<cursor> stored;
    if (auto x = decode_cursor(*text); !text->empty())
      stored = x && x->epoch == log.info.epoch ? std::move(*x) : cursor{};
    epoch_ = log.info.epoch;
    has_begun_ = true;
    release(stored ? stored->low : log_offset{});
    begin(log, std::move(stored));
    follow();
  };
  monitor(log_);
  prepare([this, go_on] {
    ask<std::string>(wiring_.replica, go_on, atom::cursor_v, target_->uid);
  });
}

void target_actor::follow() {
  auto go_on = [this](const result<log_offset>& end) {
    if (!end && !is_retryable(end.error()))
      return quit(to_caf(end.error()));
    if (!end || end->value <= known_end())
      return after(follow_pause_ms, [this] { follow(); });
    grow(end->value);
    follow();
  };
  ask<log_offset>(log_, go_on, atom::await_v,
                  await_request{log_offset{known_end()}, limits::wait_ms_max});
}

event_batch target_actor::joined(const std::vector<event_batch>& events) {
  if (events.size() == 1)
    return events.front();
  size_t size = 0;
  for (const auto& x : events)
    size += x.records().size();
  auto bytes = std::make_shared<std::string>();
  bytes->reserve(size);
  for (const auto& x : events)
    bytes->append(x.records());
  return event_batch::reopen(bytes, 0, events.size()).value();
}

queue_report target_actor::with_publishers(queue_report x) {
  constexpr int64_t longest_pause_ms = 2'000; // Between two of their tries.
  if (x.reason.empty() && !why_full_.empty()
      && now_ms() - full_ms_ < longest_pause_ms) {
    x.reason = "PublishFails";
    x.message = target_->log_key + " takes no messages: " + why_full_;
    x.offset = known_end();
  }
  return x;
}

uint64_t target_actor::token_for(log_offset x) const {
  return lineage_hash(lineage_hash(epoch_.value, {target_->uid}) + x.value, {});
}

void target_actor::store_later(int64_t wait_ms) {
  if (has_log())
    store_ms_ = std::min(store_ms_.value_or(INT64_MAX), now_ms() + wait_ms);
}

void target_actor::store_and_answer(ticket number, const queue_answer& x) {
  if (!has_log() || !has_begun_)
    return answer(number, x);
  store_now([this, number, x](const result<void>& stored) {
    answer(number, stored ? result<queue_answer>{x} : stored.error());
  });
}

void target_actor::store_now(
  const std::function<void(const result<void>&)>& then) {
  store_ms_.reset();
  auto at = position();
  at.epoch = epoch_;
  store_row(
    target_->uid, encode(at), then != nullptr,
    [this, then, needed = first_needed(at)](const result<void>& stored) {
      stored ? release(needed) : store_later(limits::cursor_interval_ms);
      if (then)
        then(stored);
    });
}

void target_actor::store_row(
  std::string name, std::string value, bool is_urgent,
  const std::function<void(const result<void>&)>& then) {
  // CAF 0.17 needs an untyped handle for an answer without a value.
  request(caf::actor_cast<caf::actor>(wiring_.replica), caf::infinite,
          atom::commit_v,
          cursor_commit{std::move(name), target_->channel, std::move(value),
                        is_urgent})
    .then(
      [this, then] {
        then({});
        turn();
      },
      [this, then](const caf::error& why) {
        then(from_caf(why));
        turn();
      });
}

// -- other targets ------------------------------------------------------------

byte_semaphore::demand target_actor::demand_for_batches() const {
  return {limits::entry_bytes_max, target_->namespace_name,
          batches_.has_postponed() ? hub().in_transit_bytes_max : 0};
}

void target_actor::forward(permit_ptr memory,
                           std::function<void(std::optional<uint64_t>)> then) {
  batches_memory_ = std::move(memory);
  batches_memory_->resize(batches_.bytes());
  after_batches_ = std::move(then);
  auto all = batches_.take();
  open_batches_ = all.size();
  if (all.empty())
    return after(0, [this] { end_forward(); });
  for (auto& [uid, x] : all) {
    x.is_accepted = true;
    if (after_each_batch_ && prefers_offer(*x.to)
        && hub().members.all_speak(feature::amqp_management))
      x.verb = queue_verb::offer;
    queue_batch(std::move(x), 0, false);
  }
}

void target_actor::forward_once(permit_ptr memory, answer_handler each,
                                const std::function<void()>& then) {
  after_each_batch_ = std::move(each);
  forward(std::move(memory), [this, then](std::optional<uint64_t>) {
    after_each_batch_ = nullptr;
    then();
  });
}

/// @param is_urgent it may be stored already, so it has to arrive within the
///   dedup window
void target_actor::queue_batch(queue_request x, uint64_t tries,
                               bool is_urgent) {
  auto demand = hub().demand_of(x, is_urgent ? 0 : queued_bytes_);
  queued_bytes_ += demand.bytes;
  acquire(hub().copies, demand,
          [this, tries, bytes = demand.bytes, asked_ms = now_ms(),
           pending_batch = std::move(x)](permit_ptr permit) mutable {
            queued_bytes_ -= bytes;
            if (tries == 0 && now_ms() == asked_ms)
              send_batch(std::move(pending_batch), tries, std::move(permit));
            else
              send_late_batch(pending_batch, tries, permit);
          });
}

/// Leaves out the messages that were erased while the batch waited.
void target_actor::send_late_batch(const queue_request& publish, uint64_t tries,
                                   const permit_ptr& permit) {
  auto go_on = [this, rest = publish, tries,
                permit](const result<channel_status>& log) mutable {
    if (!log)
      return after(limits::owner_retry_ms, [this, rest, tries] {
        queue_batch(rest, tries + 1, /*is_urgent=*/true);
      });
    batches_.withdraw(log->erased.offsets);
    batches_.remove_withdrawn(rest);
    if (!rest.events.empty())
      send_batch(std::move(rest), tries, permit);
    else if (--open_batches_ == 0)
      end_forward();
  };
  if (has_log())
    ask<channel_status>(log_, std::move(go_on), atom::status_v);
  else
    go_on(channel_status{});
}

/// A queue that refuses a message counts that in its own status.
void target_actor::send_batch(queue_request x, uint64_t tries,
                              permit_ptr permit) {
  auto go_on = [this, x, tries,
                held = std::move(permit)](const result<queue_answer>& done) {
    if (after_each_batch_) {
      after_each_batch_(x, done);
    } else if (!done && hub().routes.newest(*x.to)) {
      forward_problem_
        = x.to->log_key + " takes no messages: " + done.error().detail;
      auto is_full = done.error() == ec::no_space;
      if (!is_full || tries < tries_before_postponing
          || (batches_.is_complete() && !batches_memory_->is_contended()))
        return after(
          backoff<int64_t>(10, 500, tries),
          [this, x, tries, is_full] { queue_batch(x, tries + 1, !is_full); });
      batches_.postpone(x);
    }
    refused_copies_ += done ? done->refused.size() : 0;
    if (--open_batches_ == 0)
      end_forward();
  };
  ask<queue_answer>(hub().forwarder, std::move(go_on), atom::call_v,
                    std::move(x));
}

void target_actor::end_forward() {
  batches_memory_ = nullptr;
  auto then = std::exchange(after_batches_, nullptr);
  if (!batches_.finish())
    return then(std::nullopt);
  forward_problem_.clear();
  then(std::exchange(refused_copies_, 0));
}

} // namespace eventd::actors
