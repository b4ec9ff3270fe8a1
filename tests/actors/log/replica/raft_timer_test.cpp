// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/replica/raft_timer.hpp"

#include <catch2/catch_test_macros.hpp>

TEST_CASE("the heartbeats of all shards fall into step, and none is late",
          "[actors][replica]") {
  for (int64_t sent_ms = 0; sent_ms < 80; ++sent_ms) {
    auto last_ms = sent_ms;
    for (int beat = 0; beat < 4; ++beat) {
      auto next_ms = eventd::actors::heartbeat_time_ms(last_ms + 80, 80);
      CHECK(next_ms - last_ms >= 60);
      CHECK(next_ms - last_ms <= 80);
      last_ms = next_ms;
    }
    CHECK(last_ms == 320);
  }
}

TEST_CASE("followers check together, but begin an election at their own time",
          "[actors][replica]") {
  CHECK(eventd::actors::election_check_ms(537, 80, 0) == 480);
  CHECK(eventd::actors::election_check_ms(537, 80, 480) == 537);
}
