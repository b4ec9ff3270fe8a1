// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <functional>

#include "runtime/base/net/net.hpp"
#include "runtime/base/threads/compute_pool.hpp"
#include "runtime/base/threads/file_thread.hpp"

/// How a coroutine keeps long work from holding up its I/O thread.
namespace eventd::runtime {

/// Returns a function that posts a handler to the context. Any thread may call
/// it. It does nothing once the context is being destroyed.
std::function<void(std::function<void()>)> poster_to(net::io_context& context);

/// Waits until the pool has run `work`, and passes its exception on. The work
/// may use the variables of the caller.
/// @returns false if the pool has refused it
/// @pre the pool is stopped before the caller's context is destroyed
task<bool> run_on(compute_pool& pool, size_t steps, size_t bytes,
                  std::function<void()> work);

/// Waits until the thread has run `work`, which must own what it uses.
/// @returns false if that takes longer than `max_wait`. If the thread has hung
///   that long before, it returns at once and drops the work
task<bool> run_on(file_thread& thread, file_thread::duration max_wait,
                  std::function<void()> work);

/// Divides a loop over many documents into turns. Between them, the thread
/// serves its other clients.
class turn_meter {
public:
  /// Counts a document that was parsed or written.
  task<> count(size_t bytes);

private:
  size_t bytes_ = 0;
};

} // namespace eventd::runtime
