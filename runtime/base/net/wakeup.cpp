// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/wakeup.hpp"

#include <boost/asio/co_spawn.hpp>
#include <spdlog/spdlog.h>

namespace eventd::runtime {

task<> wakeup::wait() {
  co_await timer_.async_wait(no_throw);
}

task<bool> wakeup::wait_ms(int64_t ms) {
  timer_.expires_after(std::chrono::milliseconds{ms});
  auto [woken] = co_await timer_.async_wait(no_throw);
  timer_.expires_at(steady_timer::time_point::max());
  co_return woken.failed();
}

task<> sleep_ms(int64_t ms) {
  steady_timer pause{co_await net::this_coro::executor,
                     std::chrono::milliseconds{ms}};
  co_await pause.async_wait(use_task);
}

void log_exception(const std::exception_ptr& thrown) {
  try {
    if (thrown)
      std::rethrow_exception(thrown);
  } catch (const std::exception& x) {
    spdlog::error("a request ended by an exception: {}", x.what());
  }
}

void spawn(net::io_context& context, task<> work, std::shared_ptr<void> owner) {
  net::co_spawn(context, std::move(work),
                [owner = std::move(owner)](const std::exception_ptr& thrown) {
                  log_exception(thrown);
                });
}

} // namespace eventd::runtime
