// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/kind/shapes.hpp"
#include "actors/object/document.hpp"

namespace eventd::actors {

/// Returns a LabelSelector of Kubernetes in the form of a query. For example,
/// {"matchLabels": {"a": "b"}, "matchExpressions": [{"key": "c", "operator":
/// "Exists"}]} becomes "a=b,c". The result is empty if the selector is absent
/// or selects everything. Refuses a wrong label, operator or value with its
/// path.
std::string read_label_selector(strict_reader fields);

namespace shapes {

inline constexpr auto label_operators
  = std::to_array<std::string_view>({"In", "NotIn", "Exists", "DoesNotExist"});
inline constexpr schema label_operator{
  value_type::text, {}, nullptr, {}, label_operators};
inline constexpr auto label_rule_fields = std::to_array<field>({
  {"key", &schemas::text, "Name of the label.", 0, true},
  {"operator", &label_operator, "How the label is compared.", 0, true},
  {"values", &schemas::texts,
   "The values with which In and NotIn compare the label."},
});
inline constexpr schema label_rule{value_type::object, label_rule_fields};
inline constexpr schema label_rules{value_type::list, {}, &label_rule};
inline constexpr auto label_selector_fields = std::to_array<field>({
  {"matchLabels", &schemas::text_map, "Labels that must have these values."},
  {"matchExpressions", &label_rules, "Further rules. All of them must hold."},
});
inline constexpr schema label_selector{value_type::object,
                                       label_selector_fields};

} // namespace shapes

} // namespace eventd::actors
