// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/utf8.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

TEST_CASE("only well-formed UTF-8 is accepted", "[text]") {
  CHECK(is_utf8(""));
  CHECK(is_utf8("é€😀"));
  for (const auto* bad : {"\xc0\xa0", "\xe0\x80\x80", "\xed\xa0\x80", "\xff",
                          "\xe2\x82", "\x80", "\xf4\x90\x80\x80"})
    CHECK_FALSE(is_utf8(bad));
}

TEST_CASE("a clean string has no control and no noncharacter", "[text]") {
  for (const auto* clean : {"", "plain ~", "é€😀", "\u00a0", "\ufdcf", "\ufdf0",
                            "\ufffd", "\U0010fffd"}) {
    INFO(clean);
    CHECK(is_clean_string(clean));
  }
  for (const auto* bad :
       {"\t", "a\n", "\x1f", "\x7f", "é\u0080", "\u009f", "\ufdd0", "\ufdef",
        "\ufffe", "\uffff", "\U0001fffe", "\U0010ffff"}) {
    INFO(bad);
    CHECK_FALSE(is_clean_string(bad));
  }
  CHECK_FALSE(is_clean_string(std::string_view{"\0", 1}));
}

TEST_CASE("only text that is not UTF-8 gets question marks", "[text]") {
  CHECK(readable("café") == "café");
  CHECK(readable("caf\xe9.log") == "caf?.log");
}

TEST_CASE("a long text keeps its start and end, and all its characters whole",
          "[text]") {
  CHECK(start_and_end(std::string(32, 'a'), 32) == std::string(32, 'a'));
  std::string text = "start";
  for (int i = 0; i < 40; ++i)
    text += "😀";
  text += "end";
  for (size_t most = 32; most < 48; ++most) {
    auto cut = start_and_end(text, most);
    CHECK((is_utf8(cut) && cut.size() <= most && cut.size() + 6 >= most));
    CHECK((cut.starts_with("start😀") && cut.ends_with("😀end")));
  }
}
