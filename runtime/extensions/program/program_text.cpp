// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/program_text.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <utility>

#include "runtime/base/text/unicode.hpp"

namespace eventd::runtime {

namespace {

/// Returns the length of a sequence such as ESC [ 3 1 m at the front of `x`,
/// which begins with ESC. ECMA-48, 5.4: parameters, then one character from '@'
/// to '~'.
size_t escape_bytes(std::string_view x) {
  if (x.size() < 2 || x[1] != '[')
    return 1;
  size_t i = 2;
  while (i < x.size() && x[i] >= ' ' && x[i] < '@')
    ++i;
  return std::min(i + 1, x.size());
}

/// Unicode's Cc: U+0000 to U+001F and U+007F to U+009F.
bool is_control(std::string_view character) {
  constexpr char deleted = '\x7f';
  if (character.size() == 1)
    return character[0] < ' ' || character[0] == deleted;
  return character.size() == 2 && character[0] == '\xc2'
         && character[1] < '\xa0';
}

} // namespace

std::string plain_text(std::string_view printed) {
  constexpr char escape = '\x1b';
  std::string made;
  for (auto rest = printed; !rest.empty();) {
    auto c = rest.front();
    auto n = character_bytes(rest);
    if (c == escape)
      n = escape_bytes(rest);
    else if (n == 0)
      made += "\xef\xbf\xbd";
    else if (c == '\n' || c == '\t' || !is_control(rest.substr(0, n)))
      made += rest.substr(0, n);
    rest.remove_prefix(std::max<size_t>(n, 1));
  }
  return made;
}

size_t complete_bytes(std::string_view printed) {
  constexpr size_t held_bytes_max = 32;
  auto tail
    = printed.substr(printed.size() - std::min(printed.size(), held_bytes_max));
  auto escape = tail.substr(std::min(tail.rfind('\x1b'), tail.size()));
  auto is_parameter = [](char c) { return c >= ' ' && c < '@'; };
  if (escape.size() == 1
      || (escape.starts_with("\x1b[")
          && std::ranges::all_of(escape.substr(2), is_parameter)))
    return printed.size() - escape.size();
  for (size_t n = 1; n < 4 && n <= tail.size(); ++n) {
    auto ones = std::countl_one(static_cast<uint8_t>(tail[tail.size() - n]));
    if (ones != 1) // It begins a character of so many bytes.
      return printed.size() - (std::cmp_greater(ones, n) ? n : 0);
  }
  return printed.size();
}

} // namespace eventd::runtime
