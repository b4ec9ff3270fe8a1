// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <memory>
#include <utility>
#include <vector>

#include <boost/asio/this_coro.hpp>

#include "runtime/net/net.hpp"

/// Lets coroutines wait for each other. Threads: the context's.
namespace eventd::runtime {

/// A condition variable for coroutines. Whoever waits checks its condition in a
/// loop.
class waker {
public:
  using clock = std::chrono::steady_clock;

  task<> wait(clock::time_point until = clock::time_point::max()) {
    auto executor = co_await net::this_coro::executor;
    auto timer = std::make_shared<steady_timer>(executor, until);
    std::erase_if(waiting_, [](const auto& x) { return x.expired(); });
    waiting_.push_back(timer);
    co_await timer->async_wait(no_throw);
  }

  /// Waits until `is_over` returns true, or the time has come.
  template <class Condition>
  task<> wait_for(Condition is_over,
                  clock::time_point until = clock::time_point::max()) {
    while (!is_over() && clock::now() < until)
      co_await wait(until);
  }

  void notify() {
    for (const auto& x : std::exchange(waiting_, {}))
      if (auto timer = x.lock())
        timer->cancel();
  }

private:
  std::vector<std::weak_ptr<steady_timer>> waiting_;
};

/// A semaphore that is fair. The coroutines that use it are never cancelled.
class turns {
public:
  explicit turns(size_t at_a_time) : at_a_time_(at_a_time) {}

  /// Waits for the turn of `x`, or until it `gives_up`. In both cases, the
  /// caller must `leave` afterwards.
  template <class Condition>
  task<> enter(waker& x, Condition gives_up) {
    line_.push_back(&x);
    while (!gives_up() && !has_turn(x))
      co_await x.wait();
  }

  void leave(waker& x) {
    std::erase(line_, &x);
    if (line_.size() >= at_a_time_)
      line_[at_a_time_ - 1]->notify();
  }

private:
  bool has_turn(waker& x) const {
    auto place = std::ranges::find(line_, &x) - line_.begin();
    return static_cast<size_t>(place) < at_a_time_;
  }

  size_t at_a_time_;
  std::deque<waker*> line_;
};

} // namespace eventd::runtime
