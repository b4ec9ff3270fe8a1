// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <utility>

#include <boost/json/value.hpp>

#include "storage/model/error.hpp"

/// Reads the short forms that `eventctl create` takes in place of the fields of
/// a manifest. Every failure is `ec::invalid_config`. Pure; any thread.
namespace eventd::eventctl {

/// Returns a typed duration in ISO 8601: "1h30m" is "PT1H30M". A text that
/// begins with "P" stays as it is.
result<std::string> iso_duration(const std::string& text);

/// Takes KEY=VALUE apart at the first "=".
result<std::pair<std::string, std::string>> parse_pair(const std::string& text);

/// Only a Trigger has `spec.filter`, so a Subscription gets it as SQL.
result<void> move_filter_to_sql(boost::json::object& manifest);

/// Refuses wildcards in `spec.filter`, where they would match nothing.
result<void> check_filter(const boost::json::value& manifest);

} // namespace eventd::eventctl
