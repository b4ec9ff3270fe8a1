// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/utf8.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>

#include <simdjson.h>

namespace eventd::actors {

namespace {

constexpr bool is_printable_ascii(char c) {
  return c >= 0x20 && c < 0x7f;
}

/// The same for eight bytes at once.
bool are_printable_ascii(const char* at) {
  constexpr uint64_t each = 0x0101010101010101;
  uint64_t x = 0;
  std::memcpy(&x, at, sizeof(x));
  return (((x - 0x20 * each) | (x + each) | x) & (0x80 * each)) == 0;
}

/// Returns the code point at `i`, and moves `i` past it.
/// @pre well-formed UTF-8
uint32_t next_code_point(std::string_view x, size_t& i) {
  auto byte = [&] { return static_cast<unsigned char>(x[i++]); };
  uint32_t first = byte();
  if (first < 0x80)
    return first;
  auto n_more = first >= 0xf0 ? 3 : first >= 0xe0 ? 2 : 1;
  auto point = first & (0x3fU >> n_more);
  for (; n_more > 0 && i < x.size(); --n_more)
    point = point << 6 | (byte() & 0x3fU);
  return point;
}

} // namespace

bool is_utf8(std::string_view x) {
  return simdjson::validate_utf8(x.data(), x.size());
}

bool is_clean_string(std::string_view x) {
  size_t i = 0;
  while (x.size() - i >= 8 && are_printable_ascii(x.data() + i))
    i += 8;
  while (i < x.size() && is_printable_ascii(x[i]))
    ++i;
  while (i < x.size()) {
    auto point = next_code_point(x, i);
    auto is_control = point < 0x20 || (point >= 0x7f && point < 0xa0);
    auto is_noncharacter
      = (point >= 0xfdd0 && point <= 0xfdef) || (point & 0xfffe) == 0xfffe;
    if (is_control || is_noncharacter)
      return false;
  }
  return true;
}

std::string readable(std::string text) {
  auto is_high = [](char c) { return static_cast<unsigned char>(c) >= 0x80; };
  if (!is_utf8(text))
    std::replace_if(text.begin(), text.end(), is_high, '?');
  return text;
}

std::string start_and_end(std::string_view text, size_t bytes_max) {
  if (text.size() <= bytes_max)
    return std::string{text};
  constexpr std::string_view gap = " [...] ";
  auto is_inside = [text](size_t at) { return (text[at] & 0xc0) == 0x80; };
  auto head_end = bytes_max / 2;
  auto tail_begin = text.size() - (bytes_max - head_end - gap.size());
  for (int step = 0; step < 3; ++step) {
    head_end -= is_inside(head_end) ? 1 : 0;
    tail_begin += is_inside(tail_begin) ? 1 : 0;
  }
  return std::string{text.substr(0, head_end)}.append(gap).append(
    text.substr(tail_begin));
}

std::string attribute_text(std::string_view text) {
  constexpr size_t attribute_bytes_max = 1'024;
  if (text.size() <= attribute_bytes_max
      && std::ranges::all_of(text, is_printable_ascii))
    return std::string{text};
  auto valid = readable(std::string{text});
  std::string out;
  for (size_t end = 0; end < valid.size();) {
    auto begin = end;
    next_code_point(valid, end);
    auto character = std::string_view{valid}.substr(begin, end - begin);
    if (out.size() + character.size() > attribute_bytes_max)
      break;
    if (is_clean_string(character))
      out += character;
  }
  return out;
}

} // namespace eventd::actors
