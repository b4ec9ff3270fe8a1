// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/base/object/document.hpp"
#include "actors/kind/shapes.hpp"

namespace eventd::actors {

/// Returns a LabelSelector of Kubernetes in the form of a query. For example,
/// {"matchLabels": {"a": "b"}, "matchExpressions": [{"key": "c", "operator":
/// "Exists"}]} becomes "a=b,c". The result is empty if the selector is absent
/// or selects everything. Refuses a wrong label, operator or value with its
/// path.
std::string read_label_selector(strict_reader fields);

/// Whether a LabelSelector selects an object with these labels. An empty one
/// selects all, and a malformed one none.
bool selects(const json::object& selector, const json::object& labels);

namespace shapes {

inline constexpr word_schema label_operator({"In", "NotIn", "Exists",
                                             "DoesNotExist"});
inline constexpr object_schema label_rule({
  {"key", &schemas::text, "Name of the label.", 1, true},
  {"operator", &label_operator, "How the label is compared.", 2, true},
  {"values", &schemas::texts,
   "The values with which In and NotIn compare the label.", 3},
});
inline constexpr schema label_rules{value_type::list, {}, &label_rule};
inline constexpr object_schema label_selector({
  {"matchLabels", &schemas::text_map, "Labels that must have these values.", 1},
  {"matchExpressions", &label_rules, "Further rules. All of them must hold.",
   2},
});

} // namespace shapes

} // namespace eventd::actors
