// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/compute_pool.hpp"

#include <utility>

#include <spdlog/spdlog.h>

#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime {

bool compute_pool::add(size_t steps, size_t bytes, std::function<void()> work) {
  std::lock_guard guard{mutex_};
  if (stops_)
    return false;
  auto room = bytes_max_ / (steps > long_job_steps ? 2 : 1);
  if (bytes > 0 && bytes_ > 0 && bytes_ + bytes > room) {
    if (auto now = std::chrono::steady_clock::now(); now >= silent_until_) {
      silent_until_ = now + std::chrono::minutes{1};
      spdlog::warn("costly filters need more CPU time than the node has, so "
                   "their readers and Triggers wait");
    }
    return false;
  }
  if (threads_.size() < threads_max_)
    threads_.emplace_back([this] { serve(); });
  bytes_ += bytes;
  waiting_.emplace(progress_ + steps, job{steps, bytes, std::move(work)});
  changed_.notify_one();
  return true;
}

void compute_pool::stop() {
  std::unique_lock held{mutex_};
  stops_ = true;
  auto dropped = std::exchange(waiting_, {});
  auto threads = std::exchange(threads_, {});
  changed_.notify_all();
  held.unlock();
  for (auto& x : threads)
    x.join();
}

void compute_pool::serve() {
  set_up_thread("eventd.compute");
  std::unique_lock held{mutex_};
  for (;;) {
    changed_.wait(held, [this] { return stops_ || !waiting_.empty(); });
    if (stops_)
      return;
    auto next = std::move(waiting_.extract(waiting_.begin()).mapped());
    progress_ += 1 + next.steps / (waiting_.size() + 1);
    held.unlock();
    std::exchange(next.work, {})();
    held.lock();
    bytes_ -= next.bytes;
  }
}

} // namespace eventd::runtime
