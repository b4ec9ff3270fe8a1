// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/run_queue.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime {

namespace {

/// The watchdog's pause between two looks. A job that it sees twice is late.
constexpr std::chrono::milliseconds watchdog_pause{5};

/// After this time, a volunteer leaves the remaining actors to the workers.
constexpr std::chrono::microseconds help_time_max{1'000};

/// With a disk that is slower, two more wakes make no difference to a write.
constexpr std::chrono::microseconds quick_disk_time_max{1'000};

/// Messages that an actor handles before the next actor gets its turn.
constexpr size_t messages_per_turn = 64;

/// Other actors go before the blocker, because they may add to its write, and
/// because they would need another thread afterwards. So many always may, and
/// further ones for this time, which is enough for a hundred channels.
constexpr size_t overtakers_min = 16;
constexpr std::chrono::microseconds overtaking_time_max{500};

/// Workers beyond the width: one for the blocker, and one to replace a thread
/// that is late.
constexpr size_t spare_workers = 2;

} // namespace

thread_local volunteer* volunteer::current = nullptr;
thread_local run_queue::runner* run_queue::this_runner = nullptr;

run_queue::run_queue(caf::actor_system* system, size_t width)
  : caf::execution_unit(system), width_(width) {}

void run_queue::start() {
  for (size_t i = 0; i < width_ + spare_workers; ++i)
    threads_.emplace_back([this] { serve(); });
  threads_.emplace_back([this] { watch(); });
}

std::vector<caf::resumable*> run_queue::stop() {
  lock held{mutex_};
  stops_ = true;
  for (auto* x : sleepers_)
    x->changed.notify_one();
  sleepers_.clear();
  watchdog_.notify_all();
  held.unlock();
  for (auto& x : std::exchange(threads_, {}))
    x.join();
  held.lock();
  watchdog_.wait(held, [this] { return runners_.empty(); });
  std::vector<caf::resumable*> left{jobs_.begin(), jobs_.end()};
  jobs_.clear();
  if (auto* job = std::exchange(blocking_job_, nullptr))
    left.push_back(job);
  return left;
}

void run_queue::exec_later(caf::resumable* job) {
  auto* me = this_runner && this_runner->queue == this ? this_runner : nullptr;
  auto comes = me || (volunteer::current && volunteer::current->offer(*this));
  lock held{mutex_};
  push(job);
  if (me)
    me->has_woken = true;
  if (comes || !wake_if_needed())
    ask_watchdog();
}

void run_queue::push(caf::resumable* job) {
  if (job == blocker_)
    blocking_job_ = job;
  else
    jobs_.push_back(job);
}

bool run_queue::help(volunteer& who, bool may_write) {
  lock held{mutex_};
  if (running_ >= width_ || !has_jobs())
    return false;
  ++running_;
  ask_watchdog();
  work(held, {this, &who, may_write && is_disk_quick()});
  if (blocking_job_ && jobs_.empty() && is_disk_quick() && !stops_)
    return true;
  wake_if_needed();
  return false;
}

void run_queue::hand_over() {
  lock held{mutex_};
  wake_if_needed();
}

void run_queue::serve() {
  set_up_thread("eventd.actors");
  sleeper me;
  lock held{mutex_};
  ++running_;
  for (;;) {
    work(held, {this});
    if (stops_)
      return;
    me.is_woken = false;
    sleepers_.push_back(&me);
    me.changed.wait(held, [&] { return me.is_woken || stops_; });
  }
}

/// @pre the thread is counted in `running_`. Afterwards it is not.
void run_queue::work(lock& held, runner me) {
  this_runner = &me;
  runners_.push_back(&me);
  auto end = clock::now() + help_time_max;
  while (auto* job = take(me)) {
    run(held, me, job);
    if (me.guest && clock::now() >= end)
      break;
  }
  std::erase(runners_, &me);
  this_runner = nullptr;
  set_counted(me, false);
  if (stops_)
    watchdog_.notify_all();
}

bool run_queue::admit_overtaker() {
  if (++overtakers_ == overtakers_min)
    overtaking_ends_ = clock::now() + overtaking_time_max;
  return overtakers_ <= overtakers_min || clock::now() < overtaking_ends_;
}

caf::resumable* run_queue::take(runner& me) {
  if (stops_)
    return nullptr;
  if (blocking_job_ && (jobs_.empty() || !admit_overtaker())) {
    if (!std::exchange(me.may_block, me.guest == nullptr))
      return nullptr;
    overtakers_ = 0;
    return std::exchange(blocking_job_, nullptr);
  }
  if (jobs_.empty())
    return nullptr;
  auto* job = jobs_.front();
  jobs_.pop_front();
  return job;
}

void run_queue::run(lock& held, runner& me, caf::resumable* job) {
  auto blocks = job == blocker_;
  me.was_seen = me.has_woken = false;
  set_counted(me, !blocks);
  wake_if_needed();
  held.unlock();
  auto began = blocks ? clock::now() : clock::time_point{};
  auto result = job->resume(this, blocks ? 1 : messages_per_turn);
  // The blocker stops as soon as it has answered. Otherwise the answer would
  // wait for its next write.
  while (blocks && result == caf::resumable::resume_later && !me.has_woken)
    result = job->resume(this, 1);
  if (result != caf::resumable::resume_later)
    intrusive_ptr_release(job);
  held.lock();
  set_counted(me, true);
  // A turn without a sync is quick on any disk, so a slow one only fades.
  if (blocks)
    disk_time_ = std::max(clock::now() - began, disk_time_ * 3 / 4);
  if (result == caf::resumable::resume_later)
    push(job);
}

bool run_queue::is_disk_quick() const {
  return disk_time_ <= quick_disk_time_max;
}

void run_queue::set_counted(runner& x, bool is_counted) {
  if (std::exchange(x.is_counted, is_counted) != is_counted)
    running_ = is_counted ? running_ + 1 : running_ - 1;
}

bool run_queue::wake_if_needed() {
  if (!has_jobs() || running_ >= width_ || sleepers_.empty())
    return false;
  ++running_;
  sleepers_.back()->is_woken = true;
  sleepers_.back()->changed.notify_one();
  sleepers_.pop_back();
  return true;
}

void run_queue::ask_watchdog() {
  was_asked_ = true;
  if (!std::exchange(is_watching_, true))
    watchdog_.notify_all();
}

/// It sleeps without a timer while no job waits and no volunteer helps.
void run_queue::watch() {
  set_up_thread("eventd.watchdog");
  lock held{mutex_};
  for (;;) {
    watchdog_.wait(held, [this] { return is_watching_ || stops_; });
    if (watchdog_.wait_for(held, watchdog_pause, [this] { return stops_; }))
      return;
    is_watching_ = std::exchange(was_asked_, false) || has_jobs();
    for (auto* x : runners_) {
      is_watching_ = is_watching_ || x->guest != nullptr;
      if (!std::exchange(x->was_seen, true))
        continue;
      set_counted(*x, false);
      if (x->guest)
        x->guest->on_late();
    }
    wake_if_needed();
  }
}

} // namespace eventd::runtime
