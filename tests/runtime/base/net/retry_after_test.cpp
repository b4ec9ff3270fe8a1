// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/retry_after.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime;

TEST_CASE("Retry-After is seconds or a date and never negative",
          "[gateway][times]") {
  constexpr int64_t now = 784'111'777'000;
  CHECK(parse_retry_after("120", now) == 120'000);
  CHECK(parse_retry_after(" 0 ", now) == 0);
  for (const char* in_ten_seconds :
       {"Sun, 06 Nov 1994 08:49:47 GMT", "Sunday, 06-Nov-94 08:49:47 GMT",
        "Sun Nov  6 08:49:47 1994"})
    CHECK(parse_retry_after(in_ten_seconds, now) == 10'000);
  CHECK(parse_retry_after("Sun, 06 Nov 1994 08:40:00 GMT", now) == 0);
  // Saturates instead of overflowing.
  CHECK(parse_retry_after("99999999999999999999", now)
        == 365LL * 24 * 3'600'000);
  for (const char* bad :
       {"", "soon", "-1", "1.5", "1s", "Sun, 31 Feb 1994 08:49:37 GMT"})
    CHECK_FALSE(parse_retry_after(bad, now).has_value());
}
