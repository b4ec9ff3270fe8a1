// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/label_selector.hpp"

#include <algorithm>

namespace eventd::actors {

namespace {

/// Whether a text has only what keys and values of labels can have, so that it
/// cannot be read as more than one word.
bool is_label_text(std::string_view x, bool is_key) {
  return x.size() <= 253 + 1 + 63 && !(is_key && x.empty())
         && std::ranges::all_of(x, [&](char c) {
              return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
                     || (c >= '0' && c <= '9') || c == '-' || c == '_'
                     || c == '.' || (is_key && c == '/');
            });
}

void check_label(strict_reader& fields, std::string_view field,
                 std::string_view text, bool is_key) {
  if (!is_label_text(text, is_key))
    fields.refuse(field, "'" + std::string{text} + "' is not the "
                           + (is_key ? "name" : "value") + " of a label");
}

/// "(a,b)"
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
  if (const auto* rules = fields.any("matchExpressions");
      rules && rules->is_array())
    for (size_t i = 0; i < rules->get_array().size(); ++i)
      add(read_rule(strict_reader::open(rules->get_array()[i],
                                        fields.path_of("matchExpressions") + '['
                                          + std::to_string(i) + ']',
                                        fields.problem())));
  return made;
}

} // namespace eventd::actors
