// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/text.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime::cloudevents;

TEST_CASE("a field value holds no control character",
          "[runtime][cloudevents]") {
  CHECK(is_field_value("a b é"));
  for (const auto* bad : {"\r", "\n", "\t", "\x7f", "a\x01"})
    CHECK_FALSE(is_field_value(bad));
}

TEST_CASE("names compare without regard to case", "[runtime][cloudevents]") {
  CHECK(starts_with_lowered("CE-id", "ce-"));
  CHECK_FALSE(starts_with_lowered("c", "ce-"));
  CHECK(trimmed(" \ta b\t ") == "a b");
  arena memory;
  CHECK(lowered("aBC-1", memory) == "abc-1");
}

TEST_CASE("an arena's memory stays in its place", "[runtime][cloudevents]") {
  arena memory;
  auto* first = memory.take(1);
  *first = 'x';
  for (auto i = 0; i < 1'000; ++i)
    *memory.take(100) = 'y';
  CHECK(*first == 'x');
  CHECK(memory.take(0) != memory.take(0));
}
