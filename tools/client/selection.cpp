// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/selection.hpp"

#include <algorithm>
#include <array>

#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"
#include "tools/client/address.hpp"

namespace eventd::tools {

namespace {

bool reads_as_clock(std::string_view hour, std::string_view minute) {
  return hour.size() <= 2 && parse_number(hour).value_or(UINT64_MAX) <= 24
         && minute.size() == 2
         && parse_number(minute).value_or(UINT64_MAX) < 60;
}

/// Whether KEY=WORD makes sense as SQL: it compares with another known part of
/// the event, or with a number or truth value where that can be.
bool is_sql_comparison(std::string_view key, std::string_view word) {
  constexpr auto texts
    = std::to_array<std::string_view>({"id", "source", "type", "subject"});
  if (key == "type" || key == "source")
    return false;
  if (word.starts_with("data.") || std::ranges::count(texts, word) > 0)
    return true;
  if (std::ranges::count(texts, key) > 0)
    return false;
  if (ascii::iequals(word, "true") || ascii::iequals(word, "false"))
    return true;
  word.remove_prefix(word.starts_with('-') ? 1 : 0);
  auto whole = take_word(word, '.');
  return parse_number(whole) && (word.empty() || parse_number(word));
}

} // namespace

result<start_place> parse_start(std::string_view text) {
  auto after = text;
  auto before = take_word(after, ':');
  auto epoch = parse_number(before);
  auto offset = parse_number(after);
  if (!epoch || !offset) {
    auto place = parse_place("--from", text);
    if (place)
      return start_place{"", *place};
    auto why = place.error();
    why.detail += "; for the last hour, write --since 1h";
    return why;
  }
  start_place out{std::to_string(*epoch), std::to_string(*offset)};
  if (!reads_as_clock(before, after))
    return out;
  auto why = parse_place("--from", text).error();
  why.detail += ", or use --since 1h";
  if (!before.starts_with('0'))
    why.detail += "; for EPOCH:OFFSET write " + start_text(out);
  return why;
}

std::string start_text(const start_place& x) {
  if (x.epoch.empty() || !parse_number(x.from))
    return x.from;
  return x.epoch + (reads_as_clock(x.epoch, x.from) ? ":0" : ":") + x.from;
}

result<std::string> filter_sql(const std::string& text) {
  std::string_view rest = text;
  std::string key{take_word(rest, '=')};
  std::string value{rest};
  if (key.empty() || value.empty() || value.find('=') != value.npos
      || text.find_first_of(" \t\n'\"\\()<>!") != text.npos
      || is_sql_comparison(key, value))
    return text;
  if (auto ok = check_exact(key, value, "--filter"); !ok)
    return ok.error();
  return key + " = '" + value + "'";
}

result<void> check_exact(const std::string& key, const std::string& value,
                         const std::string& sql_flag) {
  if (value.find('*') == value.npos)
    return {};
  std::string pattern;
  for (auto c : value) {
    if (c == '_' || c == '%')
      pattern += '\\';
    pattern += c == '*' ? '%' : c;
  }
  return failure{ec::invalid_config,
                 "KEY=VALUE has no wildcards: write " + sql_flag + " \"" + key
                   + " LIKE '" + pattern + "'\", or \"" + key + " = '" + value
                   + "'\" for a real star",
                 "--filter"};
}

} // namespace eventd::tools
