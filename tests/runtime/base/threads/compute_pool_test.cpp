// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/compute_pool.hpp"

#include <latch>
#include <string>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("a short job overtakes long ones, and has room when they have none",
          "[schedule]") {
  std::latch begun{1};
  std::latch gate{1};
  std::latch done{3};
  std::string order;
  constexpr size_t compute_bytes_max = 1'000;
  compute_pool pool{1, compute_bytes_max};
  auto add = [&](char name, size_t steps, size_t bytes) {
    return pool.add(steps, bytes, [&, name] {
      order += name;
      done.count_down();
    });
  };
  pool.add(1, 0, [&] {
    begun.count_down();
    gate.wait();
  });
  begun.wait();
  CHECK(add('a', 2 * long_job_steps, compute_bytes_max / 4));
  CHECK(add('b', 2 * long_job_steps, compute_bytes_max / 4));
  CHECK_FALSE(add('c', 2 * long_job_steps, 1));
  CHECK(add('d', 100, compute_bytes_max / 2));
  CHECK_FALSE(add('e', 100, 1));
  gate.count_down();
  done.wait();
  CHECK(order == "dab");
  pool.stop();
  CHECK_FALSE(add('f', 1, 0));
}

} // namespace eventd::runtime
