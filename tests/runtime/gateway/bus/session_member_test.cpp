// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/session_member.hpp"

#include <catch2/generators/catch_generators.hpp>

#include "tests/runtime/gateway/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using tests::bus_fixture;

TEST_CASE_METHOD(bus_fixture, "a member gets its jobs until it is replaced",
                 "[bus]") {
  actors::group_member settings;
  settings.id = "m";
  settings.lease_ms = 60'000;
  auto client = std::make_shared<tests::fake_downstream>(context);
  auto member
    = std::make_shared<session_member>(bus, client, "prod/g", settings);
  std::string jobs;
  member->on_job = [&](const actors::group_job& x) { jobs += x.token; };
  group->answers.resize(3);
  group->answers[1]->jobs.emplace_back().token = "job";
  group->answers[2]->reason = actors::leave_reason::replaced;
  REQUIRE(run(member->join("")));
  CHECK(run(member->run()) == actors::leave_reason::replaced);
  CHECK(jobs == "job");
}

TEST_CASE_METHOD(bus_fixture,
                 "a member stops the pushes, and confirms only what has fitted",
                 "[bus]") {
  auto closes = GENERATE(false, true);
  actors::group_member settings;
  settings.lease_ms = 60'000;
  auto client = std::make_shared<tests::fake_downstream>(context);
  auto member
    = std::make_shared<session_member>(bus, client, "prod/g", settings);
  std::string jobs;
  member->on_job = [&](const actors::group_job& x) {
    jobs += x.token;
    (closes ? client->open : client->room) = jobs.size() < 2;
  };
  group->answers.resize(2);
  REQUIRE(run(member->join("")));
  for (const auto* token : {"a", "b", "c", "d"}) {
    auto& x = group->pushes.emplace_back();
    x.jobs.emplace_back().token = token;
    x.after = group->pushes.size();
  }
  auto running = start(member->run());
  using actors::group_verb::take;
  run_until([&] { return !group->asked<take>().empty(); });
  CHECK(jobs == "abc");
  CHECK(group->asked<take>().at(0).after == 2);
  CHECK(group->asked<take>().at(0).wait_ms == 0);
  client->open = false;
  client->changed.notify();
  CHECK(finish(running) == actors::leave_reason::disconnected);
}

TEST_CASE_METHOD(bus_fixture, "a node that stops also stops the pushes",
                 "[bus]") {
  actors::group_member settings;
  settings.lease_ms = 60'000;
  auto client = std::make_shared<tests::fake_downstream>(context);
  auto member
    = std::make_shared<session_member>(bus, client, "prod/g", settings);
  bool is_pushed = false;
  member->on_role = [&](uint64_t) { is_pushed = true; };
  group->answers.resize(2);
  REQUIRE(run(member->join("")));
  group->pushes.resize(1);
  auto running = start(member->run());
  run_until([&] { return is_pushed; });
  client->open = false;
  bus.drain();
  using actors::group_verb::take;
  run_until([&] { return !group->asked<take>().empty(); });
  CHECK(group->asked<take>().at(0).wait_ms == 0);
  CHECK(finish(running) == actors::leave_reason::disconnected);
}

TEST_CASE_METHOD(bus_fixture, "a group learns why a member's client is gone",
                 "[bus]") {
  group->answers.resize(4);
  size_t leaves = 0;
  for (auto was_left : {true, false}) {
    auto client = std::make_shared<tests::fake_downstream>(context);
    session_member member{bus, client, "prod/g", {}};
    REQUIRE(run(member.join("")));
    client->was_left = was_left;
    member.end();
    ++leaves;
    run_until([&] {
      return group->asked<actors::group_verb::leave>().size() == leaves;
    });
    CHECK(group->asked<actors::group_verb::leave>().back().reason
          == (was_left ? "left" : "disconnected"));
  }
}
