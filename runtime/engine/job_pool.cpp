// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/engine/job_pool.hpp"

#include <utility>

namespace eventd::runtime::engine {

namespace {

/// Longer than the pause between two checks of a topic.
constexpr std::chrono::seconds idle_thread_life{10};

} // namespace

job_pool::~job_pool() {
  std::unique_lock lock{mutex_};
  is_closed_ = true;
  changed_.notify_all();
  changed_.wait(lock, [this] { return threads_.empty(); });
  lock.unlock();
  if (ended_.joinable())
    ended_.join();
}

void job_pool::add(std::function<void(bool)> work) {
  std::unique_lock lock{mutex_};
  if (is_closed_ || waiting_.size() >= waiting_max) {
    lock.unlock();
    return work(false);
  }
  std::chrono::milliseconds patience{limits::engine_patience_ms};
  waiting_.push_back({std::move(work), clock::now() + patience});
  if (waiting_.size() > idle_ && threads_.size() < threads_max_) {
    auto self = threads_.emplace(threads_.end());
    *self = std::thread{[this, self] { serve(self); }};
  }
  changed_.notify_one();
}

void job_pool::serve(std::list<std::thread>::iterator self) {
  std::unique_lock lock{mutex_};
  for (;;) {
    ++idle_;
    changed_.wait_for(lock, idle_thread_life,
                      [this] { return is_closed_ || !waiting_.empty(); });
    --idle_;
    if (waiting_.empty())
      break;
    auto next = std::move(waiting_.front());
    waiting_.pop_front();
    auto may_run = !is_closed_ && clock::now() < next.end;
    lock.unlock();
    std::exchange(next.work, {})(may_run);
    lock.lock();
  }
  auto before = std::exchange(ended_, std::move(*self));
  threads_.erase(self);
  changed_.notify_all();
  lock.unlock();
  if (before.joinable())
    before.join();
}

} // namespace eventd::runtime::engine
