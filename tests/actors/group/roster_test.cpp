// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/roster.hpp"

#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

TEST_CASE("a session keeps its fence only if it knows its lease", "[group]") {
  roster all;
  auto a = session_named("a");
  REQUIRE(all.join(a, ""));
  REQUIRE(all.join(session_named("b"), ""));
  a.lease = "second";
  REQUIRE(all.join(a, "a"));
  CHECK(all.mark.revision == 2);
  CHECK(all.mark.holder == "a");
  CHECK(all.mark.fence == 1);
  a.lease = "third";
  REQUIRE(all.join(a, "a"));
  CHECK(all.changes.at(2).reason == "replaced");
  CHECK(all.mark.holder == "b");
  CHECK(all.mark.fence == 2);
}

TEST_CASE("a full roster takes renewals, and no new member", "[group]") {
  roster all;
  auto large = session_named("a");
  large.meta.resize(limits::roster_bytes_max - 1);
  CHECK(all.join(large, "").value());
  CHECK_FALSE(all.join(large, "").value());
  CHECK(all.join(session_named("b"), "").error() == ec::overloaded);
}

} // namespace eventd::actors
