// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/node_fixture.hpp"
#include "tests/fixtures/print.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

constexpr int64_t hour_ms = 3'600'000;

struct clock_fixture : node_fixture {
  /// Returns the time that a reader gets for one event.
  int64_t stored_at(const channel_info& channel, uint64_t offset) {
    auto page = read(channel, offset, 1);
    REQUIRE(page);
    return static_cast<int64_t>(page->batches.at(0).stored_at.value);
  }
  uint64_t at(const channel_info& channel, int64_t when) {
    return locate(channel, when).value().value;
  }
};

} // namespace

TEST_CASE_METHOD(clock_fixture,
                 "after the clock is set back events have the right time, and "
                 "a time finds them",
                 "[actors][channel][clock]") {
  start();
  auto orders = open("orders");
  wall_ahead_ms = hour_ms;
  publish(orders, {"0"});
  advance(10'000);
  publish(orders, {"1"});
  advance(10'000);
  wall_ahead_ms = 0;
  auto corrected = wall_ms();
  advance(10'000);
  publish(orders, {"2"});
  advance(10'000);
  publish(orders, {"3"});
  auto check = [&] {
    CHECK(stored_at(orders, 1) == corrected + hour_ms - 10'000);
    CHECK(stored_at(orders, 2) == corrected + 10'000);
    CHECK(at(orders, 0) == 0);
    CHECK(at(orders, corrected) == 2);
    CHECK(at(orders, corrected + 10'000) == 2);
    CHECK(at(orders, corrected + 10'001) == 3);
    CHECK(at(orders, corrected + 20'001) == 4);
  };
  check();
  restart();
  check();
  // Again from the disk, and after the time that the wrong clock once showed.
  advance(2 * hour_ms);
  publish(orders, {"4"});
  check();
  CHECK(at(orders, corrected + hour_ms) == 4);
  // While the node is down its steady clock stands still.
  stop();
  wall_ahead_ms = 24 * hour_ms;
  start();
  publish(orders, {"5"});
  check();
}

TEST_CASE_METHOD(clock_fixture,
                 "a clock that is wrong for a moment hides no event",
                 "[actors][channel][clock]") {
  start();
  auto orders = open("orders");
  auto first = wall_ms();
  publish(orders, {"0"});
  advance(10'000);
  publish(orders, {"1"});
  advance(10'000);
  wall_ahead_ms = -wall_base_ms;
  publish(orders, {"2"});
  advance(10'000);
  wall_ahead_ms = 0;
  publish(orders, {"3"});
  CHECK(stored_at(orders, 2) < hour_ms);
  CHECK(at(orders, 1) == 0);
  CHECK(at(orders, first + 1) == 1);
  CHECK(at(orders, first + 10'001) == 2);
  CHECK(at(orders, first + 30'000) == 3);
}

TEST_CASE_METHOD(clock_fixture,
                 "a small correction of the clock keeps times in order",
                 "[actors][channel][clock]") {
  start();
  auto orders = open("orders");
  publish(orders, {"0"});
  wall_ahead_ms = -900;
  publish(orders, {"1"});
  CHECK(stored_at(orders, 1) == stored_at(orders, 0));
  advance(2'000);
  publish(orders, {"2"});
  CHECK(stored_at(orders, 2) == wall_ms());
}
