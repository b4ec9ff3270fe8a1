// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/member_watch.hpp"

#include "tests/runtime/gateway/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using tests::bus_fixture;

TEST_CASE_METHOD(bus_fixture,
                 "a watch of a missing group begins empty, and sees it fill",
                 "[bus]") {
  member_watch watch{bus, "prod/g", std::nullopt};
  auto first = run(watch.next()).value();
  REQUIRE(first.size() == 1);
  CHECK(first[0].json == R"({"revision":0,"members":[]})");
  actors::group_answer joined;
  joined.changes.emplace_back().member.id = "m";
  group->answers.emplace_back(joined);
  CHECK(run(watch.next())->at(0).change == "join");
}
