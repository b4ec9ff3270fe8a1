// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/offload.hpp"

#include <exception>
#include <memory>
#include <mutex>
#include <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>

namespace eventd::runtime {

namespace {

/// Parsing this much JSON takes less than a millisecond.
constexpr size_t metered_turn_bytes = size_t{64} << 10;

/// Learns from Asio when its context ends.
class context_life final : public net::execution_context::service {
public:
  struct flag {
    std::mutex mutex;
    bool has_ended = false;
  };

  explicit context_life(net::execution_context& owner) : service(owner) {}

  static inline net::execution_context::id id;
  const std::shared_ptr<flag> shared = std::make_shared<flag>();

private:
  void shutdown() override {
    std::lock_guard guard{shared->mutex};
    shared->has_ended = true;
  }
};

/// Returns a function with which any thread can end the wait for the timer.
std::function<void()> canceller_of(const std::shared_ptr<steady_timer>& timer) {
  return [post = poster_to(timer->get_executor().context()),
          weak = std::weak_ptr{timer}] {
    post([weak] {
      if (auto x = weak.lock())
        x->cancel();
    });
  };
}

} // namespace

std::function<void(std::function<void()>)> poster_to(net::io_context& context) {
  net::execution_context& owner = context;
  return [&context, life = net::use_service<context_life>(owner).shared](
           std::function<void()> handler) {
    std::lock_guard guard{life->mutex};
    if (!life->has_ended)
      net::post(context, std::move(handler));
  };
}

task<bool> run_on(compute_pool& pool, size_t steps, size_t bytes,
                  std::function<void()> work) {
  auto executor = co_await net::this_coro::executor;
  auto timer
    = std::make_shared<steady_timer>(executor, steady_timer::time_point::max());
  std::exception_ptr thrown;
  auto job = [&work, &thrown, wake = canceller_of(timer)] {
    try {
      work();
    } catch (...) {
      thrown = std::current_exception();
    }
    wake();
  };
  if (!pool.add(steps, bytes, std::move(job)))
    co_return false;
  co_await timer->async_wait(no_throw);
  if (thrown)
    std::rethrow_exception(thrown);
  co_return true;
}

task<bool> run_on(file_thread& thread, file_thread::duration max_wait,
                  std::function<void()> work) {
  auto executor = co_await net::this_coro::executor;
  auto timer = std::make_shared<steady_timer>(executor, max_wait);
  auto job = [own = std::move(work), wake = canceller_of(timer)] {
    own();
    wake();
  };
  if (thread.busy_for() >= max_wait || !thread.add(std::move(job)))
    co_return false;
  auto [woken] = co_await timer->async_wait(no_throw);
  co_return woken.failed();
}

task<> turn_meter::count(size_t bytes) {
  bytes_ += bytes;
  if (bytes_ < metered_turn_bytes)
    co_return;
  bytes_ = 0;
  auto executor = co_await net::this_coro::executor;
  co_await net::post(executor, use_task);
}

} // namespace eventd::runtime
