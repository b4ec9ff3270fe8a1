// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/text/unicode.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;
using namespace std::string_literals;

namespace {

std::string text_of(std::string_view bytes, std::string_view declared = {}) {
  std::string memory;
  auto text = decoded(bytes, memory, declared);
  return text ? std::string{*text} : "refused: " + text.error().detail;
}

} // namespace

TEST_CASE("one character is one to four bytes", "[runtime][unicode]") {
  CHECK(character_bytes("ab") == 1);
  CHECK(character_bytes("éa") == 2);
  CHECK(character_bytes("€a") == 3);
  CHECK(character_bytes("😀a") == 4);
  for (const auto* bad : {"", "\xc0\xa0", "\xe2\x82", "\xff", "\x80"})
    CHECK(character_bytes(bad) == 0);
}

TEST_CASE("a text is read in each encoding that editors save",
          "[runtime][unicode]") {
  CHECK(text_of("a: é\r\n") == "a: é\r\n");
  CHECK(text_of("\xef\xbb\xbf{}") == "{}");
  CHECK(text_of("\xff\xfe{\0}\0"s) == "{}");
  CHECK(text_of("\xfe\xff\0{\0}"s) == "{}");
  CHECK(text_of("{\0\x3d\xd8\0\xde}\0"s, "utf-16le") == "{😀}");
  CHECK(text_of("\0{\x20\xac\0}"s, "utf-16be") == "{€}");
  CHECK(text_of("").empty());
  CHECK(text_of("\xff\xfe").empty());
}

TEST_CASE("a text that is UTF-8 is not copied", "[runtime][unicode]") {
  std::string memory;
  std::string_view bytes = "\xef\xbb\xbf{}";
  CHECK(decoded(bytes, memory)->data() == bytes.data() + 3);
  CHECK(memory.empty());
}

TEST_CASE("a text in another encoding is refused with its place",
          "[runtime][unicode]") {
  struct row {
    std::string bytes;
    const char* field;
    const char* words;
  };
  for (const auto& [bytes, field, words] : std::initializer_list<row>{
         {"a: 1\nb: caf\xe9\n", "2:7", "not UTF-8 (byte E9): save it as UTF-8"},
         {"a: \xed\xa0\x80", "1:4", "not UTF-8"},
         {"\xe2\x82", "1:1", "not UTF-8"},
         {std::string(1 << 20, 'a') + "\xff", "1:1048577", "byte FF"},
         {"\xff\xfe{\0\n\0\0\xdc"s, "2:1", "not UTF-16LE"},
         {"\xff\xfe{\0\n\0\x3d\xd8"s, "2:1", "not UTF-16LE"},
         {"{\0}\0"s, "1:2", "as UTF-16 with a byte-order mark"},
       }) {
    INFO(field);
    std::string memory;
    auto text = decoded(bytes, memory);
    REQUIRE_FALSE(text.has_value());
    CHECK(text.error() == ec::invalid_request);
    CHECK(text.error().field == field);
    INFO(text.error().detail);
    CHECK(text.error().detail.find(words) != std::string::npos);
  }
}

TEST_CASE("a place is told by line and column", "[runtime][unicode]") {
  auto place = [](size_t position) {
    return failure_at("ab\n\ncd", position, "bad").field;
  };
  CHECK(place(0) == "1:1");
  CHECK(place(2) == "1:3");
  CHECK(place(3) == "2:1");
  CHECK(place(5) == "3:2");
  CHECK(failure_at("ab", 1, "bad").detail == "line 1, column 2: bad");
}

TEST_CASE("a CR alone ends a line", "[runtime][unicode]") {
  CHECK(decoded_lines("a\rb\r\nc\n\r\r").value() == "a\nb\r\nc\n\n\n");
  CHECK(decoded_lines("\xfe\xff\0a\0\r"s).value() == "a\n");
  CHECK(decoded_lines("a\rb\xff").error().field == "2:2");
}
