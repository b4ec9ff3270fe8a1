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
  CHECK(failures.note_fate(sent, fate));
  CHECK(failures.size() == 1);
  CHECK_FALSE(failures.error_of(sent.step.offset));

  inquiry_request all;
  all.verb = inquiry_verb::retry;
  all.end = UINT64_MAX;
  CHECK(failures.retry(all, log_offset{1}, nullptr).removed == 1);
  CHECK(failures.retry(all, log_offset{0}, nullptr).changed == 1);
  CHECK(failures.drop(all).changed == 1);
  CHECK(failures.size() == 0);
  CHECK(history.state_at(0) == event_state::failed);
}

TEST_CASE("a restart keeps why the oldest waiting events have failed",
          "[subscription]") {
  constexpr size_t events = 20;
  window_world world{plain(events), events};
  cursor_history history;
  failure_tracker before{world.window, history};
  std::vector<open_attempt> attempts(events);
  for (auto& sent : attempts)
    sent.step = world.send();
  for (auto& sent : attempts) {
    auto n = sent.step.offset.value;
    auto outcome = answered(500);
    outcome.body = n < 2 ? "no stock" : std::string(200 + n, 'x');
    sent.url = "http://sink/";
    before.note_failure(sent, outcome, 1'000);
    world.answer(sent.step, outcome);
  }
  before.save_reasons();
  world.restart(plain());
  history = decode_history(encode(history)).value_or(cursor_history{});
  failure_tracker after{world.window, history};
  after.restore_reasons();

  inquiry_request all;
  all.end = UINT64_MAX;
  all.limit = events;
  auto listed = after.list_waiting(all, false, 0, 0).events;
  REQUIRE(listed.size() == events);
  CHECK(after.error_of(log_offset{1}) == "status 500 from http://sink/");
  CHECK(listed[0].at_ms == 1'000);
  CHECK(listed[0].cause.answer == "no stock");
  CHECK(listed[1].cause.answer == "no stock");
  CHECK(listed[2].cause.answer.size() == 202);
  CHECK(listed.back().cause.answer.empty());
}

} // namespace eventd::tests
