// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"

/// Reads and writes times as text. All numbers are milliseconds since 1970 UTC.
/// Pure; any thread.
namespace eventd {

/// Reads a time as programs write it: "2026-01-02T03:04:05.678Z", or with an
/// offset such as "+01:00" in place of the Z (RFC 3339 section 5.6). Digits
/// finer than a millisecond are cut off. A time before 1970 is negative.
std::optional<int64_t> parse_rfc3339(std::string_view text);

/// Reads a time as people copy and type it. That may be RFC 3339 with a space
/// for the T, with less precision, or with an offset such as "+0100". It may
/// also be the output of `date`, `date -R`, `date -I`, Python or JavaScript, an
/// HTTP date, or "@" and the seconds since 1970.
/// @errors `ec::invalid_request` if the text is not a time, or is ambiguous,
///   such as a day without a time zone. The detail quotes the text and says
///   what to write.
result<int64_t> parse_time(std::string_view text);

/// 1767323045678 becomes "2026-01-02T03:04:05.678Z".
std::string to_rfc3339(int64_t ms);

/// The same in whole seconds, as Kubernetes writes times:
/// "2026-01-02T03:04:05Z".
std::string format_time(int64_t ms);

/// Returns "Fri, 02 Jan 2026 03:04:05 GMT", as in the header `Date`.
std::string to_http_date(int64_t ms);

} // namespace eventd
