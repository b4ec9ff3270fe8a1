// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/typed_filter.hpp"

#include <algorithm>

#include "actors/base/filter/evaluation.hpp"
#include "actors/base/filter/shorthand.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr size_t filter_warnings_max = 4;

std::string without_outer_spaces(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return std::string{text.substr(0, text.find_last_not_of(' ') + 1)};
}

/// Returns what a user probably meant by one comparison without quotes.
std::string advice_on_quotes(std::string_view typed) {
  auto key = without_outer_spaces(take_word(typed, '='));
  if (typed.starts_with('='))
    return "; a comparison has only one =";
  auto value = without_outer_spaces(typed);
  auto lower = ascii::lower(value);
  auto sql = key + (value.contains('*') ? " LIKE '" : " = '") + value + '\'';
  std::ranges::replace(sql, '*', '%');
  if (value.empty() || lower.find_first_of("='\"()<>") != lower.npos
      || lower.contains(" and") || lower.contains(" or") || !cesql::parse(sql))
    return {};
  return "; a string needs quotes: " + sql;
}

/// Returns the first node in the expression for which the test holds, or null.
const cesql::node* find_node(const cesql::node& x,
                             bool (*test)(const cesql::node&)) {
  if (test(x))
    return &x;
  for (const auto& operand : x.operands)
    if (const auto* found = find_node(operand, test))
      return found;
  return nullptr;
}

bool has_leading_zero(const cesql::node& x) {
  auto digits
    = std::string_view{x.spelling}.substr(x.spelling.starts_with('-') ? 1 : 0);
  return x.what == cesql::node::kind::literal && digits.size() > 1
         && digits[0] == '0' && digits[1] != '.';
}

/// SQL would read 0042 as 42, and so take the customers 042 and 42 too.
bool equates_with_code(const cesql::node& x) {
  auto is_equation = x.applies("=") || x.applies("!=") || x.applies("<>")
                     || x.applies("IN") || x.applies("NOT IN");
  return is_equation
         && std::ranges::any_of(x.operands, &cesql::node::reads_event)
         && find_node(x, has_leading_zero);
}

bool is_unstored_name(const cesql::node& x) {
  return x.what == cesql::node::kind::attribute
         && cesql::is_added_by_reads(x.text);
}

class mistake_finder {
public:
  explicit mistake_finder(std::string_view sql) : sql_(sql) {}

  /// @param is_tried within TRY, where an attribute may well be missing
  void look_at(const cesql::node& x, bool is_tried = false) {
    if (is_unstored_name(x))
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
      if (right.what == cesql::node::kind::attribute && right.text == "null")
        add("compares " + cesql::print(left)
            + " with NULL; write EXISTS or NOT EXISTS before it");
      else if (!is_tried && lacks_quotes(left, right))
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
      return (right.applies("-") || right.applies("/"))
             && (is_text
                 || (left.what == cesql::node::kind::data
                     && right.operands[0].what == cesql::node::kind::literal));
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

result<event_filter> parse_typed_filter(std::string_view typed) {
  auto sql = EVENTD_TRY(sql_of_typed(typed));
  auto filter = event_filter::parse(sql);
  if (!filter) {
    auto why = filter.error();
    why.detail
      += typed.size() > filter_bytes_max ? "" : advice_on_quotes(typed);
    return why;
  }
  if (!sql.contains('0')) // That saves most filters a second parse.
    return filter;
  auto root = EVENTD_TRY(cesql::parse(sql));
  const auto* unclear = find_node(root, equates_with_code);
  if (!unclear)
    return filter;
  return failure{ec::invalid_request,
                 "filter: " + find_node(*unclear, has_leading_zero)->spelling
                   + " begins with 0, so it is not a number; put the value in "
                     "quotes to compare it as a string",
                 "filter"};
}

std::string unstored_name_in(const event_filter& filter) {
  if (!filter.text().contains("eventd"))
    return {};
  auto root = cesql::parse(filter.text()).value();
  const auto* found = find_node(root, is_unstored_name);
  return found ? found->text : "";
}

std::vector<std::string> typed_filter_warnings(std::string_view typed) {
  auto sql = sql_of_typed(typed);
  auto found = sql ? filter_warnings(*sql) : std::vector<std::string>{};
  if (auto pair = key_value::parse(typed);
      pair && pair->value.starts_with("data.") && pair->key != "type")
    found.push_back("compares " + pair->key + " with the string '" + pair->value
                    + "'; to compare it with that field, put spaces around =");
  return found;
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
