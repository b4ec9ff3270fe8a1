// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <coroutine>
#include <exception>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <utility>

#include "storage/model/assert.hpp"
#include "storage/model/error.hpp"

namespace eventd::actors {

/// A result that may arrive later, and the continuation that waits for it.
template <class T>
struct result_slot {
  struct awaiter {
    result_slot& slot;

    bool await_ready() const { return slot.value.has_value(); }
    void await_suspend(std::coroutine_handle<> caller) {
      EVENTD_ASSERT(!slot.continuation);
      slot.continuation = caller;
    }
    result<T> await_resume() { return std::move(*slot.value); }
  };

  /// The continuation may destroy this slot.
  void notify() {
    EVENTD_ASSERT(value.has_value());
    if (auto next = std::exchange(continuation, nullptr))
      next();
  }

  std::optional<result<T>> value;
  std::function<void()> continuation;
};

/// A coroutine that returns a `result<T>`, for the reconciler and its runners.
/// It starts when it is called. Destroying the task destroys its frame without
/// resuming it. The reconciler owns the outermost tasks, so all end with its
/// term. Decision 65 has the rules for parameters and lambdas.
template <class T = void>
class [[nodiscard]] term_task {
public:
  struct promise_type {
    using handle = std::coroutine_handle<promise_type>;

    struct final_awaiter : std::suspend_always {
      void await_suspend(handle frame) noexcept {
        frame.promise().slot.notify();
      }
    };

    promise_type() = default; // An aggregate would get the call's arguments.

    term_task get_return_object() {
      return term_task{handle::from_promise(*this)};
    }
    std::suspend_never initial_suspend() { return {}; }
    final_awaiter final_suspend() noexcept { return {}; }
    void return_value(result<T> value) { slot.value.emplace(std::move(value)); }
    void unhandled_exception() { std::terminate(); }

    result_slot<T> slot;
  };

  term_task(term_task&& other) noexcept
    : frame_(std::exchange(other.frame_, nullptr)) {}

  /// @pre the coroutine is suspended, or has returned
  ~term_task() {
    if (frame_)
      frame_.destroy();
  }

  typename result_slot<T>::awaiter operator co_await() && { return {slot()}; }

private:
  friend class task_group;

  explicit term_task(std::coroutine_handle<promise_type> frame)
    : frame_(frame) {}

  result_slot<T>& slot() { return frame_.promise().slot; }

  std::coroutine_handle<promise_type> frame_;
};

/// Calls `start` immediately with a callback, and returns the callback's
/// argument. Call the callback at most once, on the same actor; `start` itself
/// may do so. It does nothing once the task is destroyed.
template <class T = void, class Start>
term_task<T> from_callback(Start start) {
  auto slot = std::make_shared<result_slot<T>>();
  start([weak = std::weak_ptr{slot}](result<T> value) {
    if (auto alive = weak.lock()) {
      EVENTD_ASSERT(!alive->value.has_value());
      alive->value.emplace(std::move(value));
      alive->notify();
    }
  });
  co_return co_await typename result_slot<T>::awaiter{*slot};
}

template <class T>
result<void> without_value(const result<T>& done) {
  return done ? result<void>{} : done.error();
}

/// Drops the value of a task, and treats `ec::not_found` as a success.
template <class T>
term_task<> ignore_not_found(term_task<T> task) {
  auto done = co_await std::move(task);
  if (done || done.error() == ec::not_found)
    co_return {};
  co_return done.error();
}

/// Owns concurrent tasks, and frees each when it returns.
class task_group {
public:
  task_group() = default;
  task_group(const task_group&) = delete;
  task_group& operator=(const task_group&) = delete;

  void add(term_task<> task) {
    auto position = tasks_.insert(tasks_.end(), std::move(task));
    if (position->slot().value.has_value())
      collect(position);
    else
      position->slot().continuation = [this, position] { collect(position); };
  }

  /// Waits for all tasks, and returns the latest failure, if there is one.
  term_task<> join() {
    EVENTD_ASSERT(!on_empty_);
    if (!tasks_.empty())
      co_await from_callback([this](auto resume) { on_empty_ = resume; });
    co_return outcome_;
  }

  /// Destroys all tasks. None of them may be the caller.
  void cancel() { tasks_.clear(); }

private:
  void collect(std::list<term_task<>>::iterator position) {
    if (const auto& done = *position->slot().value; !done)
      outcome_ = done;
    tasks_.erase(position);
    if (tasks_.empty() && on_empty_)
      std::exchange(on_empty_, nullptr)({}); // This may destroy the group.
  }

  std::list<term_task<>> tasks_;
  result<void> outcome_;
  std::function<void(result<void>)> on_empty_;
};

} // namespace eventd::actors
