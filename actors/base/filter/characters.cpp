// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/characters.hpp"

#include <algorithm>
#include <clocale>
#include <cstring>
#include <cwctype>

namespace eventd::actors::cesql {

namespace {

/// Stands for `_` in a piece. This byte never occurs in UTF-8.
constexpr char any_character = '\xff';

bool begins_character(char c) {
  return (c & 0xc0) != 0x80;
}

char32_t code_of(std::string_view character) {
  if (character.empty() || character.size() > 4)
    return 0;
  char32_t code
    = character[0] & (character.size() == 1 ? 0x7f : 0x7f >> character.size());
  for (auto c : character.substr(1))
    code = code << 6 | (c & 0x3f);
  return code;
}

std::string character_of(char32_t code) {
  size_t size = 1 + (code > 0x7f) + (code > 0x7ff) + (code > 0xffff);
  std::string out(size, '\0');
  for (auto i = size - 1; i > 0; --i, code >>= 6)
    out[i] = static_cast<char>(0x80 | (code & 0x3f));
  out[0] = static_cast<char>(size == 1 ? code : code | 0xff00 >> size);
  return out;
}

bool is_white_space(std::string_view character) {
  constexpr std::u32string_view spaces
    = U" \t\n\v\f\r\x85\xa0\u1680\u2028\u2029\u202f\u205f\u3000";
  auto code = code_of(character);
  return (code >= 0x2000 && code <= 0x200a) || spaces.find(code) != spaces.npos;
}

/// Removes from the front of the text as much as matches the piece.
/// @returns whether the whole piece has matched
bool take_piece(std::string_view& text, std::string_view piece) {
  for (auto c : piece) {
    if (text.empty() || (c != any_character && c != text.front()))
      return false;
    text.remove_prefix(c == any_character ? first_characters(text, 1).size()
                                          : 1);
  }
  return true;
}

/// Removes the text up to the end of the first occurrence of the piece.
bool skip_piece(std::string_view& text, std::string_view piece,
                size_t& steps_left) {
  if (text.empty())
    return piece.empty();
  if (piece.find(any_character) == piece.npos) {
    const auto* found = static_cast<const char*>(
      ::memmem(text.data(), text.size(), piece.data(), piece.size()));
    if (found)
      text.remove_prefix(found - text.data() + piece.size());
    return found != nullptr;
  }
  for (auto from = text; !from.empty() && steps_left > 0;
       from.remove_prefix(first_characters(from, 1).size())) {
    text = from;
    if (take_piece(text, piece))
      return true;
    steps_left -= std::min(steps_left, from.size() - text.size());
  }
  return false;
}

} // namespace

size_t count_characters(std::string_view text) {
  return std::ranges::count_if(text,
                               [](char c) { return begins_character(c); });
}

std::string_view first_characters(std::string_view text, size_t n) {
  size_t end = 0;
  while (n > 0 && end < text.size())
    if (++end == text.size() || begins_character(text[end]))
      --n;
  return text.substr(0, end);
}

std::string_view last_characters(std::string_view text, size_t n) {
  auto begin = text.size();
  while (n > 0 && begin > 0)
    n -= begins_character(text[--begin]);
  return text.substr(begin);
}

std::string_view trim_spaces(std::string_view text) {
  while (is_white_space(first_characters(text, 1)))
    text.remove_prefix(first_characters(text, 1).size());
  while (is_white_space(last_characters(text, 1)))
    text.remove_suffix(last_characters(text, 1).size());
  return text;
}

std::string change_case(std::string_view character, bool to_upper) {
  // The C library has Unicode's tables. Without them, only ASCII changes.
  static auto* const unicode = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  auto code = code_of(character);
  if (!unicode)
    return character_of(to_upper ? std::towupper(code) : std::towlower(code));
  return character_of(to_upper ? ::towupper_l(code, unicode)
                               : ::towlower_l(code, unicode));
}

std::vector<std::string> pieces_of(std::string_view pattern) {
  std::vector<std::string> pieces(1);
  for (size_t i = 0; i < pattern.size(); ++i) {
    if (auto two = pattern.substr(i, 2); two == "\\%" || two == "\\_")
      pieces.back() += pattern[++i];
    else if (pattern[i] == '%')
      pieces.emplace_back();
    else
      pieces.back() += pattern[i] == '_' ? any_character : pattern[i];
  }
  return pieces;
}

bool is_like(std::string_view text, const std::vector<std::string>& pieces,
             size_t& steps_left) {
  if (!take_piece(text, pieces.front()))
    return false;
  if (pieces.size() == 1)
    return text.empty();
  for (size_t i = 1; i + 1 < pieces.size(); ++i)
    if (!skip_piece(text, pieces[i], steps_left))
      return false;
  text = last_characters(text, count_characters(pieces.back()));
  return take_piece(text, pieces.back());
}

} // namespace eventd::actors::cesql
