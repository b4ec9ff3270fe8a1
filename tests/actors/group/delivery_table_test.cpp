// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/generators/catch_generators.hpp>

#include "actors/base/protocol/group_hints.hpp"
#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(group_stage, "a deposed leader's events reach no member",
                 "[group]") {
  ask(of<group_verb::join>("a"));
  auto old = deliver(1, 1);
  deliver(2, 2);
  CHECK(old->error() == ec::no_responders);
  CHECK(deliver(3, 1)->error() == ec::not_leader);
  CHECK(jobs_of("a").at(0).origin.offset.value == 2);
}

TEST_CASE_METHOD(group_stage,
                 "a subscription takes back only its unsent events",
                 "[group]") {
  join(session_named("a", 2));
  auto sent = deliver(0);
  auto token = jobs_of("a").at(0).token;
  auto in_outbox = deliver(1);
  auto waiting = deliver(2);
  auto of_another = request_for(group_mode::exclusive, 3);
  of_another.origin.subscription = "other";
  deliver(of_another);
  ask(group_verb::withdraw{"s"});
  CHECK(sent->error() == ec::none);
  CHECK(in_outbox->error() == ec::no_responders);
  CHECK(waiting->error() == ec::no_responders);
  CHECK(jobs_of("a").back().origin.offset.value == 3);
  CHECK(ask(of<group_verb::answer>("a", token))->has_value());
}

TEST_CASE_METHOD(group_stage,
                 "events take turns as they first came, whatever their age",
                 "[group]") {
  ask(of<group_verb::join>("a"));
  deliver(0);
  deliver(900);
  pass(limits::event_wait_ms_max);
  deliver(1);
  deliver(900);
  ask(of<group_verb::answer>("a", jobs_of("a").at(0).token));
  CHECK(jobs_of("a").at(0).origin.offset.value == 900);
}

TEST_CASE_METHOD(
  group_stage, "a session that is not back gets no call, and fails no attempt",
  "[group]") {
  auto join = of<group_verb::join>("away");
  join.member.lease_ms = 100'000;
  ask(join);
  fail_over();
  auto outcome = deliver();
  pass(30'000);
  CHECK(outcome->error() == ec::no_responders);
  ask(of<group_verb::join>("b"));
  jobs_of("b");
  ask(of<group_verb::call>("", "1"));
  ask(of<group_verb::call>("", "2"));
  ask(of<group_verb::answer>("b", jobs_of("b").at(0).token));
  CHECK(jobs_of("b").size() == 1);
}

TEST_CASE_METHOD(group_stage, "only the member's own end is a loss",
                 "[group]") {
  join(session_named("a"));
  auto outcome = deliver();
  jobs_of("a");
  auto miss = of<group_verb::miss>("a");
  auto is_loss = true;
  SECTION("it is disconnected") {
    leave("a", leave_reason::disconnected);
  }
  SECTION("it falls silent") {
    ask(miss);
  }
  SECTION("it leaves in order") {
    ask(miss);
    leave("a", leave_reason::left);
    is_loss = false;
  }
  SECTION("its node is lost") {
    ask(miss);
    ask(of<group_verb::renew>("a"));
    is_loss = false;
  }
  SECTION("the group moves") {
    fail_over();
    is_loss = false;
  }
  pass(6'000);
  CHECK(outcome->error() == ec::no_responders);
  CHECK(is_loss_of_member(outcome->error()) == is_loss);
}

TEST_CASE_METHOD(group_stage,
                 "what waits for one member leaves room for another",
                 "[group]") {
  join(session_named("stuck", 1));
  auto room = of<group_verb::room>("", "s");
  room.has_own_window = GENERATE(false, true);
  for (uint64_t offset = 0; offset < 3; ++offset)
    deliver(offset);
  auto answer = ask(room);
  CHECK(answer->error() == ec::none);
  join(session_named("idle"));
  deliver(1);
  CHECK(answer->value().after == 1);
}

TEST_CASE_METHOD(
  group_stage, "a throttled sender gets room when members have all its events",
  "[group]") {
  auto room = of<group_verb::room>("", "s");
  room.is_throttled = true;
  auto offered = deliver(0);
  auto answer = ask(room);
  CHECK(answer->error() == ec::none);
  join(session_named("a", 1));
  // When its members change, a group gives the waiting events back.
  CHECK(offered->error() == ec::no_responders);
  deliver(0);
  CHECK(answer->value().after == 1);
  deliver(1);
  CHECK(ask(room)->error() == ec::none);
}

TEST_CASE_METHOD(group_stage, "progress extends the deadline of an event",
                 "[group]") {
  join(session_named("a"));
  auto event = request_for(group_mode::shared);
  event.timeout_ms = 100;
  auto outcome = deliver(event);
  auto take = of<group_verb::take>("a");
  auto taken = ask(take)->value();
  take.life = taken.life;
  take.after = taken.after;
  ask(take);
  auto progress = of<group_verb::progress>("a", taken.jobs.at(0).token);
  while (now < 5'000 && ask(progress)->has_value())
    pass(50);
  CHECK(now == 100 * job_extensions_max);
  CHECK(outcome->value().hints.is_of_one_member);
}

TEST_CASE_METHOD(group_stage,
                 "an event comes back if its member is busy and another is not",
                 "[group]") {
  join(session_named("a", 1));
  auto event = request_for(group_mode::by_key);
  event.flow.backlog = 2;
  auto busy = [&] {
    ++event.origin.offset;
    auto outcome = deliver(event);
    return *outcome ? outcome->value().hints.busy_member : std::nullopt;
  };
  for (int i = 0; i < 5; ++i)
    CHECK_FALSE(busy());
  join(session_named("b", 1));
  ask(of<group_verb::answer>("a", jobs_of("a").at(0).token));
  // Whoever has the key runs one event, and two wait for it.
  auto fill = [&] {
    for (int i = 0; i < 3; ++i)
      busy();
    return busy();
  };
  auto member = fill();
  CHECK(member);
  join(session_named("takes-only-calls", 0));
  CHECK(fill() == member);
  event.flow = {};
  CHECK_FALSE(busy());
}

} // namespace eventd::actors
