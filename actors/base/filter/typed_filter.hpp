// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/base/filter/filter.hpp"

/// Filters as people type them: CloudEvents SQL, or KEY=VALUE. Pure.
namespace eventd::actors {

/// Parses `sql_of_typed`.
/// @errors those of `event_filter::parse`, with advice if quotes are missing.
///   It also refuses to compare with a number such as 0042.
result<event_filter> parse_typed_filter(std::string_view typed);

/// Returns an attribute of the filter that only reads add to an event, or "".
std::string unstored_name_in(const event_filter& filter);

/// The same as `filter_warnings`, for a filter that may have KEY=VALUE.
std::vector<std::string> typed_filter_warnings(std::string_view typed);

/// Returns the likely mistakes in a valid filter, each with the right spelling.
/// They are sentences without their subject, such as "mixes AND and OR".
std::vector<std::string> filter_warnings(std::string_view sql);

} // namespace eventd::actors
