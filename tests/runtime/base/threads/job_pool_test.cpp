// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/job_pool.hpp"

#include <atomic>
#include <future>
#include <memory>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

using eventd::runtime::job_pool;

TEST_CASE("a pool of one thread runs all jobs on it, in order",
          "[runtime][job_pool]") {
  std::vector<int> order;
  std::atomic<int> threads = 0;
  job_pool pool{1};
  for (int round = 0; round < 3; ++round) {
    auto done = std::make_shared<std::promise<void>>();
    for (int i = 0; i < 2; ++i)
      pool.add([&, number = 2 * round + i](bool) {
        thread_local bool is_known = false;
        threads += std::exchange(is_known, true) ? 0 : 1;
        order.push_back(number);
      });
    auto ended = done->get_future();
    pool.add([done](bool) { done->set_value(); });
    ended.wait();
  }
  CHECK(order == std::vector{0, 1, 2, 3, 4, 5});
  CHECK(threads == 1);
}

TEST_CASE("a job that blocks holds up no other, until the threads run out",
          "[runtime][job_pool]") {
  std::promise<void> end;
  auto until = end.get_future().share();
  std::promise<void> started[2];
  std::atomic<size_t> answered = 0;
  {
    job_pool pool{2};
    for (auto& x : started) {
      auto has_started = x.get_future();
      pool.add([&x, until](bool) {
        x.set_value();
        until.wait();
      });
      has_started.wait();
    }
    for (size_t i = 0; i < job_pool::waiting_max; ++i)
      pool.add([&](bool) { ++answered; });
    CHECK(answered == 0);
    auto is_refused = false;
    pool.add([&](bool may_run) { is_refused = !may_run; });
    CHECK(is_refused);
    end.set_value();
  }
  CHECK(answered == job_pool::waiting_max);
}
