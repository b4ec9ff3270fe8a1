// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/filter/filter.hpp"

/// Filters as people type them: CloudEvents SQL, or KEY=VALUE. Pure.
namespace eventd::actors {

/// The short form of a comparison with a text.
struct key_value {
  /// Returns nothing if the text is SQL.
  static std::optional<key_value> parse(std::string_view typed);

  std::string sql() const { return key + " = '" + value + '\''; }

  /// Returns the SQL in which each star of the value is a wildcard.
  std::string pattern_sql() const;

  std::string key;
  std::string value;
};

/// Returns the SQL for a filter in a request or an annotation. These have
/// always compared two attributes by KEY=NAME, and still do.
std::string sql_of_typed(std::string_view typed);

/// Parses `sql_of_typed`.
/// @errors those of `event_filter::parse`, with advice if quotes are missing
result<event_filter> parse_typed_filter(std::string_view typed);

/// Returns the likely mistakes in a valid filter, each with the right spelling.
/// They are sentences without their subject, such as "mixes AND and OR".
std::vector<std::string> filter_warnings(std::string_view sql);

} // namespace eventd::actors
