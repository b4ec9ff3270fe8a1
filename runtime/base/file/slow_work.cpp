// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/slow_work.hpp"

#include "runtime/base/threads/job_pool.hpp"

namespace eventd::runtime {

namespace {

/// As many as HOST has readers, because each may hang in a folder of its own.
/// Beyond it, jobs wait for a thread, and fail if they get none in time.
constexpr size_t slow_threads_max = 4'096;

} // namespace

void slow_work::begin(std::function<void(bool)> job) {
  // It is never destroyed, because that would wait for the jobs that hang.
  static auto* pool = new job_pool{slow_threads_max};
  pool->add(std::move(job));
}

} // namespace eventd::runtime
