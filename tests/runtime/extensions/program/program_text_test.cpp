// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/program_text.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/host/program_requests.hpp"

namespace eventd::runtime {

TEST_CASE("half a character or colour waits for its rest",
          "[source][program]") {
  for (std::string_view half : {"", "\xc3", "\xf0\x9f\x98", "\x1b", "\x1b[1;3"})
    CHECK(complete_bytes("\x1b[0m\xc3\xa9" + std::string{half}) == 6);
  CHECK(complete_bytes("") == 0);
  CHECK(complete_bytes("\x80\x80\x80\x80") == 4);
}

TEST_CASE("what a program prints is shown without what only a terminal knows",
          "[source][program]") {
  struct {
    std::string_view printed;
    std::string_view shown;
  } constexpr table[]{
    {"a\n\tb", "a\n\tb"},
    {"caf\xc3\xa9 \xe2\x82\xac", "caf\xc3\xa9 \xe2\x82\xac"},
    {"\x1b[1;31mred\x1b[0m", "red"},
    {"\x1b[", ""},
    {"\x1b", ""},
    {"\x1b"
     "7back",
     "7back"},
    {"50%\r100%\a", "50%100%"},
    {"a\x7f"
     "b",
     "ab"},
    {"\xc2\x9b"
     "31m",
     "31m"},
    {"caf\xe9!", "caf\xef\xbf\xbd!"},
    {"half \xe2\x82", "half \xef\xbf\xbd\xef\xbf\xbd"},
  };
  for (const auto& [printed, shown] : table)
    CHECK(plain_text(printed) == shown);
  CHECK(plain_text({"a\0b", 3}) == "ab");
}

TEST_CASE("of a long output the last whole lines are kept",
          "[source][program]") {
  struct {
    std::string text;
    std::string kept;
  } const table[]{
    {"12345678", "12345678"},
    {"ab\ncd\nef\n", "cd\nef\n"},
    {"ab\n12345678", "12345678"},
    {"123456789", "23456789"},
    {"123456789\n", "3456789\n"},
    {"12\xe2\x82\xac"
     "456789",
     "456789"},
  };
  for (auto [text, kept] : table) {
    actors::keep_last_lines(text, 8);
    CHECK(text == kept);
  }
}

} // namespace eventd::runtime
