// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/log/log_clock.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

using eventd::log_time;
using eventd::storage::channel_time;
using eventd::storage::log_clock;

namespace {

channel_time both_times(uint64_t log, uint64_t wall) {
  return {log_time{log}, log_time{wall}};
}

} // namespace

TEST_CASE("a clock that was never resumed shows the wall time",
          "[storage][log_clock]") {
  CHECK(log_clock{}.now(160'000, 5'000) == both_times(160'000, 160'000));
}

TEST_CASE("a resumed clock ignores the wall clock until it is settled",
          "[storage][log_clock]") {
  log_clock clock;
  clock.resume(both_times(100'000, 500'000), 1'000);
  CHECK(!clock.is_settled());
  CHECK(clock.now(9'000'000, 3'000) == both_times(102'000, 502'000));
}

TEST_CASE("settling adds the time that may not have been stored, and no more",
          "[storage][log_clock]") {
  auto [wall_ms, log_ms] = GENERATE(table<int64_t, uint64_t>({
    {502'000, 102'000},   // No time is missing.
    {530'000, 130'000},   // A restart.
    {9'000'000, 162'000}, // A long stop, or a clock that is ahead.
    {7'000, 102'000},     // A clock that is behind.
  }));
  log_clock clock;
  clock.resume(both_times(100'000, 500'000), 1'000);
  clock.settle(wall_ms, 3'000, 60'000);
  CHECK(clock.now(wall_ms, 3'000) == both_times(log_ms, wall_ms));

  // From then on, log time follows only the steady clock.
  clock.settle(99'000'000, 4'000, 60'000);
  CHECK(clock.now(99'000'000, 4'000) == both_times(log_ms + 1'000, 99'000'000));
}

TEST_CASE("an age is the smaller of those by the two clocks",
          "[storage][log_clock]") {
  auto now = both_times(10'000, 50'000);
  CHECK(age_ms(both_times(9'600, 49'600), now) == 400);
  CHECK(age_ms(both_times(1'000, 49'600), now) == 400); // Its log time lagged.
  CHECK(age_ms(both_times(9'600, 1'000), now) == 400);  // After a long stop.
  CHECK(age_ms(both_times(1'000, 50'900), now) == 0);   // The index rounds up.
  CHECK(age_ms(both_times(9'600, 9'000'000), now) == 400); // From the future.
}

TEST_CASE("a stored time has fixed bytes, and a damaged one means none",
          "[storage][log_clock]") {
  using eventd::storage::decode_time;
  CHECK(encode(both_times(1, 300)) == "\x01\xac\x02");
  CHECK(decode_time("\x01\xac\x02") == both_times(1, 300));
  CHECK(decode_time("\x01\xac") == channel_time{});
  CHECK(decode_time("") == channel_time{});
}
