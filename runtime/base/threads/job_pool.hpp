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
#include <vector>

#include "actors/base/host/engine_driver.hpp"

namespace eventd::runtime {

/// Runs calls that block. It starts a thread when none is free, and a thread
/// ends when it has been idle for a while. Threads: any.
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

  /// Calls `work(true)` on one of the threads. It calls `work(false)` instead,
  /// perhaps at once, if too many jobs wait, if the system has no more threads,
  /// or if this job has waited for `limits::engine_timeout_ms`.
  void add(std::function<void(bool may_run)> work);

  /// For the driver of an engine: passes the result of `job` to `then`, or
  /// `ec::unreachable` if the job may not run.
  template <class T, class Job>
  void run(actors::engine_handler<T> then, Job job) {
    add([then = std::move(then), job = std::move(job)](bool may_run) mutable {
      then(may_run ? result<T>{job()}
                   : failure{ec::unreachable, "the engine does not answer",
                             because{"Unreachable"}});
    });
  }

private:
  struct entry {
    std::function<void(bool may_run)> work;
    clock::time_point end;
  };

  struct worker {
    std::thread thread;
    std::condition_variable woken;
  };

  bool find_thread();
  void serve(std::list<worker>::iterator self);

  const size_t threads_max_;
  std::mutex mutex_;
  std::deque<entry> waiting_;
  std::list<worker> workers_;
  /// The last one gets the next job, so that those that are too many can end.
  std::vector<worker*> idle_;
  bool is_closed_ = false;
};

} // namespace eventd::runtime
