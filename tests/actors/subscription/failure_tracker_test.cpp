// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/failure_tracker.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/subscription/window_world.hpp"

namespace eventd::tests {

TEST_CASE("an event that was given up is listed, and retried only while the "
          "log has it",
          "[subscription]") {
  auto spec = plain();
  spec.delivery.retry = 0;
  window_world world{spec, 1};
  cursor_history history;
  failure_tracker failures{world.window, history};
  open_attempt sent;
  sent.step = world.send();
  failures.note_failure(sent, answered(503), 1'000);
  CHECK(failures.error_of(sent.step.offset));
  CHECK(history.last_status == 503);
  auto fate = world.answer(sent.step, answered(503));
  REQUIRE(fate == event_fate::given_up);
  CHECK(failures.note_fate(sent, fate, log_offset{0}));
  CHECK(failures.size() == 1);
  CHECK_FALSE(failures.error_of(sent.step.offset));

  inquiry_request all;
  all.verb = inquiry_verb::retry;
  all.end = UINT64_MAX;
  CHECK(failures.retry(all, log_offset{1}).removed == 1);
  CHECK(failures.retry(all, log_offset{0}).changed == 1);
  CHECK(failures.drop(all).changed == 1);
  CHECK(failures.size() == 0);
  CHECK(history.state_at(0) == event_state::failed);
}

} // namespace eventd::tests
