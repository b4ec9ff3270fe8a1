// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/host/program_text.hpp"

#include <algorithm>

#include "runtime/text/unicode.hpp"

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

} // namespace eventd::runtime
