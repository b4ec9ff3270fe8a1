// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/retry_after.hpp"

#include <algorithm>
#include <string>

#include "runtime/base/cloudevents/text.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime {

namespace {

constexpr int64_t year_ms = 365LL * 24 * 3'600'000;

} // namespace

std::optional<int64_t> parse_retry_after(std::string_view value,
                                         int64_t now_ms) {
  value = cloudevents::trimmed(value);
  if (value.empty())
    return std::nullopt;
  if (std::all_of(value.begin(), value.end(), cloudevents::is_digit)) {
    int64_t seconds = 0;
    for (auto c : value)
      seconds = std::min<int64_t>(seconds * 10 + (c - '0'), year_ms / 1'000);
    return seconds * 1'000;
  }
  // The oldest form of an HTTP date does not say that it is in GMT.
  auto at = parse_time(std::string{value} + " GMT");
  if (!at)
    return std::nullopt;
  return std::clamp<int64_t>(*at - now_ms, 0, year_ms);
}

} // namespace eventd::runtime
