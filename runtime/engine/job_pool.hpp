// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <list>
#include <mutex>
#include <thread>

#include "actors/host/engine_driver.hpp"

namespace eventd::runtime::engine {

/// Runs the calls of a driver that block. It starts threads when they are
/// needed, and they end when they are idle. Threads: any.
class job_pool {
public:
  using clock = std::chrono::steady_clock;

  /// The most jobs that wait for a thread.
  static constexpr size_t waiting_max = 4'096;

  explicit job_pool(size_t threads_max) : threads_max_(threads_max) {}
  /// Fails the jobs that wait, and waits for those that run.
  ~job_pool();
  job_pool(const job_pool&) = delete;
  job_pool& operator=(const job_pool&) = delete;

  /// Passes the result of `job` to `then`. It passes `ec::unreachable` instead
  /// if too many jobs wait, or if this one has waited for
  /// `limits::engine_patience_ms`.
  template <class T, class Job>
  void run(actors::engine_handler<T> then, Job job) {
    add([then = std::move(then), job = std::move(job)](bool may_run) mutable {
      then(may_run ? result<T>{job()}
                   : failure{ec::unreachable, "the engine does not answer",
                             "Unreachable"});
    });
  }

private:
  struct entry {
    std::function<void(bool may_run)> work;
    clock::time_point end;
  };

  void add(std::function<void(bool)> work);
  void serve(std::list<std::thread>::iterator self);

  const size_t threads_max_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<entry> waiting_;
  std::list<std::thread> threads_;
  std::thread ended_; ///< The thread that has ended last. The next joins it.
  size_t idle_ = 0;
  bool is_closed_ = false;
};

} // namespace eventd::runtime::engine
