// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/duration.hpp"

#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("an ISO 8601 duration is read in milliseconds",
          "[resource][duration]") {
  struct row {
    const char* text;
    int64_t ms;
  };
  for (auto& [text, ms] : std::vector<row>{
         {"PT0S", 0},
         {"PT0.5S", 500},
         {"PT0,25S", 250},
         {"PT0.0019S", 1},
         {"PT2M", 120'000},
         {"PT1H30M", 5'400'000},
         {"PT1H1S", 3'601'000},
         {"P1D", 86'400'000},
         {"P7D", 604'800'000},
         {"P1DT12H", 129'600'000},
         {"P0.5D", 43'200'000},
         {"P2W", 1'209'600'000},
         {"PT90S", 90'000},
         {"P36500D", 3'153'600'000'000},
       }) {
    INFO(text);
    auto read = parse_duration(text);
    REQUIRE(read.has_value());
    CHECK(*read == ms);
  }
}

TEST_CASE("what is not a duration is refused in words that help",
          "[resource][duration]") {
  struct row {
    const char* text;
    const char* words;
  };
  for (auto& [text, words] : std::vector<row>{
         {"", "must begin with P"},
         {"P", "must begin with P"},
         {"a week", "must begin with P"},
         {"7d", "must begin with P; write P7D"},
         {"10s", "write PT10S"},
         {"5m", "write PT5M"},
         {"1h30m", "write PT1H30M"},
         {"pt1s", "write PT1S"},
         {"PT", "T must be followed by"},
         {"P1DT", "T must be followed by"},
         {"-PT1S", "negative"},
         {"PT-1S", "negative"},
         {"P1Y", "use days"},
         {"P1M", "use days"},
         {"P1M2D", "use days"},
         {"PT1", "its letter"},
         {"PTS", "its letter"},
         {"PT.5S", "its letter"},
         {"PT1.S", "its letter"},
         {"PT1M1H", "is not allowed here"},
         {"PT1S1S", "is not allowed here"},
         {"PT1D", "is not allowed here"},
         {"P1H", "is not allowed here"},
         {"P1W1D", "weeks cannot be combined"},
         {"P1WT1H", "weeks cannot be combined"},
         {"PT0.5H1M", "only the last"},
         {"P0.5DT1H", "only the last"},
         {"P36501D", "36500 days"},
         {"PT99999999999999999999S", "36500 days"},
         {"P36500DT1S", "36500 days"},
         {"PT1S ", "its letter"},
       }) {
    INFO(text);
    auto read = parse_duration(text);
    REQUIRE(read.has_error());
    CHECK(read.error().code == ec::invalid_resource);
    INFO(read.error().detail);
    CHECK(read.error().detail.find(words) != std::string::npos);
  }
}

} // namespace eventd::actors
