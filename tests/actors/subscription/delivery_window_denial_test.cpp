// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/actors/subscription/window_world.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

/// Lets time pass until the window makes an attempt.
delivery_step next_attempt(window_world& world) {
  for (auto step = world.next();; step = world.next()) {
    if (step.what == kind::send)
      return step;
    REQUIRE(step.what == kind::wait);
    world.now = step.until_ms;
  }
}

} // namespace

TEST_CASE("a denial is final only after the subscriber has accepted an event "
          "that was sent in between",
          "[subscription]") {
  auto denied = answered(GENERATE(401, 403));
  window_world world{plain(), 2};
  auto first = world.send();
  auto older = world.send();
  CHECK(world.answer(first, denied) == event_fate::goes_on);
  // It was sent before the denial, so the credentials may have expired since.
  world.answer(older, answered(200));
  first = next_attempt(world);
  world.end = log_offset{3};
  world.answer(world.send(), answered(200));
  // This attempt may have been made before the credentials were renewed.
  CHECK(world.answer(first, denied) == event_fate::goes_on);
  CHECK(world.answer(next_attempt(world), denied) == event_fate::given_up);
}

TEST_CASE("a denial is retried for an hour, also across a restart",
          "[subscription]") {
  window_world before{plain(), 1};
  while (before.now < denial_retry_ms / 2)
    REQUIRE(before.answer(next_attempt(before), answered(401))
            == event_fate::goes_on);
  window_world after{plain(), 1, before.window.to_cursor(before.now)};
  after.window.restore(before.window.marks(before.now), after.now);
  while (after.answer(next_attempt(after), answered(401))
         == event_fate::goes_on)
    REQUIRE(before.now + after.now < denial_retry_ms);
  CHECK(before.now + after.now >= denial_retry_ms);
}

TEST_CASE(
  "with a retry policy or a dead letter sink, a denial is final at once",
  "[subscription]") {
  auto spec = plain();
  auto has_sink = GENERATE(false, true);
  if (has_sink)
    spec.dead_letter_uri = "http://sink/";
  else
    spec.delivery.retry = 3;
  window_world world{spec, 1};
  auto fate = world.answer(world.send(), answered(401));
  world.commit();
  if (has_sink)
    CHECK(world.send().leg == delivery_leg::dead_letter);
  else
    CHECK(fate == event_fate::given_up);
}

TEST_CASE("an old event is given up only if the subscriber accepts others",
          "[subscription]") {
  auto accepts_others = GENERATE(false, true);
  auto is_old = GENERATE(false, true);
  window_world before{plain(), 1};
  before.answer(before.send(), answered(500));
  before.end = log_offset{accepts_others ? 2U : 1U};
  if (accepts_others)
    before.answer(before.send(), answered(200));
  window_world after{plain(), before.end.value,
                     before.window.to_cursor(before.now)};
  after.window.restore(before.window.marks(before.now), after.now);
  uint32_t attempts = 1;
  for (auto fate = event_fate::goes_on;
       fate == event_fate::goes_on && attempts < 20; ++attempts) {
    auto step = next_attempt(after);
    fate = after.window.on_outcome(step, answered(500), after.now, 500, is_old);
  }
  CHECK(attempts == (accepts_others && is_old ? old_event_attempts_min : 20));
}
