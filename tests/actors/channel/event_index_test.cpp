// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/event_index.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

namespace {

event_interest interest_in(const std::string& text) {
  auto made = interest_of(*event_filter::parse(text));
  REQUIRE(made);
  return *made;
}

/// Adds one event for each letter, which is its key. "-" adds one without.
/// @returns how many of them would wake a reader
size_t add_keys(event_index& index, std::string_view letters) {
  std::vector<uint64_t> hits;
  for (auto letter : letters) {
    auto event
      = tests::one_event("1", "", std::string(letter == '-' ? 0 : 1, letter));
    event.first_offset = index.end();
    index.add(event, hits);
  }
  return hits.size();
}

} // namespace

TEST_CASE("the index finds the events that may match or fail", "[channel]") {
  struct row {
    const char* filter;
    size_t hits;
    uint64_t first;
    uint32_t span;
  };
  for (auto [filter, hits, first, span] : {
         row{"EXISTS partitionkey AND partitionkey = 'a'", 2, 2, 5},
         row{"partitionkey = 'a'", 3, 1, 5},
         row{"partitionkey = 'a' AND type = 'test'", 3, 1, 5},
         row{"partitionkey = 'a' AND type = 'other'", 0, 6, 0},
         row{"type = 'test'", 6, 0, 6},
       }) {
    CAPTURE(filter);
    event_index index;
    auto wanted = interest_in(filter);
    REQUIRE(index.keep(wanted, 0));
    CHECK(add_keys(index, "b-abab") == hits);
    CHECK(index.first(wanted, {}).value == first);
    CHECK(index.span(wanted, {}, 6) == span);
  }
  CHECK_FALSE(interest_of(*event_filter::parse("type <> 'a'")));
}

TEST_CASE("the index skips nothing that it does not know", "[channel]") {
  event_index index;
  auto wanted = interest_in("partitionkey = 'a'");
  add_keys(index, "b");
  REQUIRE(index.keep(wanted, 10));
  add_keys(index, "bba");
  index.expire(10);
  CHECK(index.first(wanted, log_offset{0}).value == 0);
  CHECK(index.first(wanted, log_offset{1}).value == 3);
  SECTION("too many matches") {
    add_keys(index, std::string(index_offsets_max, 'a'));
  }
  SECTION("nobody asks") {
    index.expire(11);
  }
  SECTION("events were missed") {
    index.reset(log_offset{9});
  }
  CHECK(index.first(wanted, log_offset{1}).value == 1);
  CHECK(index.span(wanted, log_offset{1}, 2) == 2);
}

TEST_CASE("a full index takes no more sets of attributes", "[channel]") {
  event_index index;
  for (size_t i = 0; i <= index_shapes_max; ++i)
    CHECK(index.keep(interest_in("a" + std::to_string(i) + " = 'x'"), 0)
          == (i < index_shapes_max));
  CHECK(index.keep(interest_in("a0 = 'y'"), 0));
}

} // namespace eventd::actors
