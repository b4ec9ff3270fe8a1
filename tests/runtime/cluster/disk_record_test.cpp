// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/disk_record.hpp"

#include <catch2/catch_test_macros.hpp>

TEST_CASE("a disk that keeps stalling is distrusted for longer each time",
          "[runtime][disk_record]") {
  using eventd::actors::disk_state;
  eventd::runtime::disk_record disk;
  // Returns for how many seconds after the stall the disk is not ok.
  auto stall = [&](int64_t at_ms) {
    disk.note(5'000, at_ms - 1'000);
    disk.note(6'000, at_ms);
    CHECK(disk.state(at_ms, 400) == disk_state::stalled);
    int64_t seconds = 0;
    while (disk.state(at_ms + seconds * 1'000, 400) != disk_state::ok)
      ++seconds;
    return seconds;
  };
  CHECK(stall(10'000) == 3);
  CHECK(stall(30'000) == 20);
  CHECK(stall(90'000) == 40);
  CHECK(stall(900'000) == 3);
}
