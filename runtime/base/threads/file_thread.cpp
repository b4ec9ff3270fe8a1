// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/file_thread.hpp"

#include <algorithm>
#include <condition_variable>
#include <csignal>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include <pthread.h>

#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime {

struct file_thread::state {
  using clock = std::chrono::steady_clock;

  void serve() {
    // It may start before the main thread has reserved the signals for itself.
    sigset_t all;
    sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, nullptr);
    set_up_thread("eventd.files");
    std::unique_lock held{mutex};
    for (;;) {
      changed.wait(held, [this] { return stops || !jobs.empty(); });
      if (stops)
        return;
      auto next = std::move(jobs.front());
      jobs.pop_front();
      began = clock::now();
      held.unlock();
      std::exchange(next.first, {})();
      held.lock();
      began.reset();
      bytes -= next.second;
      ++ended;
      changed.notify_all();
    }
  }

  duration busy_for() const {
    return began ? clock::now() - *began : duration{};
  }

  std::mutex mutex; ///< Guards all that follows.
  std::condition_variable changed;
  std::deque<std::pair<std::function<void()>, size_t>> jobs;
  std::optional<clock::time_point> began;
  size_t bytes = 0;
  uint64_t added = 0;
  uint64_t ended = 0;
  bool stops = false;
  std::thread thread;
};

file_thread::file_thread() : state_(std::make_shared<state>()) {}

file_thread::~file_thread() {
  auto is_idle = flush();
  std::unique_lock held{state_->mutex};
  state_->stops = true;
  state_->changed.notify_all();
  held.unlock();
  if (!is_idle)
    state_->thread.detach();
  else if (state_->thread.joinable())
    state_->thread.join();
}

bool file_thread::add(std::function<void()> job, size_t bytes, bool is_urgent) {
  constexpr size_t long_backlog_bytes = size_t{16} << 10;
  constexpr size_t entry_bytes = 128;
  bytes += entry_bytes;
  auto& x = *state_;
  std::lock_guard guard{x.mutex};
  if (!is_urgent && x.bytes + bytes > file_backlog_bytes_max)
    return false;
  if (!x.thread.joinable())
    x.thread = std::thread{[own = state_] { own->serve(); }};
  auto overtakes = is_urgent && x.bytes > long_backlog_bytes;
  x.jobs.emplace(overtakes ? x.jobs.begin() : x.jobs.end(), std::move(job),
                 bytes);
  x.bytes += bytes;
  ++x.added;
  x.changed.notify_all();
  return true;
}

bool file_thread::flush(duration max_wait) {
  auto& x = *state_;
  std::unique_lock held{x.mutex};
  auto start = state::clock::now();
  for (auto wanted = x.added; x.ended < wanted;) {
    auto spent = std::max(x.busy_for(), state::clock::now() - start);
    if (spent >= max_wait)
      return false;
    x.changed.wait_for(held, max_wait - spent);
  }
  return true;
}

file_thread::duration file_thread::busy_for() const {
  std::lock_guard guard{state_->mutex};
  return state_->busy_for();
}

size_t file_thread::backlog_bytes() const {
  std::lock_guard guard{state_->mutex};
  return state_->bytes;
}

} // namespace eventd::runtime
