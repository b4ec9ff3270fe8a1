// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <utility>

#include <boost/json/value.hpp>

#include "storage/model/error.hpp"
#include <optional>

/// Reads the short forms that `eventctl create` takes in place of the fields of
/// a manifest. Every failure is `ec::invalid_config`. Pure; any thread.
namespace eventd::eventctl {

/// Returns a typed duration in ISO 8601: "1h30m" is "PT1H30M". A text that
/// begins with "P" stays as it is.
result<std::string> iso_duration(const std::string& text);

/// Takes KEY=VALUE apart at the first "=".
result<std::pair<std::string, std::string>> parse_pair(const std::string& text);

/// Returns KEY for "KEY-", with which kubectl removes an entry.
std::optional<std::string> removed_key(const std::string& text);

/// Returns a string literal of CloudEvents SQL.
/// @pre the text has no backslash
std::string sql_string(std::string_view text);

/// Moves the values of --filter, which `spec.filter` has as a list, to their
/// place. Only a Trigger has a field for attributes; all else becomes SQL.
/// It refuses wildcards, which would match nothing.
result<void> place_filters(boost::json::object& manifest, bool is_trigger);

} // namespace eventd::eventctl
