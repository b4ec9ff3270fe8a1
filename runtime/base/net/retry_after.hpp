// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

/// Times as HTTP writes them. All pure; Unit: ms since 1970 UTC.
namespace eventd::runtime {

/// What a `Retry-After` asks to wait: whole seconds, or until an HTTP date in
/// one of the three forms of RFC 9110 5.6.7. A date that has passed is 0; what
/// cannot be understood is none. Saturates at one year.
std::optional<int64_t> parse_retry_after(std::string_view value,
                                         int64_t now_ms);

} // namespace eventd::runtime
