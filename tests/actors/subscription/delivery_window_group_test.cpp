// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>

#include "actors/group/hints.hpp"
#include "storage/model/limits.hpp"
#include "tests/actors/subscription/window_world.hpp"

namespace eventd::tests {

TEST_CASE("excused attempts leave room in the window until they end",
          "[actors][delivery_window]") {
  window_world x{plain(window_of_members)};
  auto steps = x.send_all();
  REQUIRE(steps.size() == limits::in_flight_default);
  CHECK(x.window.is_full());
  x.window.excuse(2);
  CHECK_FALSE(x.window.is_full());
  CHECK(x.send_all().size() == 2);
  for (size_t i = 0; i < 3; ++i) {
    x.answer(steps[i], answered(200));
    CHECK(x.send_all().size() == i / 2);
  }
}

TEST_CASE("the failures of one member do not slow the others down",
          "[actors][delivery_window]") {
  window_world x{plain(8)};
  auto failed = answered(429);
  failed.retry_after_ms = 10'000;
  add_hint(failed.headers, hint::one_member);
  for (const auto& step : x.send_all())
    x.answer(step, failed);
  CHECK(x.send_all().size() == 8);
}

TEST_CASE("a second loss counts, but only with retry and a dead letter sink",
          "[actors][delivery_window]") {
  for (auto has_retry : {false, true}) {
    for (auto has_sink : {false, true}) {
      auto spec = plain();
      if (has_retry)
        spec.delivery.retry = 0;
      if (has_sink)
        spec.dead_letter_uri = "http://sink/";
      window_world x{spec};
      auto step = x.send();
      CHECK_FALSE(x.window.suspect(step));
      CHECK(x.window.suspect(step) == (has_retry && has_sink));
    }
  }
}

} // namespace eventd::tests
