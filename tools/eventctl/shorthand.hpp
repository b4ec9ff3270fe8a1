// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include <boost/json/object.hpp>

#include "storage/model/error.hpp"

/// Reads the short forms that `eventctl create` takes in place of the fields of
/// a manifest. Every failure is `ec::invalid_config`. Pure; any thread.
namespace eventd::eventctl {

/// Returns the milliseconds of "500ms", "1h30m" or "7d".
result<uint64_t> parse_short_duration(const std::string& text);

/// Returns such a duration in ISO 8601: "1h30m" is "PT1H30M". A text that
/// begins with "P" stays as it is.
result<std::string> iso_duration(const std::string& text);

/// Returns the reference that KIND:NAME or KIND:NAME:NAMESPACE stands for.
result<boost::json::object> parse_reference(const std::string& text);

/// Returns the Destination for a URL, or for a reference as above.
result<boost::json::object> parse_sink(const std::string& text);

/// Takes KEY=VALUE apart at the first "=".
result<std::pair<std::string, std::string>> parse_pair(const std::string& text);

} // namespace eventd::eventctl
