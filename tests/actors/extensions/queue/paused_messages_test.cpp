// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/paused_messages.hpp"

#include "tests/actors/extensions/queue/queue_world.hpp"

namespace eventd::actors {

namespace {

/// The messages 0 and 1 pause, the consumer holds 2, and 3 waits.
queue_world with_two_paused() {
  queue_world x{{.has_quorum_order = true, .slows_returns = true}};
  x.publish(4);
  x.consume(1, 1);
  for (uint64_t bad : {0, 1})
    for (int i = 0; i < 21; ++i) {
      REQUIRE(x.take(1).starts_with(std::to_string(bad)));
      x.consume(1, 1, {.requeued = {bad}});
    }
  CHECK(x.take(1) == "2");
  return x;
}

} // namespace

TEST_CASE("a message that keeps returning pauses, and lets others pass",
          "[queue]") {
  auto x = with_two_paused();
  CHECK(x.due_ms == 1'250);
  CHECK(x.core.report().ready == 3);
  CHECK(x.core.report().paused == 2);
  CHECK(x.core.report().reason == "KeepsReturning");

  SECTION("even if each attempt takes longer than the pause") {
    x.now_ms += 60'000;
    x.step();
    x.consume(1, 1, {.acked = {2}});
    CHECK(x.take(1) == "0r");
    x.consume(1, 1, {.requeued = {0}});
    CHECK(x.take(1) == "3");
    CHECK(x.due_ms == x.now_ms + 500);
  }
  SECTION("a get finds it if the queue has nothing else") {
    for (const auto* next : {"3", "0r", "1r", ""}) {
      REQUIRE(x.sync(2, {.demand = receiver_demand::one}));
      CHECK(x.take(2) == next);
    }
  }
  SECTION("it counts for the length, and overflows first") {
    x.rules.length_max = 2;
    x.core.configure(x.rules);
    x.step();
    CHECK(x.core.upcoming(9) == std::vector<uint64_t>{3, 1});
    x.rules.overflow = queue_overflow::reject;
    x.core.configure(x.rules);
    CHECK(!x.core.admits(1, 0));
  }
  SECTION("it comes back even if it fills the last room of the queue") {
    x.now_ms += 250;
    x.consume(1, 1, {.acked = {2}});
    CHECK(x.take(1) == "3");
    x.consume(1, 1, {.acked = {3}});
    CHECK(x.take(1) == "0r");
    x.core.grow(limits::queue_open_max + 9);
    receiver_sync other{.id = 2, .attaches = true};
    while (other.held.size() < limits::queue_open_max - 2)
      other.held.push_back(other.held.size() + 4);
    REQUIRE(x.core.sync(other));
    REQUIRE(x.core.sync({.id = 1, .requeued = {0}}));
    x.core.step(x.now_ms);
    CHECK(x.core.line().head() == 1);
  }
  SECTION("a purge drops it") {
    x.core.purge();
    CHECK(x.core.report().ready == 0);
    CHECK(x.core.line().position().low.value == 2);
  }
  SECTION("a crash does not") {
    x.fail_over();
    CHECK(x.core.report().ready == 4);
  }
}

} // namespace eventd::actors
