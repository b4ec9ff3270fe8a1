// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>

namespace eventd::runtime {

/// What may wait for one `file_thread`. Beyond it, jobs are refused.
inline constexpr size_t file_backlog_bytes_max = size_t{8} << 20;

/// A thread that calls the file system for others, one job after the other. It
/// starts with its first job. A job may hang for ever and outlive this object,
/// so it must own what it uses. Threads: any.
class file_thread {
public:
  using duration = std::chrono::steady_clock::duration;

  file_thread();
  /// Blocking: as `flush`.
  ~file_thread();
  file_thread(const file_thread&) = delete;
  file_thread& operator=(const file_thread&) = delete;

  /// @param bytes what the job keeps in memory
  /// @param is_urgent it is never refused, and overtakes a long backlog
  /// @returns false if too much waits
  bool add(std::function<void()> job, size_t bytes = 0, bool is_urgent = false);

  /// Waits for the jobs that were added so far. Returns false after `max_wait`,
  /// or as soon as one of them has taken that long.
  bool flush(duration max_wait = std::chrono::seconds{2});

  /// Returns how long the current job has run, or 0 if there is none.
  duration busy_for() const;

  size_t backlog_bytes() const;

private:
  struct state;

  const std::shared_ptr<state> state_;
};

} // namespace eventd::runtime
