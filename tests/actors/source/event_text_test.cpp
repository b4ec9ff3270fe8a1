// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/event_text.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::tests {

using namespace eventd::actors;

TEST_CASE("the last event of a batch holds the position, for its source alone",
          "[actors][source]") {
  std::vector<source_event> events{{"1", "/a", "t"}, {"2", "/a", "t"}};
  source_marks marks{{"file a", "12"}, {"", "x"}};
  auto batch = to_batch(events, {}, "uid " + to_text(marks));
  REQUIRE(batch.size() == 2);
  CHECK_FALSE(position_in(batch[0], "uid"));
  CHECK_FALSE(position_in(batch[1], "ui"));
  REQUIRE(position_in(batch[1], "uid"));
  CHECK(marks_of(*position_in(batch[1], "uid")) == marks);
  CHECK(batch[1].attributes().size() == 3);
}

TEST_CASE("an extension of the user replaces the event's own",
          "[actors][source]") {
  std::vector<source_event> events{
    {"1", "/a", "t", {{"subject", "own"}, {"time", "2026-01-01T00:00:00Z"}}}};
  std::vector<std::pair<std::string, std::string>> mine{{"subject", "mine"}};
  auto batch = to_batch(events, mine, "");
  CHECK(batch[0].find("subject")->value == "mine");
  CHECK(batch[0].find("time")->value == "2026-01-01T00:00:00Z");
  CHECK(batch[0].attributes().size() == 5);
}

TEST_CASE("an empty mark removes its name", "[actors][source]") {
  source_marks marks{{"a", "1"}, {"b", "2"}};
  update(marks, {{"a", ""}, {"b", "3"}, {"c", "4"}});
  CHECK(marks == source_marks{{"b", "3"}, {"c", "4"}});
}

} // namespace eventd::tests
