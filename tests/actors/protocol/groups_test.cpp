// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/groups.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

TEST_CASE("a group's answer reaches another node whole, or is refused",
          "[actors][protocol]") {
  group_answer sent;
  sent.jobs.resize(2);
  sent.jobs[0].event = tests::one_event("e");
  sent.jobs[0].origin.fence = UINT64_MAX;
  sent.jobs[1].body.bytes = {'\0', '\xff'};
  sent.call.rows.push_back({"a", row_state::gone, 0, -1, {}});
  auto text = encode(sent);
  group_answer got;
  REQUIRE(decode(text, got));
  CHECK(got.jobs.at(0).event[0].id() == "e");
  CHECK(got.jobs.at(0).origin.fence == UINT64_MAX);
  CHECK(got.jobs.at(1).body.bytes == sent.jobs[1].body.bytes);
  CHECK(got.call.rows.at(0).state == row_state::gone);
  CHECK(got.call.rows.at(0).took_ms == -1);
  text.pop_back();
  CHECK_FALSE(decode(text, got));
}

} // namespace eventd::actors
