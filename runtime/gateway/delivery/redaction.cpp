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

/// So many letters and digits of a secret in a row are no coincidence.
constexpr size_t run_length = 8;

/// Stands for any character that is neither a letter nor a digit of ASCII.
constexpr char other_character = '\x7f';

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

bool is_letter_or_digit(char c) {
  return ascii::is_digit(c) || ascii::lower(c) != ascii::upper(c);
}

/// One character, and how many bytes stand for it.
struct escape {
  char meaning;
  size_t bytes;
};

/// Reads a character's code between a prefix and an ending.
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
  if (size == 0 || (digits != 0 && size != digits)
      || !text.substr(prefix.size() + size).starts_with(ending))
    return {};
  return escape{code > 0x7f ? other_character : static_cast<char>(code),
                prefix.size() + size + ending.size()};
}

std::optional<escape> backslash_escape(std::string_view text) {
  for (auto found :
       {coded_escape(text, "\\u", 16, 4), coded_escape(text, "\\x", 16, 2)})
    if (found)
      return found;
  if (text.size() < 2 || is_letter_or_digit(text[1]))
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
  constexpr size_t name_bytes_max = 20;
  if (auto end = text.substr(0, name_bytes_max).find(';');
      end != text.npos
      && std::ranges::all_of(text.substr(1, end - 1), is_letter_or_digit))
    return escape{other_character, end + 1};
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

/// Calls `use` with each run of letters and digits, and with its first and last
/// position. Other characters are skipped, because escapes change only those.
void each_run(std::string_view text, auto use) {
  static_assert(run_length == sizeof(uint64_t));
  std::array<size_t, run_length> positions{};
  uint64_t run = 0;
  for (size_t at = 0, seen = 0; at < text.size(); ++at) {
    if (!is_letter_or_digit(text[at]))
      continue;
    run = run << 8U | static_cast<uint8_t>(ascii::lower(text[at]));
    positions[seen++ % run_length] = at;
    if (seen >= run_length)
      use(run, positions[seen % run_length], at);
  }
}

/// What a text must not have.
struct wanted_texts {
  std::vector<std::string> wholes;
  std::vector<uint64_t> runs; ///< Sorted.

  void add_secret(const std::string& secret) {
    if (secret.size() < credential_bytes_min)
      return;
    std::string hex;
    for (auto byte : secret)
      ascii::append_hex(hex, static_cast<unsigned char>(byte));
    wholes.push_back(folded(secret));
    wholes.push_back(folded(to_base64(secret)));
    // In a longer text, base64 depends on where the secret begins.
    for (const auto& form :
         {secret, hex, to_base64(secret), to_base64(secret.substr(1)),
          to_base64(secret.substr(2))})
      each_run(form,
               [this](uint64_t run, size_t, size_t) { runs.push_back(run); });
  }

  void add_header_value(std::string_view value) {
    auto last_word = value.substr(value.rfind(' ') + 1);
    auto is_basic = value.starts_with("Basic ");
    add_secret(std::string{last_word});
    if (last_word != value && !is_basic && !value.starts_with("Bearer "))
      add_secret(std::string{value});
    // Some APIs take their key as the user's name.
    if (auto login = is_basic ? from_base64(last_word) : std::nullopt) {
      add_secret(login->substr(0, login->find(':')));
      add_secret(login->substr(login->find(':') + 1));
    }
  }
};

void overwrite(std::string& text, const resolved_text& view,
               const wanted_texts& wanted, int layers_left) {
  auto hide = [&](size_t first, size_t last) {
    auto size = view.origins[last + 1] - view.origins[first];
    text.replace(view.origins[first], size, size, '*');
  };
  auto searched = folded(view.characters);
  for (const auto& whole : wanted.wholes)
    for (auto at = searched.find(whole); at != searched.npos;
         at = searched.find(whole, at + whole.size()))
      hide(at, at + whole.size() - 1);
  each_run(searched, [&](uint64_t run, size_t first, size_t last) {
    if (std::ranges::binary_search(wanted.runs, run))
      hide(first, last);
  });
  if (layers_left == 0)
    return;
  for (auto mark : {'\\', '%', '&'})
    if (view.characters.find(mark) != std::string::npos)
      if (auto next = resolve_escapes(view, mark);
          next.characters.size() < view.characters.size())
        overwrite(text, next, wanted, layers_left - 1);
}

} // namespace

void redact(std::string& text, const std::vector<std::string_view>& values) {
  if (text.empty())
    return;
  wanted_texts wanted;
  for (auto value : values)
    wanted.add_header_value(value);
  std::ranges::sort(wanted.runs);
  resolved_text whole{text, std::vector<size_t>(text.size() + 1)};
  for (size_t i = 0; i < whole.origins.size(); ++i)
    whole.origins[i] = i;
  overwrite(text, whole, wanted, escape_layers_max);
}

} // namespace eventd::runtime
