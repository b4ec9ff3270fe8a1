// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/job_pool.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime {

namespace {

/// Longer than the pause between two checks of a topic.
constexpr std::chrono::seconds idle_thread_life{10};

} // namespace

job_pool::~job_pool() {
  {
    std::lock_guard lock{mutex_};
    is_closed_ = true; // From now on, nobody changes `workers_`.
  }
  for (auto& x : workers_)
    x.woken.notify_one();
  for (auto& x : workers_)
    x.thread.join();
}

void job_pool::add(std::function<void(bool)> work) {
  std::unique_lock lock{mutex_};
  if (is_closed_ || waiting_.size() >= waiting_max || !find_thread()) {
    lock.unlock();
    return work(false);
  }
  std::chrono::milliseconds max_wait{limits::engine_timeout_ms};
  waiting_.push_back({std::move(work), clock::now() + max_wait});
}

/// Wakes or starts a thread for one more job, unless all that there may be are
/// busy. Returns false if the system refuses one.
bool job_pool::find_thread() {
  if (!idle_.empty()) {
    idle_.back()->woken.notify_one();
    idle_.pop_back();
  } else if (workers_.size() < threads_max_) {
    auto self = workers_.emplace(workers_.end());
    try {
      self->thread = std::thread{[this, self] { serve(self); }};
    } catch (const std::system_error&) {
      workers_.erase(self);
      return false;
    }
  }
  return true;
}

void job_pool::serve(std::list<worker>::iterator self) {
  set_up_thread("eventd.jobs");
  auto is_wanted = [this, self] {
    return is_closed_ || std::ranges::find(idle_, &*self) == idle_.end();
  };
  std::unique_lock lock{mutex_};
  do {
    while (!waiting_.empty()) {
      auto next = std::move(waiting_.front());
      waiting_.pop_front();
      auto may_run = !is_closed_ && clock::now() < next.end;
      lock.unlock();
      std::exchange(next.work, {})(may_run);
      lock.lock();
    }
    if (is_closed_)
      return;
    idle_.push_back(&*self);
  } while (self->woken.wait_for(lock, idle_thread_life, is_wanted));
  std::erase(idle_, &*self);
  self->thread.detach();
  workers_.erase(self);
}

} // namespace eventd::runtime
