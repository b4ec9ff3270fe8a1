// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/log_position.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

TEST_CASE("the sums of a position do not depend on its steps, or on holes",
          "[source][files]") {
  auto text
    = std::string(700, 'a') + std::string(50, '\0') + std::string(700, 'b');
  log_position at;
  for (size_t end = 290; end <= text.size(); end += 290)
    at.advance(std::string_view{text}.substr(0, end), 290);
  CHECK(at.offset == text.size());
  CHECK(at.head == content_sum(text.substr(0, log_head_bytes)));
  CHECK(at.whole == content_sum(text.erase(700, 50)));
  CHECK(content_sum("123456789") == 0xe3069283);
}

TEST_CASE("a record of a log is read as it was stored", "[source][files]") {
  for (const auto* mark : {"9 stamp 7 131 2 5 6 1000 2000 1 past a%20b",
                           "0  0 131 0 0 0 0 9 3  a"}) {
    auto record = stored_log_of(mark);
    REQUIRE(record);
    CHECK(long_mark_of(*record) == mark);
  }
  auto old = stored_log_of("9 stamp 7 131 2");
  REQUIRE(old);
  CHECK_FALSE(old->at.has_sums);
  CHECK(short_mark_of(*old) == "9 stamp 7 131 2");
}
