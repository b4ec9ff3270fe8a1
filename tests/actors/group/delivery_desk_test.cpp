// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(group_stage, "a deposed leader's events reach no member",
                 "[group]") {
  ask(of("a", group_verb::join));
  auto old = deliver(1, 1);
  deliver(2, 2);
  CHECK(old->error() == ec::no_responders);
  CHECK(deliver(3, 1)->error() == ec::not_leader);
  CHECK(jobs_of("a").at(0).origin.offset.value == 2);
}

TEST_CASE_METHOD(group_stage,
                 "events take turns as they first came, whatever their age",
                 "[group]") {
  ask(of("a", group_verb::join));
  deliver(0);
  deliver(900);
  pass(limits::event_wait_ms_max);
  deliver(1);
  deliver(900);
  ask(of("a", group_verb::answer, jobs_of("a").at(0).token));
  CHECK(jobs_of("a").at(0).origin.offset.value == 900);
}

TEST_CASE_METHOD(
  group_stage, "a session that is not back gets no call, and fails no attempt",
  "[group]") {
  auto join = of("away", group_verb::join);
  join.member.lease_ms = 100'000;
  ask(join);
  fail_over();
  auto outcome = deliver();
  pass(30'000);
  CHECK(outcome->error() == ec::no_responders);
  ask(of("b", group_verb::join));
  jobs_of("b");
  ask(of("", group_verb::call, "1"));
  ask(of("", group_verb::call, "2"));
  ask(of("b", group_verb::answer, jobs_of("b").at(0).token));
  CHECK(jobs_of("b").size() == 1);
}

} // namespace eventd::actors
