// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/log/clock_steps.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::storage {

namespace {

constexpr uint64_t no_end = ~uint64_t{0};

void check_range(const clock_steps& steps, uint64_t when, uint64_t first,
                 uint64_t end) {
  auto x = steps.around(log_time{when});
  CHECK(x.first.value == first);
  CHECK(x.end.value == end);
}

} // namespace

TEST_CASE("a clock that never went back leaves all events to be searched",
          "[storage][clock_steps]") {
  clock_steps steps;
  check_range(steps, 0, 0, no_end);
  CHECK_FALSE(steps.went_ahead(log_offset{5}, log_time{100}, log_time{9}));
  CHECK(steps.empty());
}

TEST_CASE(
  "a time that the corrected clock has shown is searched after the correction",
  "[storage][clock_steps]") {
  clock_steps steps;
  steps.went_back(log_offset{10}, log_time{500}, log_time{900});
  check_range(steps, 499, 0, 10);
  check_range(steps, 500, 10, no_end);
  check_range(steps, 950, 10, no_end);
  // The clock has not returned to the old one if it stays behind it, or if it
  // had already passed it before the node was down.
  CHECK_FALSE(steps.went_ahead(log_offset{12}, log_time{9'000}, log_time{901}));
  CHECK_FALSE(steps.went_ahead(log_offset{12}, log_time{899}, log_time{600}));
  steps.went_back(log_offset{20}, log_time{700}, log_time{950});
  check_range(steps, 499, 0, 10);
  check_range(steps, 699, 10, 20);
  check_range(steps, 700, 20, no_end);
}

TEST_CASE("a clock that returns to where it was hides no older event",
          "[storage][clock_steps]") {
  clock_steps steps;
  // For two events the machine believed that it was 1970.
  steps.went_back(log_offset{10}, log_time{1}, log_time{900});
  CHECK(steps.went_ahead(log_offset{12}, log_time{905}, log_time{2}));
  check_range(steps, 500, 0, 10);
  check_range(steps, 904, 0, 10);
  check_range(steps, 905, 12, no_end);
  // It can return only once.
  CHECK_FALSE(steps.went_ahead(log_offset{13}, log_time{2'000}, log_time{906}));
}

TEST_CASE("the steps of a clock are read back, and damaged ones refused",
          "[storage][clock_steps]") {
  clock_steps steps;
  for (uint64_t i = 0; i < clock_steps::steps_max + 3; ++i)
    steps.went_back(log_offset{10 * i}, log_time{1'000 * i}, log_time{9'000});
  auto bytes = steps.encode();
  auto again = clock_steps::decode(bytes);
  REQUIRE(again.has_value());
  CHECK(again->encode() == bytes);
  // The oldest three are forgotten.
  check_range(*again, 3'000, 30, 40);
  check_range(*again, 2'999, 0, 30);
  for (size_t n = 0; n < bytes.size(); ++n)
    CHECK_FALSE(clock_steps::decode(bytes.substr(0, n)).has_value());
  CHECK_FALSE(clock_steps::decode('\2' + bytes.substr(1)).has_value());
}

} // namespace eventd::storage
