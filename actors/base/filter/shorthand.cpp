// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/shorthand.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include <boost/json/parse.hpp>
#include <fmt/format.h>

#include "actors/base/filter/evaluation.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace shorthand {

constexpr std::string_view spaces = " \t\r\n";

failure refusal(const std::string& why) {
  return {ec::invalid_request, "filter: " + why, "filter"};
}

bool is_truth_value(std::string_view word) {
  return ascii::iequals(word, "true") || ascii::iequals(word, "false");
}

bool is_one_name(const std::string& sql) {
  auto root = cesql::parse(sql);
  return root && root->reads_event();
}

/// Returns the key as SQL spells it. There, data.order-id is a subtraction.
result<std::string> sql_of_key(const std::string& key) {
  if (is_one_name(key))
    return key;
  auto sql = cesql::spell_attribute(ascii::lower(key));
  if (std::string_view rest{key}; ascii::iequals(take_word(rest, '.'), "data"))
    for (sql = "data"; !rest.empty();) {
      auto step = take_word(rest, '.');
      auto name = step.substr(0, step.find('['));
      sql += fmt::format("['{}']{}", name, step.substr(name.size()));
    }
  if (is_one_name(sql))
    return sql;
  return refusal(fmt::format(
    "{0} cannot be an attribute, whose name has only letters and digits; for a "
    "field of the data, write data.{0}",
    key));
}

std::string like_pattern(std::string_view starred) {
  std::string pattern;
  for (auto c : starred) {
    if (c == '_' || c == '%')
      pattern += '\\';
    pattern += c == '*' ? '%' : c;
  }
  return pattern;
}

/// Returns the SQL for a number of JSON, unless comparing texts finds it too.
std::optional<std::string> number_literal(const std::string& text) {
  boost::system::error_code not_json;
  double number = 0;
  if (!boost::json::parse(text, not_json).is_number()
      || std::from_chars(text.data(), text.data() + text.size(), number).ec
           != std::errc{})
    return {};
  std::array<char, 400> digits{}; // The longest double, without an exponent.
  auto* first = digits.data();
  auto* last = first + digits.size();
  // A number in the data is cast to this text. Zero also has a signed one.
  if (number != 0
      && text
           == std::string_view{first, std::to_chars(first, last, number).ptr})
    return {};
  if (text.find_first_of("eE") == std::string::npos)
    return cesql::parse(text) ? std::optional{text} : std::nullopt;
  std::string plain{
    first, std::to_chars(first, last, number, std::chars_format::fixed).ptr};
  return plain.contains('.') ? plain : plain + ".0";
}

/// Splits at spaces and brackets, which become words too, but not in quotes.
std::vector<std::string_view> words_of(std::string_view text) {
  std::vector<std::string_view> words;
  for (size_t at = 0; (at = text.find_first_not_of(spaces, at)) != text.npos;) {
    auto end = at;
    for (char quote = 0; end < text.size(); ++end) {
      auto c = text[end];
      if (quote == 0 && (spaces.contains(c) || c == '(' || c == ')'))
        break;
      if (quote != 0 && c == '\\')
        ++end;
      else if (c == quote || (quote == 0 && (c == '\'' || c == '"')))
        quote = c == quote ? '\0' : c;
    }
    words.push_back(text.substr(at, std::max<size_t>(end - at, 1)));
    at += words.back().size();
  }
  return words;
}

bool is_connective(std::string_view word) {
  return ascii::iequals(word, "and") || ascii::iequals(word, "or")
         || ascii::iequals(word, "xor");
}

} // namespace shorthand

} // namespace

bool is_text_attribute(std::string_view name) {
  return name == "id" || name == "source" || name == "type"
         || name == "subject";
}

std::optional<key_value> key_value::parse(std::string_view typed) {
  auto value = typed;
  auto key = take_word(value, '=');
  if (key.find_first_not_of("-0123456789") == key.npos
      || key.find_first_of("+*/%`") != key.npos
      || shorthand::is_truth_value(key) || value.empty() || value.contains('=')
      || typed.find_first_of(" \t\r\n'\"\\()<>!") != typed.npos)
    return {};
  return key_value{std::string{key}, std::string{value}};
}

result<std::string> key_value::sql() const {
  auto name = EVENTD_TRY(shorthand::sql_of_key(key));
  auto as_text = fmt::format("{} = '{}'", name, value);
  if (value.contains('*'))
    return shorthand::refusal(
      fmt::format(R"(KEY=VALUE has no wildcards: write "{} LIKE '{}'", )"
                  R"(or "{}" for a real star)",
                  name, shorthand::like_pattern(value), as_text));
  // A boolean is cast to its name in lower case.
  auto is_boolean
    = shorthand::is_truth_value(value) && value != ascii::lower(value);
  auto literal = is_boolean ? value : shorthand::number_literal(value);
  if (!literal || is_text_attribute(ascii::lower(key)))
    return as_text;
  return fmt::format("((TYPEOF({0}) = '{1}' AND {0} = {2}) OR {3})", name,
                     is_boolean ? "boolean" : "number", *literal, as_text);
}

result<std::string> sql_of_typed(std::string_view typed) {
  using shorthand::is_connective;
  if (typed.size() > filter_bytes_max)
    return std::string{typed}; // The parser refuses it.
  auto words = shorthand::words_of(typed);
  std::string sql;
  const auto* copied = typed.data();
  for (size_t i = 0; i < words.size(); ++i) {
    auto pair = key_value::parse(words[i]);
    if (!pair || (i > 0 && words[i - 1] != "(" && !is_connective(words[i - 1]))
        || (i + 1 < words.size() && words[i + 1] != ")"
            && !is_connective(words[i + 1])))
      continue;
    auto comparison = EVENTD_TRY(pair->sql());
    sql.append(copied, words[i].data()).append(comparison);
    copied = words[i].data() + words[i].size();
  }
  return sql.append(copied, typed.data() + typed.size());
}

} // namespace eventd::actors
