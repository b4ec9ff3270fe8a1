// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/controller.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "tests/actors/control/runner/runner_world.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

// -- what it answers ----------------------------------------------------------

TEST_CASE_METHOD(runner_world,
                 "a controller finds a subscription here and there",
                 "[actors][controller]") {
  std::string name{"prod/audit"};
  // Only the leader of shard 0 can tell that it does not exist.
  CHECK(ask<subscription_actor>(atom::lookup_v, name).code() == ec::not_leader);
  lead(0, 2);
  auto missing = ask<subscription_actor>(atom::lookup_v, name);
  apply_awaited();
  CHECK(missing.code() == ec::not_found);
  log->calls.clear();
  put_channel("orders", 1, 1);
  put_audit();
  lead(1, 1);
  CHECK(ask<subscription_actor>(atom::lookup_v, name).code() == ec::none);
  CHECK(log->count("lookup prod/audit") == 1);
  lead(1, 2);
  auto there = ask<subscription_actor>(atom::lookup_v, name);
  REQUIRE(there.code() == ec::none);
  CHECK(log->count("lookup prod/audit") == 1);
  auto status
    = inquire<subscription_status>(system, there.value(), atom::status_v);
  run();
  REQUIRE(status.code() == ec::none);
  CHECK(status.value().uid == "asked");
  REQUIRE(log->calls.size() == 1);
  CHECK(log->calls[0].node == 2);
  CHECK(log->calls[0].kind == call_target::subscription);
  CHECK(log->calls[0].name == name);
}

TEST_CASE_METHOD(runner_world,
                 "a controller gathers reports of all nodes that lead a shard",
                 "[actors][controller]") {
  using list = std::vector<subscription_status>;
  auto uids = [](const list& xs) {
    std::vector<std::string> made;
    for (const auto& x : xs)
      made.push_back(x.uid);
    std::sort(made.begin(), made.end());
    return made;
  };
  auto alone = ask<list>(atom::subs_v);
  REQUIRE(alone.code() == ec::none);
  CHECK(uids(alone.value()) == std::vector<std::string>{"here"});
  lead(0, 1);
  lead(1, 2);
  auto all = ask<list>(atom::subs_v);
  REQUIRE(all.code() == ec::none);
  CHECK(uids(all.value()) == std::vector<std::string>{"here", "there"});
  // A silent node contributes no reports.
  log->link_answers = false;
  auto some = ask<list>(atom::subs_v);
  CHECK_FALSE(some.answered());
  advance(1'000);
  REQUIRE(some.code() == ec::none);
  CHECK(uids(some.value()) == std::vector<std::string>{"here"});
}

TEST_CASE_METHOD(
  runner_world,
  "a controller confirms when this node has applied what shard 0's "
  "leader had",
  "[actors][controller]") {
  CHECK(ask<raft_index>(atom::confirm_v).code() == ec::not_leader);
  lead(0, 2);
  auto asked = ask<raft_index>(atom::confirm_v);
  CHECK_FALSE(asked.answered());
  CHECK(log->count("await 42") == 1);
  REQUIRE(log->calls.size() == 1);
  CHECK(log->calls[0].kind == call_target::replica);
  CHECK(log->calls[0].shard == shard_id{0});
  apply_awaited();
  CHECK(asked.code() == ec::none);
  lead(0, 1);
  auto here = ask<raft_index>(atom::confirm_v);
  CHECK(log->count("await 11") == 1);
  CHECK(log->calls.size() == 1);
  apply_awaited();
  CHECK(here.code() == ec::none);
}
