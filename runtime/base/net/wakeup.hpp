// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <exception>

#include "runtime/base/net/net.hpp"

namespace eventd::runtime {

/// Lets coroutines sleep until somebody wakes them. As with a condition
/// variable, they must then check their condition.
/// Threads: the I/O thread.
class wakeup {
public:
  using clock = std::chrono::steady_clock;

  explicit wakeup(net::io_context& context)
    : timer_(context.get_executor(), steady_timer::time_point::max()) {}

  /// Any number of coroutines may call this at a time.
  task<> wait();

  /// Waits until `is_over` returns true, or the time has come. Any number of
  /// coroutines may call this at a time, each with a time of its own.
  template <class Condition>
  task<> wait_for(Condition is_over,
                  clock::time_point until = clock::time_point::max()) {
    // The timer has the earliest of their times. To set it wakes the others, so
    // the next one sets its time when this one leaves.
    while (!is_over() && clock::now() < until) {
      if (until < timer_.expiry())
        timer_.expires_at(until);
      co_await wait();
    }
    if (until == timer_.expiry() && until != clock::time_point::max())
      timer_.expires_at(clock::time_point::max());
  }

  /// Only one coroutine may wait if it uses this.
  /// @returns false if nobody woke it in time
  task<bool> wait_ms(int64_t ms);

  void notify() { timer_.cancel(); }

private:
  steady_timer timer_;
};

task<> sleep_ms(int64_t ms);

/// Logs the exception that has ended a coroutine, if there is one.
void log_exception(const std::exception_ptr& thrown);

/// Starts a coroutine, at once if the caller is on the context's thread. It
/// keeps `owner` alive until the coroutine ends, and logs an exception.
void spawn(net::io_context& context, task<> work,
           std::shared_ptr<void> owner = nullptr);

} // namespace eventd::runtime
