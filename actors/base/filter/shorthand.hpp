// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"

/// KEY=VALUE, the short form of a comparison in a filter. Pure.
namespace eventd::actors {

/// Whether every event has a string there, if it has the attribute.
bool is_text_attribute(std::string_view name);

/// Selects the events whose KEY is that text, or that number of JSON.
struct key_value {
  /// Returns nothing if the text is SQL.
  static std::optional<key_value> parse(std::string_view typed);

  /// Returns the SQL, which can be an operand of AND.
  /// @errors `ec::invalid_request`: no attribute can have that name, or the
  ///   value has a star, which the user probably means as a wildcard
  result<std::string> sql() const;

  std::string key;
  std::string value;
};

/// Returns the SQL for a filter that a user has typed. Each KEY=VALUE that is a
/// whole condition in it is replaced. All tools and routes call this.
/// @errors those of `key_value::sql`
result<std::string> sql_of_typed(std::string_view typed);

} // namespace eventd::actors
