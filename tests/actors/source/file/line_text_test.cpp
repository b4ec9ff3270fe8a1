// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/line_text.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;
using namespace std::string_literals;

namespace {

/// Returns all lines with a bar after each, then what is left.
std::string lines_of(std::string_view bytes, line_form form, bool is_last) {
  std::string out;
  while (auto line = find_line(bytes, form, is_last)) {
    out += std::string{bytes.substr(0, line->text)} + '|';
    bytes.remove_prefix(line->whole);
  }
  return out + std::string{bytes};
}

} // namespace

TEST_CASE("lines end with LF or CRLF, the last one if nothing follows",
          "[source][files]") {
  auto form = line_form::one_byte;
  CHECK(lines_of("a\nb\r\n\n\rc\nd", form, false) == "a|b||\rc|d");
  CHECK(lines_of("a\nb", form, true) == "a|b|");
  CHECK(lines_of("a\n", form, true) == "a|");
  CHECK(lines_of("", form, true) == "");
}

TEST_CASE("in UTF-16, a line feed is a whole character", "[source][files]") {
  // U+0A00 and U+000A next to each other, and half a character at the end.
  CHECK(lines_of("\0\n\n\0a\0"s, line_form::utf16_le, false) == "\0\n|a\0"s);
  CHECK(lines_of("\n\0\0\n\0a"s, line_form::utf16_be, false) == "\n\0|\0a"s);
  CHECK(lines_of("a\0\r\0\n\0b\0c"s, line_form::utf16_le, true)
        == "a\0|b\0|c"s);
  CHECK(lines_of("a\0\n"s, line_form::utf16_le, false) == "a\0\n"s);
}

TEST_CASE("a line that is too long is cut between characters",
          "[source][files]") {
  auto max = line_bytes_max;
  struct row {
    std::string bytes;
    line_form form;
    size_t first;
  };
  for (const auto& [bytes, form, first] : std::initializer_list<row>{
         {std::string(max + 9, 'a'), line_form::one_byte, max},
         {std::string(max - 1, 'a') + "é 123456789", line_form::one_byte,
          max - 1},
         {std::string(max - 1, 'a') + "\r\n123456789", line_form::one_byte,
          max - 1},
         {std::string(max - 2, 'a') + "\x3d\xd8\x00\xde 123456789"s,
          line_form::utf16_le, max - 2},
       }) {
    auto line = find_line(bytes, form, false);
    REQUIRE(line);
    CHECK(line->text == first);
    CHECK(line->goes_on == (bytes.find('\n') == bytes.npos));
  }
  CHECK_FALSE(find_line(std::string(max, 'a'), line_form::one_byte, false));
}

TEST_CASE("holes are no text, and only a whole value is a line of JSON",
          "[source][files]") {
  struct row {
    bool is_json;
    std::string bytes;
    std::string lines;
    size_t left;
  };
  const std::string hole(hole_bytes_min, '\0');
  for (const auto& x : std::initializer_list<row>{
         {false, "\0\0a\n"s + hole + "b\n", "a|b|", 0},
         {false, "a\0b\n"s, "a\0b|"s, 0},
         {false, "torn" + hole + "b\n", "torn|b|", 0},
         {false, "a\n" + hole, "a|", hole.size()},
         {false, "\xff\xfex\0"s + hole + "y\0\n\0"s, "x|y|", 0},
         {false, "\xfe\xff\0x"s + hole + "\0y\0\n"s, "x|y|", 0},
         {false, "a\rb\n \n", "a\rb| |", 0},
         {true, "\xef\xbb\xbf\n{}\r\n\r\n \t\n[]", "{}|[]|", 0},
         {true, "{}\n{\"a\":", "{}|", 5},
         {true, "1\n12", "1|", 2},
         {true, "no JSON\n", "no JSON|", 0},
       }) {
    INFO(x.lines);
    text_piece piece;
    piece.bytes = x.bytes;
    piece.is_file_begin = piece.has_rest = piece.is_last = true;
    piece.is_json = x.is_json;
    auto found = split_lines(piece);
    std::string lines;
    for (const auto& line : found.lines)
      lines += line.data + '|';
    CHECK(lines == x.lines);
    CHECK(x.bytes.size() - found.end == x.left);
  }
  CHECK(is_json_type("Application/JSON; charset=utf-8"));
  CHECK(is_json_type("application/x-ndjson"));
  CHECK_FALSE(is_json_type("text/plain; like=json"));
}

TEST_CASE("only encodings with a plain line feed have lines",
          "[source][files]") {
  CHECK(form_of_encoding("latin1") == line_form::one_byte);
  CHECK(form_of_encoding("UTF-16LE") == line_form::utf16_le);
  CHECK(form_of_encoding("utf-16be") == line_form::utf16_be);
  for (const auto* bad : {"UTF-16", "UTF-32LE", "IBM037", "no-such-encoding"})
    CHECK_FALSE(form_of_encoding(bad));
}

TEST_CASE("a mark in front tells the encoding", "[source][files]") {
  CHECK(text_mark_of("\xef\xbb\xbf") == text_mark::utf8);
  CHECK(text_mark_of("\xff\xfe") == text_mark::utf16_le);
  CHECK(text_mark_of("\xfe\xff") == text_mark::utf16_be);
  CHECK(text_mark_of("\xef\xbb") == text_mark::none);
  CHECK(size_of(text_mark::utf8) == 3);
  CHECK(size_of(text_mark::none) == 0);
}
