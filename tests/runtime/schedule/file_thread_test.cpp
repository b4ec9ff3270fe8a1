// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/schedule/file_thread.hpp"

#include <chrono>
#include <latch>
#include <string>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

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
