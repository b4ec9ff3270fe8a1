// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/reclaim_plan.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::storage;

namespace {

constexpr shard_id planned_shard{3};
constexpr uint64_t mib = uint64_t{1} << 20;

/// Returns files of 16 MiB with 100 entries each. `hidden` says how many
/// sixteenths of each are hidden.
std::vector<log_file> files(const std::vector<uint64_t>& hidden,
                            int level = 1) {
  std::vector<log_file> out;
  for (auto x : hidden) {
    raft_index first{1 + 100 * out.size()};
    out.push_back({first, first + 99, level, 16 * mib, x * mib, x == 16});
  }
  return out;
}

} // namespace

TEST_CASE("files without hidden events are left alone",
          "[storage][reclaim_plan]") {
  CHECK(plan_reclaim(planned_shard, {}).empty());
  CHECK(plan_reclaim(planned_shard, files({0, 0, 0})).empty());
}

TEST_CASE("neighbours that are hidden as a whole are dropped as one range",
          "[storage][reclaim_plan]") {
  auto steps = plan_reclaim(planned_shard, files({16, 16, 0, 16}));
  REQUIRE(steps.size() == 2);
  CHECK(steps[0].shard == planned_shard);
  CHECK(steps[0].drops);
  CHECK(steps[0].needs == 0);
  CHECK(steps[0].gains == 32 * mib);
  CHECK(steps[0].first == raft_index{1});
  CHECK(steps[0].last == raft_index{200});
  CHECK(steps[1].first == raft_index{301});
}

TEST_CASE("a file that cannot be dropped is rewritten",
          "[storage][reclaim_plan]") {
  SECTION("in RocksDB's first level") {
    auto steps = plan_reclaim(planned_shard, files({16}, 0));
    REQUIRE(steps.size() == 1);
    CHECK_FALSE(steps[0].drops);
  }
  SECTION("where another file may have an older version of a record") {
    auto both = files({16, 0});
    both[1].first = raft_index{100};
    both[1].level = 2;
    auto steps = plan_reclaim(planned_shard, both);
    REQUIRE(steps.size() == 1);
    CHECK_FALSE(steps[0].drops);
    CHECK(steps[0].first == raft_index{1});
    CHECK(steps[0].last == raft_index{200});
  }
}

TEST_CASE("a step leaves no more than the disk's reserve has room for",
          "[storage][reclaim_plan]") {
  auto steps
    = plan_reclaim(planned_shard, files(std::vector<uint64_t>(100, 8)));
  CHECK(steps.size() == 25);
  for (const auto& x : steps) {
    CHECK(x.pays);
    CHECK(x.gains == 32 * mib);
    CHECK(x.needs <= rewritten_bytes_max * 11 / 10);
  }
}

TEST_CASE("a file with little to gain is rewritten on a full disk only",
          "[storage][reclaim_plan]") {
  for (auto [hidden, planned, pays] :
       {std::tuple{0u, false, false}, {1u, true, false}, {4u, true, true}}) {
    CAPTURE(hidden);
    auto steps = plan_reclaim(planned_shard, files({hidden}));
    REQUIRE(steps.size() == (planned ? 1 : 0));
    if (planned)
      CHECK(steps[0].pays == pays);
  }
}

TEST_CASE("many small neighbours are joined, few are not",
          "[storage][reclaim_plan]") {
  auto small = files(std::vector<uint64_t>(20, 0));
  for (auto& x : small)
    x.bytes = mib;
  auto steps = plan_reclaim(planned_shard, small);
  REQUIRE(steps.size() == 1);
  CHECK(steps[0].last == raft_index{2'000});
  small.resize(7);
  CHECK(plan_reclaim(planned_shard, small).empty());
}

TEST_CASE("steps that only drop come first, then those that gain most",
          "[storage][reclaim_plan]") {
  auto steps = plan_reclaim(planned_shard, files({4, 0, 12, 0, 16}));
  sort_steps(steps);
  REQUIRE(steps.size() == 3);
  CHECK(steps[0].drops);
  CHECK(steps[1].gains == 12 * mib);
  CHECK(steps[2].gains == 4 * mib);
}

TEST_CASE("four tiny files are joined, whatever their levels",
          "[storage][reclaim_plan]") {
  auto tiny = files({0, 0, 0, 0});
  for (auto& x : tiny)
    x.bytes = 2'000;
  tiny.back().level = 0;
  CHECK(plan_reclaim(planned_shard, tiny).size() == 1);
  tiny.pop_back();
  CHECK(plan_reclaim(planned_shard, tiny).empty());
}

TEST_CASE("an erasure takes suspect and overlapping files, and no others",
          "[storage][reclaim_plan]") {
  auto all = files({8, 0, 0, 0, 0, 0});
  CHECK(plan_erasure(planned_shard, all).empty());
  all[2].is_suspect = true;
  all[5].first = all[4].last;
  auto steps = plan_erasure(planned_shard, all);
  REQUIRE(steps.size() == 2);
  CHECK((steps[0].first == all[2].first && steps[0].last == all[2].last));
  CHECK_FALSE(steps[0].has_overlap);
  CHECK((steps[1].first == all[4].first && steps[1].last == all[5].last));
  CHECK(steps[1].has_overlap);
}
