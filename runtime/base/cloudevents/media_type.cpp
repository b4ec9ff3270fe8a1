// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/media_type.hpp"

#include <algorithm>

#include "runtime/base/cloudevents/text.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::cloudevents {

namespace {

/// Takes the longest token from the front of `rest`; empty where none.
std::string_view take_token(std::string_view& rest) {
  size_t n = 0;
  while (n < rest.size() && token_chars.has(rest[n]))
    ++n;
  auto token = rest.substr(0, n);
  rest.remove_prefix(n);
  return token;
}

bool take(std::string_view& rest, char c) {
  if (!rest.starts_with(c))
    return false;
  rest.remove_prefix(1);
  return true;
}

/// Takes a quoted string and answers what is between the quotes.
std::optional<std::string_view> take_quoted(std::string_view& rest) {
  if (!take(rest, '"'))
    return {};
  for (size_t i = 0; i < rest.size(); ++i) {
    if (rest[i] == '\\') {
      ++i;
    } else if (rest[i] == '"') {
      auto inside = rest.substr(0, i);
      rest.remove_prefix(i + 1);
      return inside;
    }
  }
  return {};
}

std::optional<std::string_view> take_value(std::string_view& rest) {
  if (rest.starts_with('"'))
    return take_quoted(rest);
  if (auto token = take_token(rest); !token.empty())
    return token;
  return {};
}

bool has_suffix(std::string_view subtype, std::string_view lowered) {
  return subtype.size() > lowered.size() && ascii::iends_with(subtype, lowered);
}

bool is_printable_ascii(std::string_view x) {
  return std::all_of(x.begin(), x.end(),
                     [](char c) { return c >= 0x20 && c < 0x7f; });
}

} // namespace

std::optional<media_type> parse_media_type(std::string_view text) {
  media_type x;
  auto rest = text;
  x.type = take_token(rest);
  if (x.type.empty() || !take(rest, '/'))
    return {};
  x.subtype = take_token(rest);
  if (x.subtype.empty() || !is_printable_ascii(rest))
    return {};
  for (rest = trimmed(rest); !rest.empty(); rest = trimmed(rest)) {
    if (!take(rest, ';'))
      return {};
    rest = trimmed(rest);
    // Senders end with a semicolon, or write two: nothing is lost by it.
    if (rest.empty() || rest.starts_with(';'))
      continue;
    auto name = take_token(rest);
    if (name.empty() || !take(rest, '='))
      return {};
    auto value = take_value(rest);
    if (!value)
      return {};
    if (ascii::iequals(name, "charset"))
      x.charset = *value;
  }
  return x;
}

std::string_view valid_media_type(std::string_view text) {
  if (text.empty() || text == "application/json")
    return text;
  // Only a few parameters are tried, because each costs a parse.
  constexpr size_t bytes_max = 256;
  for (text = trimmed(text); !parse_media_type(text);) {
    auto last = text.substr(0, bytes_max).find_last_of(";, \t");
    if (last == text.npos)
      return "application/octet-stream";
    text = text.substr(0, text.find_last_not_of(";, \t", last) + 1);
  }
  return text;
}

std::string repaired_media_type(std::string_view text) {
  if (parse_media_type(text))
    return std::string{text};
  std::string repaired{valid_media_type(take_word(text, ';'))};
  while (!text.empty()) {
    auto value = trimmed(take_word(text, ';'));
    auto start = "; " + std::string{trimmed(take_word(value, '='))} + '=';
    for (const auto& parameter : {start + std::string{trimmed(value)},
                                  start + '"' + std::string{value} + '"'})
      if (!value.empty() && parse_media_type("a/b" + parameter)) {
        repaired += parameter;
        break;
      }
  }
  return repaired;
}

bool names_mode(std::string_view content_type) {
  return starts_with_lowered(content_type, "application/cloudevents");
}

bool is_json(const media_type& x) {
  return ascii::iequals(x.subtype, "json") || has_suffix(x.subtype, "+json");
}

bool is_text(const media_type& x) {
  auto is_texty = ascii::iequals(x.type, "text")
                  || ascii::iequals(x.subtype, "xml")
                  || has_suffix(x.subtype, "+xml");
  return is_texty
         && (is_utf8_charset(x) || ascii::iequals(x.charset, "us-ascii"));
}

bool is_utf8_charset(const media_type& x) {
  return x.charset.empty() || ascii::iequals(x.charset, "utf-8");
}

bool is_utf16_charset(const media_type& x) {
  return ascii::iequals(x.charset, "utf-16")
         || ascii::iequals(x.charset, "utf-16le")
         || ascii::iequals(x.charset, "utf-16be");
}

} // namespace eventd::runtime::cloudevents
