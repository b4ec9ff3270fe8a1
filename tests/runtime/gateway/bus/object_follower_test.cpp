// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/object_follower.hpp"

#include "actors/group/group_kind.hpp"
#include "tests/runtime/gateway/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using tests::bus_fixture;

TEST_CASE_METHOD(bus_fixture,
                 "a follower of objects gets what exists, and then each change",
                 "[bus]") {
  objects->put(actors::group_kind, "prod", "a");
  object_follower follower{bus, {&actors::group_kind, "prod", ""}};
  auto all = run(follower.list()).value();
  REQUIRE(all.size() == 1);
  CHECK(all[0].after->name() == "a");
  CHECK(run(follower.next(0))->empty());
  objects->put(actors::group_kind, "other", "b");
  objects->put(actors::group_kind, "prod", "c");
  auto changes = run(follower.next(60'000)).value();
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].after->name() == "c");
  CHECK(follower.version() == 103);
  objects->forgotten = 104;
  CHECK(run(follower.next(0)).error() == ec::offset_trimmed);
  CHECK(follower.version() == 103);
}
