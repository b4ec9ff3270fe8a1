// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <set>

#include <caf/event_based_actor.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/errors/error.hpp"
#include "actors/extensions/queue/outgoing_batches.hpp"
#include "actors/extensions/queue/queue.hpp"
#include "actors/subscription/cursor.hpp"

namespace eventd::actors {

/// What QUEUE and EXCHANGE have in common: they fill and follow a log, store a
/// cursor under the uid of their object, and pass messages to other targets.
/// The actor ends with the CHANNEL of its log.
class target_actor : public caf::event_based_actor {
public:
  target_actor(caf::actor_config& config, queue_wiring wiring,
               target_ptr target)
    : caf::event_based_actor(config), wiring_(std::move(wiring)),
      target_(std::move(target)) {}

  caf::behavior make_behavior() override;
  void on_exit() override;

protected:
  friend class spill_keeper;
  friend class queue_peek;
  friend class queue_eraser;

  /// Stands for a request that is not answered yet. 0 stands for none.
  using ticket = uint64_t;

  /// The status tells of a wait for memory after this long.
  static constexpr int64_t long_memory_wait_ms = 5'000;

  /// Reads what `begin` needs besides the cursor.
  virtual void prepare(const std::function<void()>& then) { then(); }
  /// @param stored none if the actor has never run
  virtual void begin(const channel_status& log, std::optional<cursor> stored)
    = 0;
  virtual void serve(queue_request& x, ticket number) = 0;
  virtual void reconfigure() {}
  /// Runs before the position is stored for a stop or a handover.
  virtual void begin_rest() {}
  virtual uint64_t known_end() const = 0;
  virtual void grow(uint64_t end) = 0;
  /// Returns what to store. Its epoch is set later.
  virtual cursor position() const = 0;
  /// Returns how far the log may be trimmed once this position is durable.
  virtual log_offset first_needed(const cursor& at) const { return at.low; }
  /// Does what is due. It runs after each message, once the actor has begun.
  virtual void work() = 0;

  queue_hub& hub() const { return *wiring_.hub; }
  int64_t now_ms() { return clock_ms(this); }
  bool has_log() const { return target_->node() == 0; }
  incarnation epoch() const { return epoch_; }
  bool is_resting() { return now_ms() < rest_end_ms_; }

  /// Returns a token that is the same whenever this message is passed on again.
  uint64_t token_for(log_offset x) const;

  void answer(ticket number, result<queue_answer> x);
  void after(int64_t wait_ms, std::function<void()> then);
  /// Lets `work` run at this time of the steady clock, or before.
  void wake_at(int64_t due_ms);

  /// Calls `then` with a granted permit, at once or later.
  void acquire(byte_semaphore& from, byte_semaphore::demand what,
               std::function<void(permit_ptr)> then);
  /// Returns a permit. If that has to wait, `work` runs once it is granted.
  permit_ptr acquire(byte_semaphore& from, byte_semaphore::demand what);

  /// Calls `then` with the `result`, and then does the work.
  template <class T, class Handle, class F, class... Ts>
  void ask(const Handle& whom, F then, Ts... xs) {
    auto done = std::make_shared<F>(std::move(then));
    request(whom, caf::infinite, std::move(xs)...)
      .then(
        [this, done](T& x) {
          (*done)(result<T>{std::move(x)});
          turn();
        },
        [this, done](const caf::error& why) {
          (*done)(result<T>{from_caf(why)});
          turn();
        });
  }

  /// Calls `then` with the `result<append_result>`.
  template <class F>
  void append(event_batch events, bool is_accepted, F then) {
    auto note = [this, f = std::move(then)](const auto& x) mutable {
      if (!x && x.error() == ec::no_space) {
        why_full_ = x.error().detail;
        full_ms_ = now_ms();
      }
      f(x);
    };
    auto log = caf::actor_cast<caf::actor>(log_);
    if (target_->exchange && target_->exchange->keeps_no_copies)
      return ask<append_result>(log, std::move(note), atom::copy_v, is_accepted,
                                std::move(events));
    if (is_accepted)
      return ask<append_result>(log, std::move(note), atom::pass_on::value,
                                std::move(events));
    ask<append_result>(log, std::move(note), atom::append::value,
                       std::move(events));
  }

  static event_batch joined(const std::vector<event_batch>& events);

  /// Gives a report without a reason that of the publishers who wait for room.
  queue_report with_publishers(queue_report x);

  /// Retention may remove what is below this offset.
  void release(log_offset end) {
    released_ = std::max(released_, end);
    send(caf::actor_cast<caf::actor>(log_), atom::retain_v, released_);
  }

  log_offset released() const { return released_; }

  /// Stores the position soon.
  void store_later(int64_t wait_ms);
  /// With `then`, it does not wait for other cursors, and reports the result.
  void store_now(const std::function<void(const result<void>&)>& then = {});
  /// Stores a row that ends with the log. An empty value removes it.
  void store_row(std::string name, std::string value, bool is_urgent,
                 const std::function<void(const result<void>&)>& then);
  /// Answers `number` with `x` once the position is durable.
  void store_and_answer(ticket number, const queue_answer& x = {});
  void store_urgently() { store_and_answer(0); }

  /// Publishes `batches_` until each target has its messages, or is gone. If a
  /// target has no room and others wait for the memory, it postpones them.
  /// @param then gets the number of copies that full queues have refused, or
  ///   none if the messages must be added again
  void forward(permit_ptr memory,
               std::function<void(std::optional<uint64_t>)> then);
  using answer_handler
    = std::function<void(const queue_request&, const result<queue_answer>&)>;
  /// Like `forward`, but it tries each target once, and gives `each` the
  /// answer.
  void forward_once(permit_ptr memory, answer_handler each,
                    const std::function<void()>& then);
  /// Returns what the next `batches_` need. Postponed ones let others go first.
  byte_semaphore::demand demand_for_batches() const;

  queue_wiring wiring_;
  target_ptr target_;
  channel_actor log_;
  outgoing_batches batches_;
  std::string forward_problem_; ///< Why `forward` waits, if it does.

private:
  ticket take_ticket();
  void open_log();
  void read_cursor(const channel_status& log);
  void follow();
  void turn();
  void run_timers();
  void queue_batch(queue_request x, uint64_t tries, bool is_urgent);
  void send_late_batch(const queue_request& publish, uint64_t tries,
                       const permit_ptr& permit);
  void send_batch(queue_request x, uint64_t tries, permit_ptr permit);
  void end_forward();

  bool has_begun_ = false;
  incarnation epoch_;
  log_offset released_;
  std::map<ticket, caf::response_promise> promises_;
  ticket tickets_ = 0;
  std::multimap<int64_t, std::function<void()>> timers_;
  std::set<int64_t> wakes_;
  std::optional<int64_t> store_ms_;
  int64_t rest_end_ms_ = 0;
  /// Callbacks that wait for a permit, by the number in its message.
  std::map<uint64_t, std::function<void()>> after_permits_;
  uint64_t permits_ = 0;
  uint64_t queued_bytes_ = 0; ///< Of the batches that wait for permits.
  size_t open_batches_ = 0;
  uint64_t refused_copies_ = 0;
  permit_ptr batches_memory_;
  std::function<void(std::optional<uint64_t>)> after_batches_;
  answer_handler after_each_batch_; ///< Set during `forward_once`.
  std::string why_full_;
  int64_t full_ms_ = 0;
};

} // namespace eventd::actors
