// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/batches.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::eventctl;

TEST_CASE("a group ends at its bound of events and of bytes",
          "[eventctl][batches]") {
  event_group many;
  while (many.has_room_for("{}"))
    many.add("{}", 1);
  CHECK(many.lines.size() == 500);
  CHECK(request_for(many).body.starts_with("[{},{},"));
  event_group few;
  const std::string large(2'000'000, 'x');
  CHECK(few.has_room_for(large));
  few.add(large.substr(0, 600'000), 1);
  CHECK_FALSE(few.has_room_for(few.joined));
}

TEST_CASE("a refusal of the server's names the line, not the place in a batch",
          "[eventctl][batches]") {
  event_group group{{}, {3, 5, 9}};
  auto x
    = in_file({ec::invalid_event,
               "event [1] of the batch: attribute 'id' is missing", "[1].id"},
              group);
  CHECK(x.detail == "line 5: attribute 'id' is missing");
  CHECK(x.field == "id");
  CHECK(in_file({ec::invalid_event, "event [2] of the batch: x", "[2]"}, group)
          .detail
        == "line 9: x");
  for (auto other : {"", "[3].id", "[x]", "id"})
    CHECK(in_file({ec::invalid_event, "as it was", other}, group).detail
          == "as it was");
}
