// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/backlog_watch.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/subscription/window_world.hpp"

namespace eventd::tests {

namespace {

/// Its events were stored at 1 ms, and both clocks show the same time.
struct watched_world : window_world {
  explicit watched_world(uint64_t events) : window_world{plain(2), events} {
    watch.oldest = {log_offset{0}, 1};
  }

  backlog told(int64_t lost_ms = 0) const {
    return watch.describe(
      {window, spec, end, now, now, lost_ms, false, "boom"});
  }

  subscription_spec spec = plain(2);
  backlog_watch watch;
};

} // namespace

TEST_CASE("a long job is late only if others wait for it",
          "[actors][backlog]") {
  watched_world x{2};
  x.send_all();
  CHECK(x.watch.next_change_ms(x.told(), 0, 0) == 1 + late_event_ms);
  x.now = 60'000;
  CHECK_FALSE(x.told().is_late);
  x.end = log_offset{3};
  CHECK(x.told().is_late);
  CHECK(x.told().reason == wait_reason::in_line);
}

TEST_CASE("an event that failed shows, however many are delivered after it",
          "[actors][backlog]") {
  watched_world x{50};
  auto busy = answered(429);
  busy.retry_after_ms = 100;
  x.answer(x.send(), busy);
  CHECK(x.told().reason == wait_reason::retry_after);
  x.now = 100;
  for (int i = 1; i < 50; ++i)
    x.answer(x.send(), answered(200));
  auto told = x.told();
  CHECK(told.pending == 1);
  CHECK(told.retrying == 1);
  CHECK(told.retry_status == 429);
  CHECK(told.message == "the event at offset 0 has failed 1 attempt: boom");
}

TEST_CASE("a postponed event is late only if others wait for it",
          "[actors][backlog]") {
  watched_world x{2};
  x.answer(x.send(), postponed_by(3'600'000));
  x.answer(x.send(), answered(502));
  x.now = 60'000;
  auto told = x.told();
  CHECK(told.reason == wait_reason::postponed);
  CHECK(told.message.find("until 1970-01-01T01:00:00") != std::string::npos);
  CHECK(told.postponed == 1);
  CHECK(told.retry_status == 502);
  CHECK_FALSE(told.is_late);
  x.spec.ordering = delivery_ordering::ordered;
  x.window.configure(x.spec, x.now);
  CHECK(x.told().is_late);
}

TEST_CASE("a postponed event hides no newer one, unless it is overdue",
          "[actors][backlog]") {
  watched_world x{1};
  x.answer(x.send(), postponed_by(500));
  CHECK(oldest_to_report(x.window, x.end, 0) == log_offset{0});
  x.end = log_offset{2};
  CHECK(oldest_to_report(x.window, x.end, 0) == log_offset{1});
  CHECK(oldest_to_report(x.window, x.end, 500 + late_event_ms)
        == log_offset{0});
}

TEST_CASE("an obstacle shows until an attempt is made, or it is met no more",
          "[actors][backlog]") {
  watched_world x{1};
  x.watch.on_obstacle(delivery_leg::subscriber, group_is_empty(), true, 0);
  CHECK(x.told().reason == wait_reason::no_members);
  CHECK(x.watch.is_stopped(0));
  SECTION("an attempt") {
    x.watch.on_outcome(delivery_leg::subscriber);
  }
  SECTION("time") {
    x.now = x.watch.next_change_ms(x.told(), 0, 0).value();
  }
  CHECK(x.told().reason == wait_reason::in_line);
}

TEST_CASE("a loss and an error of the filter are recent for five minutes",
          "[actors][backlog]") {
  watched_world x{0};
  x.watch.on_filter_error(5);
  x.now = recent_trouble_ms;
  CHECK((x.told(5).is_losing && x.told().filter_fails));
  x.now += 5;
  CHECK_FALSE((x.told(5).is_losing || x.told().filter_fails));
  CHECK_FALSE(x.watch.next_change_ms(x.told(5), x.now, x.now));
}

} // namespace eventd::tests
