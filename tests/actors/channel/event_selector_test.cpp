// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/event_selector.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::actors;

TEST_CASE("an erase selects what fulfils both its filter and its offsets",
          "[actors][erase]") {
  auto selector = event_selector::of({"id = 'a'", {3, 4}}).value();
  auto named = tests::one_event("a");
  CHECK(selector.selects(named[0], log_offset{3}));
  CHECK_FALSE(selector.selects(tests::one_event("b")[0], log_offset{4}));
  CHECK_FALSE(selector.selects(named[0], log_offset{5}));
  CHECK_FALSE(selector.selects(named[0], std::nullopt));
  CHECK(selector.take_tally().events == 1);
}

TEST_CASE("an erase counts the events on which its filter fails",
          "[actors][erase]") {
  auto selector = event_selector::of({"id > 1"}).value();
  CHECK_FALSE(selector.selects(tests::one_event("a")[0], log_offset{7}));
  auto tally = selector.take_tally();
  CHECK(tally.filter_errors == 1);
  CHECK(tally.filter_error.starts_with("offset 7: "));
}
