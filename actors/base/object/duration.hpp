// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <string>

#include "storage/model/error.hpp"

namespace eventd::actors {

/// Reads an ISO 8601 duration: `PnW` or `PnDTnHnMnS`, a fraction in the last
/// number only. "P7D" is 604 800 000, "PT0.5S" is 500, "PT0S" is 0; what is
/// finer than a millisecond is cut off. Unit: ms, never negative.
/// Threads: any. Blocking: never.
/// @errors `ec::invalid_resource`: not a duration, negative, years or months
///   (they have no fixed length), or longer than 36 500 days.
result<int64_t> parse_duration(std::string_view text);

/// Reads a duration as people type it: "500ms", "1h30m", "1.5h", "10min", "1w",
/// "3 days", "0", or ISO 8601. Unit: ms.
/// @errors `ec::invalid_request`
result<int64_t> parse_typed_duration(std::string_view text);

/// Returns a text such as "P7D" or "PT1M30S".
std::string to_iso_duration(int64_t ms);

/// Reads a duration of Go, such as "1h30m" or "1.5s". Unit: ns.
std::optional<int64_t> parse_go_duration(std::string_view text);

} // namespace eventd::actors
