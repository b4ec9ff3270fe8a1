// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/ping/zone_clock.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "storage/model/calendar.hpp"

namespace eventd::actors {

TEST_CASE("a zone knows its offset, and until when it holds",
          "[source][ping][zone]") {
  struct row {
    const char* zone;
    const char* at;
    int64_t offset_s;
    const char* end; ///< Null if it does not matter.
  };
  for (const auto& [zone, at, offset_s, end] : std::vector<row>{
         {"UTC", "2026-07-01T00:00:00Z", 0, nullptr},
         {"Europe/Berlin", "2026-01-01T00:00:00Z", 3'600,
          "2026-03-29T01:00:00Z"},
         {"Europe/Berlin", "2026-03-29T01:00:00Z", 7'200,
          "2026-10-25T01:00:00Z"},
         // The zone files list no change after 2037.
         {"Europe/Berlin", "2038-01-01T00:00:00Z", 3'600,
          "2038-03-28T01:00:00Z"},
         {"Europe/Berlin", "2038-07-01T00:00:00Z", 7'200,
          "2038-10-31T01:00:00Z"},
         {"Europe/Dublin", "2050-01-01T00:00:00Z", 0, "2050-03-27T01:00:00Z"},
         {"Australia/Sydney", "2050-01-01T00:00:00Z", 39'600,
          "2050-04-02T16:00:00Z"},
         {"America/Nuuk", "2050-01-01T00:00:00Z", -7'200,
          "2050-03-27T01:00:00Z"},
         {"America/Nuuk", "2050-03-27T01:00:00Z", -3'600,
          "2050-10-30T01:00:00Z"},
         {"Asia/Kathmandu", "2026-01-01T00:00:00Z", 20'700, nullptr},
         {"America/St_Johns", "2026-01-01T00:00:00Z", -12'600,
          "2026-03-08T05:30:00Z"},
       }) {
    INFO(zone << ' ' << at);
    auto found = zone_clock::find(zone);
    REQUIRE(found.has_value());
    auto period = found->at(*parse_rfc3339(at) / 1'000);
    CHECK(period.offset_s == offset_s);
    if (end != nullptr)
      CHECK(format_time(period.end_s * 1'000) == end);
  }
}

TEST_CASE("what is no zone is refused with a name that helps",
          "[source][ping][zone]") {
  struct row {
    const char* zone;
    const char* words;
  };
  for (const auto& [zone, words] : std::vector<row>{
         {"", "such as Europe/Berlin"},
         {"berlin", "did you mean Europe/Berlin?"},
         {"New York", "did you mean America/New_York?"},
         {"Atlantis", "such as Europe/Berlin"},
         {"europe/berlin", "did you mean Europe/Berlin?"},
         {"utc", "did you mean"},
         {"+02:00", "such as Europe/Berlin"},
         {"../../../etc/passwd", "such as Europe/Berlin"},
         {"right/UTC", "such as Europe/Berlin"},
       }) {
    INFO(zone);
    auto answer = zone_clock::find(zone);
    REQUIRE(answer.has_error());
    INFO(answer.error().detail);
    CHECK(answer.error().detail.find(words) != std::string::npos);
  }
}

} // namespace eventd::actors
