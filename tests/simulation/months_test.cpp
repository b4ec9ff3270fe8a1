// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/soak.hpp"
#include "tests/simulation/months_run.hpp"
#include "tests/simulation/seeds.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

void run_months(seeds which) {
  if (auto wanted = wanted_seed())
    which = {*wanted, 1};
  size_t dropped_beyond_retention = 0;
  size_t holds = 0;
  size_t outlived = 0;
  for (auto seed = which.first; seed < which.first + which.n; ++seed) {
    INFO("EVENTD_SEED=" << seed << " plays it again");
    months_run run{seed};
    run.live();
    const auto& counts = run.user.counts;
    CHECK(run.cluster.broken() == "");
    if (!run.cluster.broken().empty())
      continue;
    // A seed in which little happens would prove nothing.
    CHECK(std::min({counts.removals, counts.dropped_repeats,
                    counts.stored_repeats, counts.lookups})
          >= 5);
    // Downtime blunts the upper limits.
    CHECK(counts.leaps_as_downtime * 2 < counts.leaps);
    dropped_beyond_retention += counts.dropped_beyond_retention;
    holds += counts.holds;
    outlived += run.subscriber.outlived;
  }
  CHECK((std::min(holds, outlived) > which.n || wanted_seed()));
  CHECK((dropped_beyond_retention > which.n || wanted_seed()));
}

} // namespace

TEST_CASE("events and their ids go on time, through months of mishaps",
          "[simulation][full][slow]") {
  run_months({1, 8});
}

TEST_CASE("fresh seeds of months keep the time", "[simulation][.soak]") {
  run_months(fresh_seeds(usual_or_long(30, 500)));
}
