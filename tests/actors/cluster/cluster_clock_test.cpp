// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/cluster_clock.hpp"

#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

/// All its times are the seconds by which a clock is ahead.
struct compared_clocks {
  int64_t time_ms(int64_t ahead_s) const {
    return 1'700'000'000'000 + steady_ms + ahead_s * 1'000;
  }

  int64_t shows(int64_t own_s) const {
    return (clock.now_ms(time_ms(own_s), steady_ms) - time_ms(0)) / 1'000;
  }

  int64_t after(int seconds, int64_t own_s, const std::vector<int64_t>& others,
                size_t members = 3) {
    for (int i = 0; i < seconds; ++i) {
      steady_ms += 1'000;
      for (size_t node = 0; node < others.size(); ++node)
        clock.hear(node, time_ms(others[node]), 0, steady_ms);
      clock.compare(time_ms(own_s), steady_ms, members);
    }
    return shows(own_s);
  }

  cluster_clock clock;
  int64_t steady_ms = 0;
};

} // namespace

TEST_CASE("a node that starts goes by the time of most members",
          "[actors][clock]") {
  struct row {
    int64_t own;
    std::vector<int64_t> others;
    size_t members;
    bool is_known;
    int64_t shown;
  };
  for (const auto& x : std::vector<row>{{9, {}, 1, true, 9},
                                        {0, {}, 3, false, 0},
                                        {3, {0}, 3, true, 3},
                                        {7'200, {0, 0}, 3, true, 0},
                                        {-7'200, {0, 0}, 3, true, 0},
                                        {0, {7'200, 0}, 3, true, 0},
                                        {-7'200, {0}, 3, false, 0},
                                        {7'200, {0}, 3, false, 7'200},
                                        {60, {60, 0}, 5, false, 60},
                                        {60, {0, -60}, 3, true, 0}}) {
    CAPTURE(x.own, x.others, x.members);
    compared_clocks node;
    CHECK(node.after(1, x.own, x.others, x.members) == x.shown);
    CHECK(node.clock.is_known() == x.is_known);
  }
}

TEST_CASE_METHOD(compared_clocks, "only a majority can set the cluster's time",
                 "[actors][clock]") {
  REQUIRE(after(1, 0, {0, 0}) == 0);
  SECTION("a jump of the own clock has no effect, even before a comparison") {
    CHECK(shows(7'200) == 0);
    CHECK(after(10, 7'200, {0}) == 0);
    CHECK(clock.is_known());
  }
  SECTION("all clocks are set") {
    CHECK(after(1, 60, {60, 60}) == 60);
  }
  SECTION("the others are set") {
    CHECK(after(10, 0, {60, 60}) == 60);
  }
  SECTION("reports have waited during a pause") {
    CHECK(after(1, 0, {-60, -60}) == 0);
    CHECK(after(10, 0, {}) == 0);
  }
}

TEST_CASE_METHOD(compared_clocks,
                 "a late report does not set a borrowed clock back",
                 "[actors][clock]") {
  REQUIRE(after(1, 7'200, {0, 0}) == 0);
  CHECK(after(1, 7'200, {-2, -2}) == 0);
  CHECK(after(3, 7'200, {-2, -2}) == -2); // Their clocks were set.
}

TEST_CASE_METHOD(compared_clocks,
                 "in a tie, a node learns the time from one that knows it",
                 "[actors][clock]") {
  clock.hear(2, time_ms(-60), time_ms(0), steady_ms);
  CHECK(after(1, 7'200, {}) == 0);
  CHECK(clock.is_known());
}

} // namespace eventd::actors
