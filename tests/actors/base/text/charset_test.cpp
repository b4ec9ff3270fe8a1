// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/charset.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a decoder takes what fits its charset, and guesses nothing",
          "[text]") {
  using namespace std::string_literals;
  struct row {
    const char* charset;
    std::string bytes;
    std::string text;
    size_t left;
  };
  for (const auto& [charset, bytes, wanted, left] : std::initializer_list<row>{
         {"", "é", "é", 0},
         {"", "caf\xe9 and more", "caf", 10},
         {"", "a\xe2\x82", "a", 2},
         {"UTF-8", "\xf4\x90\x80\x80", "", 4},
         {"windows-1252", "\x8akoda \x80", "Škoda €", 0},
         {"windows-1252", std::string(5'000, 'a') + "\x81",
          std::string(5'000, 'a'), 1},
         {"windows-1258", "abc", "abc", 0},
         {"SHIFT_JIS", "\x83\x65\x83\x58\x83\x67", "テスト", 0},
         {"UTF-16LE", "\x3d\xd8\x00\xde"s, "😀", 0},
         {"UTF-16LE", "a\0\x00\xde"s, "a", 2},
       }) {
    INFO(charset << ' ' << wanted);
    std::string_view rest{bytes};
    std::string text;
    auto decoder = text_decoder::of(charset).value();
    decoder.decode(rest, text);
    decoder.finish(text);
    CHECK(text == wanted);
    CHECK(rest.size() == left);
  }
  CHECK_FALSE(text_decoder::of("no-such-charset"));
}

TEST_CASE("a mark overrides the charset that a sender declares", "[text]") {
  CHECK(charset_of(text_mark::none, "koi8-r") == "koi8-r");
  CHECK(charset_of(text_mark::utf8, "koi8-r").empty());
  CHECK(charset_of(text_mark::utf16_be, "koi8-r") == "UTF-16BE");
  for (auto [type, charset] :
       {std::pair{"a/b", ""},
        {"a/b; charset=UTF-8", ""},
        {"a/b; charset=", ""},
        {"a/b; Charset=\"Windows-1250\"; c=d", "windows-1250"},
        {"a/b;charset=ISO-8859-1", "windows-1252"},
        {"a/b;charset=gbk//IGNORE", "gbk"},
        {"a/b;charset=ISO-2022-CN-EXT", ""}})
    CHECK(charset_in(type) == charset);
}

} // namespace eventd::actors
