// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/offload.hpp"

#include <chrono>
#include <latch>
#include <stdexcept>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_future.hpp>
#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

namespace {

bool outcome_of_offload(net::io_context& context, task<bool> work) {
  auto done = net::co_spawn(context, std::move(work), net::use_future);
  context.restart();
  context.run();
  return done.get();
}

} // namespace

TEST_CASE("a context serves others while the pool works for it", "[offload]") {
  net::io_context context{1};
  std::latch served{1};
  compute_pool pool{1};
  auto waits = [&] {
    net::post(context, [&] { served.count_down(); });
    served.wait();
  };
  auto throws = [] { throw std::length_error{"long"}; };
  CHECK(outcome_of_offload(context, run_on(pool, 1, 0, waits)));
  CHECK_THROWS_AS(outcome_of_offload(context, run_on(pool, 1, 0, throws)),
                  std::length_error);
  // The only job may exceed the pool's memory, and leaves none for a second.
  std::latch refused{1};
  CHECK(pool.add(1, 1, [&] { refused.wait(); }));
  CHECK_FALSE(outcome_of_offload(context, run_on(pool, 1, 1, throws)));
  refused.count_down();
  pool.stop();
}

TEST_CASE("a file job that hangs is given up, and may outlive its context",
          "[offload]") {
  using namespace std::chrono_literals;
  std::latch disk{1};
  file_thread thread;
  {
    net::io_context context{1};
    auto hangs = [&] { disk.wait(); };
    CHECK(outcome_of_offload(context, run_on(thread, 1min, [] {})));
    CHECK(thread.flush(1min));
    CHECK_FALSE(outcome_of_offload(context, run_on(thread, 1ms, hangs)));
  }
  disk.count_down();
  CHECK(thread.flush(1min));
}

} // namespace eventd::runtime
