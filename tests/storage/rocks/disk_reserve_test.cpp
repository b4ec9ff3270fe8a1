// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/disk_reserve.hpp"

#include <catch2/catch_test_macros.hpp>

#include "storage/model/limits.hpp"

using eventd::storage::disk_reserve;

TEST_CASE("the disk is low below the reserve and not at it",
          "[storage][disk_reserve]") {
  uint64_t free = 100;
  disk_reserve reserve{"/", 100, [&](const std::string&) { return free; }};
  CHECK_FALSE(reserve.low());
  free = 99;
  reserve.free_now();
  CHECK(reserve.low());
}

TEST_CASE("what is in flight still fits when the disk is low",
          "[storage][disk_reserve]") {
  constexpr auto in_flight = eventd::limits::disk_in_flight_bytes;
  uint64_t free = 0;
  disk_reserve reserve{"/", in_flight + 100,
                       [&](const std::string&) { return free; }};
  free = in_flight + 99;
  reserve.free_now();
  CHECK(reserve.low());
  CHECK_FALSE(reserve.spent());
  free = 99;
  reserve.free_now();
  CHECK(reserve.low());
  CHECK(reserve.spent());
}

TEST_CASE("asking whether the disk is low does not call the file system",
          "[storage][disk_reserve]") {
  uint64_t free = 0;
  int looks = 0;
  disk_reserve reserve{"/", 1, [&](const std::string&) {
                         ++looks;
                         return free;
                       }};
  CHECK(reserve.low());
  free = 1;
  CHECK(reserve.low());
  CHECK(looks == 1);
  CHECK(reserve.free_now() == 1);
  CHECK_FALSE(reserve.low());
  CHECK(looks == 2);
}

TEST_CASE("a path that does not exist is never low",
          "[storage][disk_reserve]") {
  disk_reserve reserve{"/nonexistent/path", 1};
  CHECK_FALSE(reserve.low());
}

TEST_CASE("a full disk says what is free, what is needed and what is done",
          "[storage][disk_reserve]") {
  disk_reserve reserve{"/", uint64_t{136} << 20, [](const std::string&) {
                         return (uint64_t{91} << 20) - 1;
                       }};
  REQUIRE(reserve.low());
  CHECK(reserve.describe()
        == "the disk is full: 90 MiB free, 136 MiB needed; lower the retention "
           "of channels, or delete some");
  reserve.set_progress("giving space back, 12 MiB so far");
  CHECK(reserve.describe()
        == "the disk is full: 90 MiB free, 136 MiB needed; giving space back, "
           "12 MiB so far");
}

TEST_CASE("entries of other nodes count until the disk is asked again",
          "[storage][disk_reserve]") {
  disk_reserve reserve{"/", 1, [](const std::string&) { return 100; }};
  reserve.take(10);
  CHECK(reserve.is_below(81));
  CHECK_FALSE(reserve.is_below(80));
  reserve.free_now();
  CHECK_FALSE(reserve.is_below(100));
}

TEST_CASE("an entry counts for other nodes until their reports must show it",
          "[storage][disk_reserve]") {
  disk_reserve reserve{"/", 100, [](const std::string&) { return 1'000; }};
  reserve.note_cluster(80, 90);
  CHECK(reserve.least_room() == 0);
  reserve.take(5);
  for (uint64_t overdrawn : {15, 15, 15, 10}) {
    CHECK(reserve.majority_overdrawn() == overdrawn);
    reserve.note_cluster(80, 90);
  }
  CHECK(reserve.overdrawn() == 0);
}
