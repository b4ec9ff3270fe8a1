// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/calendar.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;

TEST_CASE("an RFC 3339 time is read with its zone and fraction",
          "[model][calendar]") {
  CHECK(parse_rfc3339("1970-01-01T00:00:00Z") == 0);
  CHECK(parse_rfc3339("2026-01-02T03:04:05.678Z") == 1'767'323'045'678);
  CHECK(parse_rfc3339("2026-01-02t03:04:05.6789999z") == 1'767'323'045'678);
  CHECK(parse_rfc3339("2026-01-02T04:04:05+01:00") == 1'767'323'045'000);
  CHECK(parse_rfc3339("2026-01-01T21:34:05-05:30") == 1'767'323'045'000);
  CHECK(parse_rfc3339("2024-02-29T00:00:00Z") == 1'709'164'800'000);
  CHECK(parse_rfc3339("2016-12-31T23:59:60Z") == 1'483'228'800'000);
  CHECK(parse_rfc3339("1969-12-31T23:59:59Z") == -1'000);
}

TEST_CASE("a malformed RFC 3339 time is refused", "[model][calendar]") {
  for (const char* bad :
       {"", "1970", "2026-01-02", "2026-01-02T03:04:05", "2026-01-02 03:04:05Z",
        "2026-13-02T03:04:05Z", "2026-02-30T03:04:05Z", "2026-01-02T24:00:00Z",
        "2026-01-02T03:60:00Z", "2026-01-02T03:04:61Z", "2026-01-02T03:04:05.Z",
        "2026-01-02T03:04:05,5Z", "2026-01-02T03:04:05+24:00",
        "2026-01-02T03:04:05+0100", "2026-01-02T03:04:05Zx",
        "2026\r01-02T03:04:05Z"}) {
    INFO(bad);
    CHECK_FALSE(parse_rfc3339(bad).has_value());
  }
}

TEST_CASE("a written time is read back", "[model][calendar]") {
  CHECK(to_rfc3339(1'767'323'045'678) == "2026-01-02T03:04:05.678Z");
  CHECK(to_rfc3339(7) == "1970-01-01T00:00:00.007Z");
  CHECK(to_rfc3339(-62'167'219'200'001) == "-001-12-31T23:59:59.999Z");
  CHECK(to_rfc3339(253'402'300'800'000) == "10000-01-01T00:00:00.000Z");
  CHECK(format_time(0) == "1970-01-01T00:00:00Z");
  CHECK(format_time(951'782'400'999) == "2000-02-29T00:00:00Z");
  CHECK(parse_rfc3339(to_rfc3339(1'767'323'045'678)) == 1'767'323'045'678);
  CHECK(to_http_date(784'111'777'000) == "Sun, 06 Nov 1994 08:49:37 GMT");
  CHECK(to_http_date(1'767'323'045'678) == "Fri, 02 Jan 2026 03:04:05 GMT");
}

TEST_CASE("a time is understood as people copy it", "[model][calendar]") {
  constexpr int64_t second = 1'767'323'045'000; // 2026-01-02T03:04:05Z
  constexpr int64_t hour = 3'600'000;
  for (const char* text : {
         "2026-01-02T03:04:05Z",
         "2026-01-02t03:04:05z",
         "2026-01-02T04:04:05+0100",                 // date +%FT%T%z
         "2026-01-02 04:04:05+01:00",                // date --rfc-3339=seconds
         "2026-01-02 03:04:05.000000+00:00",         // Python, str
         "2026-01-02T03:04:05,000000000+00:00",      // date -Ins
         "2026-01-02 03:04:05 +0000 UTC",            // Go
         "2026-01-02 03:04:05 UTC",                  // Ruby, journalctl
         "2026-01-02 03:04:05+00",                   // PostgreSQL
         "Fri Jan  2 03:04:05 UTC 2026",             // date
         "Fri Jan  2 03:04:05 AM UTC 2026",          // date, in English
         "Fri  2 Jan 2026 03:04:05 AM UTC",          // the same, older
         "Fri, 02 Jan 2026 04:04:05 +0100",          // date -R
         "Fri, 02 Jan 2026 03:04:05 GMT",            // toUTCString, HTTP
         "Friday, 02-Jan-26 03:04:05 GMT",           // RFC 850
         "Fri Jan 02 2026 04:04:05 GMT+0100 (CET)",  // JavaScript, toString
         "2026-01-02T04:04:05+01:00[Europe/Berlin]", // Java
         "@1767323045",                              // date +@%s
       }) {
    INFO(text);
    auto ms = parse_time(text);
    REQUIRE(ms.has_value());
    CHECK(*ms == second);
  }
  CHECK(*parse_time("2026-01-02T03+00:00") == second - 245'000); // date -Ihours
  CHECK(*parse_time("2026-01-02T03:04Z") == second - 5'000);
  CHECK(*parse_time("Fri Jan  2 12:04:05 AM UTC 2026") == second - 3 * hour);
  CHECK(*parse_time("Fri Jan  2 03:04:05 PM UTC 2026") == second + 12 * hour);
}

TEST_CASE("an ambiguous time is refused, with advice on what to write",
          "[model][calendar]") {
  struct row {
    const char* text;
    const char* wanted;
  };
  for (auto [text, wanted] : std::initializer_list<row>{
         {"2026-01-02", "write 2026-01-02T00:00:00Z for UTC"}, // date -I
         {"2026-01-02T03:04:05.678", "write 2026-01-02T03:04:05.678Z for UTC"},
         {"2026-01-02 3:04", "write 2026-01-02T03:04:00Z for UTC"},
         {"Fri Jan  2 03:04:05 2026", "write 2026-01-02T03:04:05Z for UTC"},
         {"01/02/2024", "such as 2026-01-31T12:00:00Z"},
         {"1/2/2024, 3:04:05 PM", "such as 2026-01-31T12:00:00Z"},
         {"Fri Jan  2 03:04:05 CET 2026", "such as 2026-01-31T12:00:00Z"},
         {"2026-02-30T00:00:00Z", "such as 2026-01-31T12:00:00Z"},
         {"2026-01-02 25:00Z", "such as 2026-01-31T12:00:00Z"},
         {"2026-01-02T03:04:05Z 2026", "such as 2026-01-31T12:00:00Z"},
         {"Fri Jan 2 13:04:05 PM UTC 2026", "such as 2026-01-31T12:00:00Z"},
         {"26-Mar-03 10:00 UTC", "such as 2026-01-31T12:00:00Z"},
         {"09:30", "time of day without a date"},
         {"2026-01-02 09:30 Europe/Berlin",
          "+01:00, in place of Europe/Berlin"},
         {"1h", "such as 2026-01-31T12:00:00Z"},
         {"yesterday", "such as 2026-01-31T12:00:00Z"},
         {"", "such as 2026-01-31T12:00:00Z"},
         {"@1.5", "whole seconds since 1970"},
       }) {
    INFO(text);
    auto ms = parse_time(text);
    REQUIRE_FALSE(ms.has_value());
    CHECK(ms.error() == ec::invalid_request);
    INFO(ms.error().detail);
    CHECK(ms.error().detail.starts_with("'" + std::string{text} + "'"));
    CHECK(ms.error().detail.find(wanted) != std::string::npos);
  }
}
