// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/ascii.hpp"

#include <array>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;

TEST_CASE("only ASCII letters change their case", "[storage][ascii]") {
  CHECK(ascii::lower("@AZ[`az{\xc3\x84") == "@az[`az{\xc3\x84");
  CHECK(ascii::upper("@AZ[`az{\xc3\xa4") == "@AZ[`AZ{\xc3\xa4");
  CHECK(ascii::iequals("Content-Type", "content-TYPE"));
  CHECK_FALSE(ascii::iequals("a", "ab"));
  CHECK_FALSE(ascii::iequals("[", "{"));
}

TEST_CASE("each byte is two hex digits", "[storage][ascii]") {
  CHECK(ascii::hex(std::string_view{"\0\x7f\xab", 3}) == "007fab");
  CHECK(ascii::hex(std::array<unsigned char, 1>{0xfe}, ascii::hex_case::upper)
        == "FE");
}
