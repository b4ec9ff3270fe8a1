// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/typed_filter.hpp"

#include <algorithm>

#include "actors/base/filter/evaluation.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr size_t filter_warnings_max = 4;

bool is_text_attribute(std::string_view name) {
  return name == "id" || name == "source" || name == "type"
         || name == "subject";
}

/// Whether KEY=WORD makes sense as SQL: it compares with another known part of
/// the event, or with a number or truth value where that can be.
bool is_sql_comparison(std::string_view key, std::string_view word) {
  if (key == "type" || key == "source")
    return false;
  if (word.starts_with("data.") || is_text_attribute(word))
    return true;
  if (is_text_attribute(key))
    return false;
  if (ascii::iequals(word, "true") || ascii::iequals(word, "false"))
    return true;
  word.remove_prefix(word.starts_with('-') ? 1 : 0);
  auto whole = take_word(word, '.');
  return parse_number(whole) && (word.empty() || parse_number(word));
}

std::string without_outer_spaces(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return std::string{text.substr(0, text.find_last_not_of(' ') + 1)};
}

/// Returns what a user probably meant by one comparison without quotes.
std::string advice_on_quotes(std::string_view typed) {
  auto key = without_outer_spaces(take_word(typed, '='));
  if (typed.starts_with('='))
    return "; a comparison has only one =";
  key_value meant{key, without_outer_spaces(typed)};
  auto sql = meant.value.find('*') == std::string::npos ? meant.sql()
                                                        : meant.pattern_sql();
  auto lower = ascii::lower(meant.value);
  if (meant.value.empty() || lower.find_first_of("='\"()<>") != lower.npos
      || lower.find(" and") != lower.npos || lower.find(" or") != lower.npos
      || !cesql::parse(sql))
    return {};
  return "; a string needs quotes: " + sql;
}

class mistake_finder {
public:
  explicit mistake_finder(std::string_view sql) : sql_(sql) {}

  /// @param is_tried within TRY, where an attribute may well be missing
  void look_at(const cesql::node& x, bool is_tried = false) {
    if (x.what == cesql::node::kind::attribute
        && (x.text == "eventdoffset" || x.text == "eventdtime"
            || x.text == "eventdpartition"))
      add("names " + x.text
          + ", which is not stored with an event; choose a "
            "range with from, to and partition instead");
    if (x.op
        && (x.op->form == cesql::syntax::comparison
            || x.op->form == cesql::syntax::postfix))
      look_at_comparison(x, is_tried);
    for (const auto& operand : x.operands)
      look_at(operand, is_tried || x.applies("TRY"));
  }

  void add(std::string text) {
    if (found.size() < filter_warnings_max
        && std::ranges::count(found, text) == 0)
      found.push_back(std::move(text));
  }

  std::vector<std::string> found;

private:
  void look_at_comparison(const cesql::node& x, bool is_tried) {
    const auto& left = x.operands[0];
    const auto& right = x.operands[1];
    if (left.applies("NOT") && left.operands[0].reads_event()
        && right.what == cesql::node::kind::literal
        && right.is != cesql::type::boolean) {
      auto meant = x;
      meant.operands[0] = left.operands[0];
      add("applies NOT to " + cesql::print(meant.operands[0])
          + " alone; write NOT (" + cesql::print(meant) + ')');
    } else if (x.applies("=") || x.applies("!=") || x.applies("<>")) {
      if (!is_tried && lacks_quotes(left, right))
        add("compares " + left.spelling
            + " with an attribute or a number; a string needs quotes: "
            + left.spelling + ' ' + std::string{x.op->name} + " '"
            + as_typed(right) + '\'');
    } else if (x.op->name.ends_with("LIKE")) {
      if (right.text.find('*') != std::string::npos
          && right.text.find('%') == std::string::npos)
        add("has a star in " + right.spelling
            + ", which is not a wildcard; write % instead");
    } else if (x.op->form == cesql::syntax::comparison) {
      for (const auto& side : x.operands)
        look_at_bound(side);
    }
  }

