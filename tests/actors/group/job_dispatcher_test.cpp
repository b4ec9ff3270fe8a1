// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/generators/catch_generators.hpp>

#include "actors/base/protocol/group_hints.hpp"
#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(group_stage,
                 "a job is handed out until its session says that it has it",
                 "[group]") {
  ask(of<group_verb::join>("a"));
  deliver();
  auto take = of<group_verb::take>("a");
  auto first = ask(take)->value();
  CHECK(jobs_of("a").at(0).token == first.jobs.at(0).token);
  take.after = first.after;
  take.life = "of another leader";
  CHECK(ask(take)->value().jobs.size() == 1);
  take.life = first.life;
  CHECK(ask(take)->value().jobs.empty());
}

TEST_CASE_METHOD(
  group_stage,
  "an event goes back uncounted if nobody takes it or its holder expires",
  "[group]") {
  auto unwanted = deliver();
  pass(limits::event_wait_ms_max);
  CHECK(unwanted->error() == ec::no_responders);
  ask(of<group_verb::join>("a"));
  auto taken = deliver();
  auto token = jobs_of("a").at(0).token;
  pass(6'000);
  CHECK(taken->error() == ec::no_responders);
  CHECK(ask(of<group_verb::answer>("a", token))->error() == ec::fenced);
}

TEST_CASE_METHOD(group_stage,
                 "only the subscription confirms an acknowledgement",
                 "[group]") {
  ask(of<group_verb::join>("a"));
  auto outcome = deliver();
  auto ack = of<group_verb::answer>("a", jobs_of("a").at(0).token);
  ack.wants_receipt = true;
  auto confirmed = ask(ack);
  CHECK(confirmed->error() == ec::none);
  SECTION("it does") {
    ask(of<group_verb::receipt>("", outcome->value().receipt));
    CHECK(confirmed->has_value());
  }
  SECTION("it is lost") {
    pass(group_wait_ms_max);
    CHECK(confirmed->error() == ec::outcome_unknown);
  }
}

TEST_CASE_METHOD(group_stage,
                 "an endpoint that hangs was not killed by its event",
                 "[group]") {
  auto member = session_named("a", 1);
  member.is_session = false;
  member.url = "http://a/";
  ask(group_verb::join{member});
  auto request = request_for(group_mode::shared);
  request.timeout_ms = 1'600;
  auto outcome = deliver(request);
  auto hangs = GENERATE(false, true);
  pass(hangs ? 1'599 : 10);
  posted.at(0)(delivery_outcome{});
  sync();
  CHECK(outcome->value().hints.is_broken == !hangs);
}

} // namespace eventd::actors
