// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/schedules.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("an urgent commit passes an ordinary one, and is repeated if lost",
          "[subscription]") {
  commit_schedule commits;
  commits.on_sent(false, 2, 10, 0);
  CHECK_FALSE(commits.may_send(false));
  CHECK(commits.may_send(true));
  commits.on_sent(true, 3, 10, 0);
  CHECK(commits.has_sent(3));
  commits.on_stored(false, 2);
  CHECK_FALSE(commits.may_send(false));
  commits.on_failed(true, 50);
  CHECK(commits.durable() == 2);
  CHECK_FALSE(commits.has_sent(3));
  CHECK(commits.due_ms(true, false) == 150);
}

TEST_CASE("a thousand changes that are not durable make a commit urgent",
          "[subscription]") {
  commit_schedule commits;
  commits.begin_at(5);
  CHECK_FALSE(commits.is_far_behind(1'004));
  CHECK(commits.is_far_behind(1'005));
  commits.on_stored(true, 1'005);
  CHECK_FALSE(commits.is_far_behind(1'100));
}

TEST_CASE("a large cursor is stored less often, unless somebody waits",
          "[subscription]") {
  commit_schedule commits;
  commits.on_sent(false, 2, 20'000, 1'000);
  CHECK(commits.due_ms(false, false) == 1'100);
  CHECK(commits.due_ms(false, true) == 3'000);
  CHECK(commits.due_ms(true, true) == 0);
}

TEST_CASE("a new condition is reported at once, and other news after a second",
          "[subscription]") {
  report_schedule reports;
  reports.on_report({true, ""}, 100, {});
  CHECK_FALSE(reports.due_ms({true, ""}, 200));
  reports.on_change();
  CHECK(reports.due_ms({true, ""}, 200) == 1'100);
  CHECK(reports.due_ms({true, "Gone"}, 200) == 200);
  reports.on_report({true, "Gone"}, 200, 5'000);
  CHECK(reports.due_ms({true, "Gone"}, 300) == 5'000);
}

TEST_CASE("a read ends before known damage, and waits there for a while",
          "[subscription]") {
  known_damage damage;
  damage.note(log_offset{7}, log_offset{4}, 0);
  CHECK_FALSE(damage.has_stopped());
  uint32_t events_max = 100;
  CHECK(damage.admit(log_offset{4}, events_max, 0));
  CHECK(events_max == 3);
  CHECK_FALSE(damage.admit(log_offset{7}, events_max, damaged_ms - 1));
  CHECK(damage.admit(log_offset{7}, events_max, damaged_ms));
}

} // namespace eventd::actors
