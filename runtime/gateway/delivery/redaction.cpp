// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/redaction.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <vector>

#include "storage/model/ascii.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime {

namespace {

/// A shorter value, such as a version, would hide parts of other words.
constexpr size_t credential_bytes_min = 6;

/// JSON in a string of JSON, in a URL: nobody escapes more often than this.
constexpr int escape_layers_max = 3;

constexpr auto html_entities
  = std::to_array<std::pair<std::string_view, char>>({{"&amp;", '&'},
                                                      {"&lt;", '<'},
                                                      {"&gt;", '>'},
                                                      {"&quot;", '"'},
                                                      {"&apos;", '\''},
                                                      {"&sol;", '/'},
                                                      {"&plus;", '+'},
                                                      {"&equals;", '='},
                                                      {"&colon;", ':'},
                                                      {"&lowbar;", '_'},
                                                      {"&period;", '.'},
                                                      {"&num;", '#'}});

/// One character, and how many bytes stand for it.
struct escape {
  char meaning;
  size_t bytes;
};

/// Reads an ASCII code between a prefix and an ending.
/// @param digits their number, or 0 for any
std::optional<escape> coded_escape(std::string_view text,
                                   std::string_view prefix, int base,
                                   size_t digits,
                                   std::string_view ending = {}) {
  if (!ascii::iequals(text.substr(0, prefix.size()), prefix))
    return {};
  auto number = text.substr(prefix.size(), digits == 0 ? 8 : digits);
  unsigned code = 0;
  auto size = static_cast<size_t>(
    std::from_chars(number.data(), number.data() + number.size(), code, base)
      .ptr
    - number.data());
  if (size == 0 || (digits != 0 && size != digits) || code > 0x7f
      || !text.substr(prefix.size() + size).starts_with(ending))
    return {};
  return escape{static_cast<char>(code), prefix.size() + size + ending.size()};
}

std::optional<escape> backslash_escape(std::string_view text) {
  for (auto found :
       {coded_escape(text, "\\u", 16, 4), coded_escape(text, "\\x", 16, 2)})
    if (found)
      return found;
  if (text.size() < 2 || ascii::is_digit(text[1])
      || ascii::lower(text[1]) != ascii::upper(text[1]))
    return {};
  return escape{text[1], 2};
}

std::optional<escape> html_escape(std::string_view text) {
  for (auto found : {coded_escape(text, "&#x", 16, 0, ";"),
                     coded_escape(text, "&#", 10, 0, ";")})
    if (found)
      return found;
  for (auto [name, meaning] : html_entities)
    if (text.starts_with(name))
      return escape{meaning, name.size()};
  return {};
}

std::optional<escape> escape_at(std::string_view text, char mark) {
  if (text.front() != mark)
    return {};
  if (mark == '%')
    return coded_escape(text, "%", 16, 2);
  return mark == '&' ? html_escape(text) : backslash_escape(text);
}

/// A text with some escapes resolved, and where each character came from.
struct resolved_text {
  std::string characters;
  std::vector<size_t> origins; ///< It has one more: the end.
};

/// Resolves only one kind of escape, because a secret may have the marks of the
/// others.
resolved_text resolve_escapes(const resolved_text& from, char mark) {
  resolved_text next;
  std::string_view text = from.characters;
  for (size_t at = 0; at < text.size();) {
    auto found = escape_at(text.substr(at), mark).value_or(escape{text[at], 1});
    next.characters += found.meaning;
    next.origins.push_back(from.origins[at]);
    at += found.bytes;
  }
  next.origins.push_back(from.origins.back());
  return next;
}

/// A form writes a space as a plus, and base64 has an alphabet for URLs.
char folded(char c) {
  return c == ' ' || c == '-' ? '+' : c == '_' ? '/' : ascii::lower(c);
}

std::string folded(std::string_view text) {
  std::string out{text};
  std::ranges::transform(out, out.begin(), [](char c) { return folded(c); });
  return out;
}

void overwrite(std::string& text, const resolved_text& view,
               const std::vector<std::string>& credentials, int layers_left) {
  auto searched = folded(view.characters);
  for (const auto& credential : credentials)
    for (auto at = searched.find(credential); at != searched.npos;
         at = searched.find(credential, at + credential.size())) {
      auto size = view.origins[at + credential.size()] - view.origins[at];
      text.replace(view.origins[at], size, size, '*');
    }
  if (layers_left == 0)
    return;
  for (auto mark : {'\\', '%', '&'})
    if (view.characters.find(mark) != std::string::npos)
      if (auto next = resolve_escapes(view, mark);
          next.characters.size() < view.characters.size())
        overwrite(text, next, credentials, layers_left - 1);
}

std::vector<std::string> credentials_in(std::string_view value) {
  auto last_word = value.substr(value.rfind(' ') + 1);
  std::vector<std::string> parts{std::string{value}, std::string{last_word}};
  if (auto login
      = value.starts_with("Basic ") ? from_base64(last_word) : std::nullopt) {
    // Some APIs take their key as the user's name.
    parts.push_back(login->substr(0, login->find(':')));
    parts.push_back(login->substr(login->find(':') + 1));
  }
  std::vector<std::string> found;
  for (const auto& part : parts)
    if (part.size() >= credential_bytes_min)
      for (const auto& form : {part, to_base64(part)}) {
        found.push_back(folded(form));
        // Some leave out the padding.
        if (auto end = form.find_last_not_of('=') + 1;
            end < form.size() && end >= credential_bytes_min)
          found.push_back(folded(form.substr(0, end)));
      }
  return found;
}

} // namespace

void hide_credential(std::string& text, std::string_view value) {
  auto credentials = credentials_in(value);
  if (credentials.empty() || text.empty())
    return;
  resolved_text whole{text, std::vector<size_t>(text.size() + 1)};
  for (size_t i = 0; i < whole.origins.size(); ++i)
    whole.origins[i] = i;
  overwrite(text, whole, credentials, escape_layers_max);
}

} // namespace eventd::runtime
