// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/filter/filter.hpp"
#include "actors/base/object/document.hpp"
#include "actors/base/object/schema.hpp"

/// Translates the filter dialects of Knative's objects. Pure; never blocks.
namespace eventd::actors {

/// Reads the members `filter` and `filters` of a spec. Both are checked, and
/// `filters` wins unless it is empty. Without either, all events match.
/// @errors `ec::invalid_resource` with a path such as "spec.filters[0].exact"
result<event_filter> filter_of_spec(const json::object& spec);

/// Returns the CloudEvents SQL for "this attribute has exactly this value".
/// @pre the value is not empty
std::string exact_condition(std::string_view name, std::string_view value);

namespace schemas {

extern const schema attribute_filter; ///< The schema of `spec.filter`.
extern const schema filter_list;      ///< The schema of `spec.filters`.

} // namespace schemas

} // namespace eventd::actors
