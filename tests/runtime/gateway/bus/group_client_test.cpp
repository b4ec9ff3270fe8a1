// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/group_client.hpp"

#include "tests/runtime/gateway/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using tests::bus_fixture;

TEST_CASE_METHOD(bus_fixture,
                 "the requests of one turn go to their group together",
                 "[bus]") {
  group->answers.resize(3);
  std::vector<size_t> batches{2, 1};
  size_t answered = 0;
  for (const auto* name : {"prod/a", "prod/a", "prod/b"})
    bus.groups().ask({shared_request({name, actors::group_verb::renew{}}),
                      [&](auto& x) { answered += x.has_value(); }});
  run_until([&] { return answered == 3; });
  CHECK(group->batches == batches);
}

TEST_CASE_METHOD(bus_fixture,
                 "a request is repeated if its group has ended before it",
                 "[bus]") {
  group->answers.resize(1);
  group->dies = true;
  CHECK(run(bus.ask_group({"prod/g", actors::group_verb::join{}})));
  CHECK(group->batches.size() == 2);
}

TEST_CASE_METHOD(bus_fixture,
                 "an open take ends when its time is over, or the node stops",
                 "[bus]") {
  group->pushes.resize(1);
  actors::group_verb::take take;
  take.wait_ms = actors::group_wait_ms_max;
  auto code = ec::none;
  bool was_pushed = false;
  bus.groups().ask({shared_request({"prod/g", take}),
                    [&](auto& x) { code = x.error().code; },
                    [&](auto&) { return was_pushed = true; }});
  run_until([&] { return was_pushed; });
  CHECK(shared.group_asks == 1);
  SECTION("time") {
    for (uint64_t i = 0; i <= limits::ask_timeout_s; ++i)
      bus.pass_second();
    CHECK(code == ec::timeout);
  }
  SECTION("stop") {
    bus.drain();
    CHECK(code == ec::shutting_down);
  }
  CHECK(shared.group_asks == 0);
}
