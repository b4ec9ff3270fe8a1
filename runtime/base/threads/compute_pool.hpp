// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

namespace eventd::runtime {

/// Longer jobs may fill only half of a pool's memory.
inline constexpr size_t long_job_steps = size_t{8} << 20;

/// Runs work that would keep an I/O thread or an actor's thread for too long.
/// Jobs start in the order in which they would end if all shared the threads
/// evenly. So a short job overtakes long ones, but not for ever.
/// Threads: any.
class compute_pool {
public:
  /// The threads start when they are first needed.
  /// @param bytes_max limits the memory of all jobs, but admits any single one
  explicit compute_pool(size_t threads_max, size_t bytes_max = 0)
    : threads_max_(threads_max), bytes_max_(bytes_max) {}
  ~compute_pool() { stop(); }
  compute_pool(const compute_pool&) = delete;
  compute_pool& operator=(const compute_pool&) = delete;

  /// @param steps an estimate of the work; a step takes a few nanoseconds
  /// @param bytes what the job keeps in memory, unless another limit counts it
  /// @returns false if there is no room for these bytes, or after `stop`
  bool add(size_t steps, size_t bytes, std::function<void()> work);

  /// Drops the jobs that wait. Blocking: until the others have ended.
  void stop();

private:
  struct job {
    size_t steps = 0;
    size_t bytes = 0;
    std::function<void()> work;
  };

  void serve();

  const size_t threads_max_;
  const size_t bytes_max_;
  std::mutex mutex_; ///< Guards all that follows.
  std::condition_variable changed_;
  std::multimap<uint64_t, job> waiting_; ///< By the `progress_` at their end.
  uint64_t progress_ = 0; ///< Steps that a job would have got since the start.
  size_t bytes_ = 0;
  std::chrono::steady_clock::time_point silent_until_;
  std::vector<std::thread> threads_;
  bool stops_ = false;
};

} // namespace eventd::runtime
