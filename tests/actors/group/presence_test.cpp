// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/generators/catch_generators.hpp>

#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(group_stage, "nobody sees a member before it is stored",
                 "[group]") {
  auto joined = ask(of<group_verb::join>("a"), false);
  CHECK(joined->error() == ec::none);
  CHECK(ask({}, false)->value().members.empty());
  std::exchange(writing, {})(failure{ec::no_space});
  CHECK(joined->error() == ec::no_space);
  CHECK(size() == 0);
  pass(1'000);
  CHECK(size() == 1);
}

TEST_CASE_METHOD(
  group_stage,
  "a lease begins again after a renewal, a failover or a standstill",
  "[group]") {
  ask(of<group_verb::join>("a"));
  pass(5'999);
  SECTION("renewal") {
    ask(of<group_verb::renew>("a"), false);
    CHECK_FALSE(writing);
  }
  SECTION("failover") {
    fail_over();
  }
  SECTION("standstill") {
    now += 60'000;
  }
  pass(5'999);
  CHECK(size() == 1);
  pass(1);
  CHECK(size() == 0);
  CHECK(ask(of<group_verb::renew>("a"))->value().reason == "lease-expired");
}

TEST_CASE_METHOD(group_stage, "a slow disk takes nothing of a new lease",
                 "[group]") {
  auto join = of<group_verb::join>("a");
  SECTION("the first one") {}
  SECTION("a later one") {
    ask(join);
    join.previous_lease = std::exchange(join.member.lease, "next");
  }
  ask(join, false);
  now = 6'000;
  core->tick();
  now = 9'000;
  sync();
  pass(5'999);
  CHECK(size() == 1);
  pass(1);
  CHECK(size() == 0);
}

TEST_CASE_METHOD(group_stage,
                 "a will outlives a failover until it is published",
                 "[group]") {
  auto join = of<group_verb::join>("a");
  join.member.will = {"alarms", tests::one_event("will")};
  ask(join);
  pass(6'000);
  fail_over();
  REQUIRE(posted.size() == 2);
  posted[1](failure{ec::overloaded});
  pass(1'000);
  delivery_outcome stored;
  stored.status = 202;
  posted.at(2)(stored);
  sync();
  fail_over();
  CHECK(posted.size() == 3);
}

TEST_CASE_METHOD(group_stage,
                 "a session that was replaced cannot come back with its lease",
                 "[group]") {
  auto join = of<group_verb::join>("a");
  ask(join);
  join.member.lease = "successor";
  CHECK(ask(join)->has_value());
  fail_over();
  join.member.lease = "back";
  join.previous_lease = "a";
  CHECK(ask(join)->error() == ec::fenced);
}

TEST_CASE_METHOD(group_stage,
                 "a lost connection is a leave only after the grace",
                 "[group]") {
  auto back = of<group_verb::join>("a");
  ask(back);
  auto cut = of<group_verb::miss>("a");
  cut.grace_ms = GENERATE(2'000, 60'000);
  ask(cut);
  ask(of<group_verb::renew>("a"));
  pass(std::min<int64_t>(cut.grace_ms, 6'000) - 1);
  CHECK(size() == 1);
  SECTION("it stays away") {
    pass(1);
    CHECK(ask(of<group_verb::renew>("a"))->value().reason == "disconnected");
  }
  SECTION("it comes back") {
    back.previous_lease = std::exchange(back.member.lease, "next");
    ask(back);
    pass(5'999);
    CHECK(ask({})->value().mark.revision == 1);
  }
}

TEST_CASE_METHOD(group_stage, "a socket of Rancher ends with its process",
                 "[group]") {
  auto add = [this](const char* id, uint64_t node, const std::string& run) {
    auto x = session_named(id);
    x.node = node;
    x.run = run;
    join(x);
  };
  add("here", 1, "earlier");
  add("there", 2, "first");
  add("there-again", 2, "second");
  add("unheard", 3, "first");
  CHECK(size() == 3);
  fail_over();
  CHECK(size() == 2);
  ask(of<group_verb::take>("there-again"));
  pass(3'000);
  REQUIRE(size() == 1);
  CHECK(ask({})->value().mark.holder == "there-again");
}

} // namespace eventd::actors