  static bool lacks_quotes(const cesql::node& left, const cesql::node& right) {
    auto is_text = left.what == cesql::node::kind::attribute
                   && is_text_attribute(left.text);
    if (right.op)
      return is_text && (right.applies("-") || right.applies("/"));
    if (right.what != cesql::node::kind::attribute
        || is_text_attribute(right.text))
      return false;
    return is_text
           || (left.what == cesql::node::kind::data
               && !ascii::lower(left.spelling).ends_with(right.text));
  }

  void look_at_bound(const cesql::node& x) {
    if (x.what == cesql::node::kind::literal && x.is == cesql::type::string
        && !cesql::read_number(x.text) && !parse_time(x.text))
      add("cannot order by " + x.spelling
          + "; write a number, or a time with "
            "its zone, such as '2026-01-31T12:00:00Z'");
  }

  /// Returns an operand with the capitals that the user gave it.
  std::string as_typed(const cesql::node& x) const {
    auto text = cesql::print(x);
    std::erase(text, ' ');
    auto at = ascii::lower(sql_).rfind(text);
    return at == text.npos ? text : std::string{sql_.substr(at, text.size())};
  }

  std::string_view sql_;
};

} // namespace

std::optional<key_value> key_value::parse(std::string_view typed) {
  auto value = typed;
  auto key = take_word(value, '=');
  if (key.empty() || value.empty() || value.find('=') != value.npos
      || typed.find_first_of(" \t\n'\"\\()<>!") != typed.npos
      || is_sql_comparison(key, value))
    return {};
  return key_value{std::string{key}, std::string{value}};
}

std::string key_value::pattern_sql() const {
  std::string pattern;
  for (auto c : value) {
    if (c == '_' || c == '%')
      pattern += '\\';
    pattern += c == '*' ? '%' : c;
  }
  return key + " LIKE '" + pattern + '\'';
}

std::string sql_of_typed(std::string_view typed) {
  // The clients write this when they get both a subject and a filter.
  constexpr std::string_view joint = " AND (";
  if (auto at = typed.rfind(joint); at != typed.npos && typed.ends_with(')')) {
    auto head = typed.substr(0, at + joint.size());
    auto last = typed.substr(head.size(), typed.size() - head.size() - 1);
    if (key_value::parse(last))
      return std::string{head} + sql_of_typed(last) + ')';
  }
  auto pair
    = typed.size() <= filter_bytes_max ? key_value::parse(typed) : std::nullopt;
  if (!pair || pair->value.find('*') != std::string::npos
      || !cesql::parse(pair->sql()))
    return std::string{typed};
  // Nobody means a subtraction by subject=order-7, and OR would cost the index.
  const auto& value = pair->value;
  auto is_text = is_text_attribute(pair->key);
  auto is_name = value.starts_with("data.")
                 || (value.find_first_of("+-/%") == value.npos
                     && (value[0] < '0' || value[0] > '9'));
  if ((is_text && !is_name) || !cesql::parse(typed))
    return pair->sql();
  return "TRY(" + std::string{typed} + ") OR "
         + (is_text ? "TRY(" + pair->sql() + ')' : pair->sql());
}

result<event_filter> parse_typed_filter(std::string_view typed) {
  auto filter = event_filter::parse(sql_of_typed(typed));
  if (filter || typed.size() > filter_bytes_max)
    return filter;
  auto why = filter.error();
  why.detail += advice_on_quotes(typed);
  return why;
}

std::vector<std::string> filter_warnings(std::string_view sql) {
  if (sql.size() > filter_bytes_max)
    return {};
  auto is_mixed = false;
  auto root = cesql::parse(sql, &is_mixed);
  if (!root)
    return {};
  mistake_finder finder{sql};
  if (is_mixed)
    finder.add("mixes AND, OR or XOR without brackets. Knative may group them "
               "differently; eventd goes from left to right: "
               + cesql::print(*root));
  finder.look_at(*root);
  return std::move(finder.found);
}

} // namespace eventd::actors
