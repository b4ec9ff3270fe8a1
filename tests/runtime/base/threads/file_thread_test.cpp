// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/file_thread.hpp"

#include <chrono>
#include <future>
#include <latch>
#include <string>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("an urgent file job overtakes a full backlog", "[schedule]") {
  std::promise<void> gate;
  int others = 0;
  int before_urgent = -1;
  file_thread thread;
  thread.add([opened = gate.get_future().share()] { opened.wait(); });
  while (thread.add([&] { ++others; }, 4'096)) {
  }
  CHECK(thread.add([&] { before_urgent = others; }, 4'096, true));
  gate.set_value();
  REQUIRE(thread.flush(std::chrono::minutes{1}));
  CHECK(before_urgent == 0);
}

TEST_CASE("a bounded backlog waits behind a job that hangs, in order",
          "[schedule]") {
  std::latch disk{1};
  std::string written;
  file_thread thread;
  thread.add([&] { disk.wait(); });
  CHECK(thread.add([&] { written += 'a'; }, file_backlog_bytes_max / 2));
  CHECK_FALSE(thread.add([&] { written += 'b'; }, file_backlog_bytes_max / 2));
  CHECK(thread.add([&] { written += 'c'; }));
  CHECK_FALSE(thread.flush(std::chrono::milliseconds{1}));
  disk.count_down();
  REQUIRE(thread.flush(std::chrono::minutes{1}));
  CHECK(written == "ac");
  CHECK(thread.backlog_bytes() == 0);
}

} // namespace eventd::runtime
