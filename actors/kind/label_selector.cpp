// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/label_selector.hpp"

#include <utility>

#include <algorithm>

#include "actors/base/text/parsing.hpp"

namespace eventd::actors {

namespace {

/// Whether the text has only characters that a label allows. Others could
/// change the meaning of the query.
bool is_label_text(std::string_view x, bool is_key) {
  return x.size() <= 253 + 1 + 63
         && (x.empty() ? !is_key : is_alnum_or(x, is_key ? "-_./" : "-_."));
}

void check_label(strict_reader& fields, std::string_view field,
                 std::string_view text, bool is_key) {
  if (!is_label_text(text, is_key))
    fields.refuse(field, "'" + std::string{text} + "' is not the "
                           + (is_key ? "name" : "value") + " of a label");
}

/// Returns the values as "(a,b)".
std::string read_values(strict_reader& rule) {
  std::string made;
  const auto* values = rule.any("values");
  if (values && values->is_array())
    for (const auto& x : values->get_array()) {
      auto text = x.is_string() ? std::string_view{x.get_string()} : " ";
      check_label(rule, "values", text, false);
      made.append(made.empty() ? "(" : ",").append(text);
    }
  return made.empty() ? made : made + ')';
}

std::string read_rule(strict_reader rule) {
  auto key = rule.string("key").value_or("");
  check_label(rule, "key", key, true);
  auto verb = rule.string("operator").value_or("");
  auto values = read_values(rule);
  auto compares = verb == "In" || verb == "NotIn";
  if (!compares && verb != "Exists" && verb != "DoesNotExist")
    rule.refuse("operator",
                "'" + verb + "' must be In, NotIn, Exists or DoesNotExist");
  else if (compares == values.empty())
    rule.refuse("values", compares ? "are required with " + verb
                                   : "must be empty with " + verb);
  if (!compares)
    return verb == "Exists" ? key : '!' + key;
  return key + (verb == "In" ? " in " : " notin ") + values;
}

} // namespace

std::string read_label_selector(strict_reader fields) {
  std::string made;
  auto add = [&](const std::string& term) {
    made.append(made.empty() ? "" : ",").append(term);
  };
  for (const auto& x : fields.strings("matchLabels")) {
    std::string_view value{x.value().as_string()};
    check_label(fields, "matchLabels", x.key(), true);
    check_label(fields, "matchLabels", value, false);
    add(std::string{x.key()} + '=' + std::string{value});
  }
  for_each_object(fields, "matchExpressions",
                  [&](strict_reader x) { add(read_rule(std::move(x))); });
  return made;
}

bool selects(const json::object& selector, const json::object& labels) {
  std::optional<failure> problem;
  if (read_label_selector({selector, "", problem}).empty() || problem)
    return !problem && std::ranges::all_of(selector, [](const auto& x) {
      return x.key() == "matchLabels" || x.key() == "matchExpressions";
    });
  for (const auto& x : object_at(selector, "matchLabels"))
    if (const auto* is = labels.if_contains(x.key()); !is || *is != x.value())
      return false;
  return std::ranges::all_of(
    objects_at(selector, "matchExpressions"), [&](const json::object* rule) {
      const auto* is = labels.if_contains(string_at(*rule, "key"));
      const auto& values = array_at(*rule, "values");
      auto is_met
        = is && (values.empty() || std::ranges::count(values, *is) > 0);
      auto verb = string_at(*rule, "operator");
      return is_met == (verb == "In" || verb == "Exists");
    });
}

} // namespace eventd::actors
