// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <iostream>
#include <ranges>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/soak.hpp"
#include "tests/simulation/full_audit.hpp"
#include "tests/simulation/full_faults.hpp"
#include "tests/simulation/seeds.hpp"
#include "tests/simulation/workload.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

using workload_makers
  = std::vector<std::unique_ptr<workload> (*)(full_cluster&)>;

const workload_makers all_workloads{
  make_watch_workload, make_filter_workload,  make_source_workload,
  make_group_workload, make_backlog_workload, make_queue_workload,
  make_later_workload, make_expiry_workload,  make_replay_workload};

/// Few workloads at a time keep a seed cheap, and leave some shards idle.
workload_makers some_workloads(uint64_t seed) {
  auto rest = all_workloads;
  rest.push_back(make_read_workload);
  workload_makers chosen{make_archive_workload};
  for (std::mt19937_64 dice{seed}; chosen.size() < 4; rest.pop_back()) {
    std::swap(rest[dice() % rest.size()], rest.back());
    chosen.push_back(rest.back());
  }
  return chosen;
}

workload_makers only_conditions(uint64_t) {
  return {make_condition_workload};
}

workload_makers only_erases(uint64_t) {
  return {make_erase_workload};
}

/// Injects faults for some seconds, and then waits until all work is done.
class full_run {
public:
  full_run(uint64_t seed, const workload_makers& makers,
           const fault_plan& plan = fault_plan::basic())
    : cluster(seed, true, plan.founders, plan.spares), faults_(cluster, plan) {
    if (wanted_seed())
      cluster.trace = [](const std::string& x) { std::cout << x << '\n'; };
    for (auto make : makers)
      users.push_back(make(cluster));
    cluster.serve = [this](size_t node, const auto& what, const auto& answer) {
      for (const auto& x : users)
        x->serve(node, what, answer);
    };
    for (const auto& x : users)
      x->begin();
    cluster.run_for(2'000);
    if (plan.bytes_per_ms > 0)
      run_without_faults();
    auto faults_end_ms = cluster.now_ms() + faults_ms;
    while (cluster.now_ms() < faults_end_ms && cluster.broken().empty()) {
      faults_.inject();
      cluster.run_for(cluster.roll_ms(100, 2'000));
    }
    calm_down();
  }

  full_cluster cluster;
  std::vector<std::unique_ptr<workload>> users;

private:
  static constexpr int64_t faults_ms = 12'000;
  static constexpr int64_t calm_end_ms = 120'000;

  void run_without_faults() {
    audit_.expects_stable_leaders = std::ranges::all_of(
      std::views::iota(0U, full_shards),
      [this](auto shard) { return cluster.leader_of(shard).has_value(); });
    cluster.run_for(5'000);
    audit_.expects_stable_leaders = false;
  }

  std::string debt() const {
    for (const auto& owed : {faults_.debt(), audit_.debt()})
      if (!owed.empty())
        return owed;
    for (const auto& x : users)
      if (auto owed = x->debt(); !owed.empty())
        return owed;
    return {};
  }

  void calm_down() {
    faults_.wind_down();
    for (const auto& x : users)
      x->wind_down();
    // A duplicate may come late, so the run continues after all work is done.
    for (int calm_s = 0; calm_s < 4 && cluster.broken().empty();) {
      cluster.run_for(1'000);
      calm_s = debt().empty() ? calm_s + 1 : 0;
      if (calm_s == 0 && cluster.now_ms() > calm_end_ms)
        cluster.fail(debt());
    }
  }

  full_audit audit_{cluster};
  full_faults faults_;
};

/// @returns the sum of `full_cluster::spilled_deliveries`
size_t run_full_seeds(seeds which, const workload_makers& makers) {
  if (auto wanted = wanted_seed())
    which = {*wanted, 1};
  std::vector<size_t> steps(makers.size());
  size_t snapshots = 0;
  size_t spilled_deliveries = 0;
  for (auto seed = which.first; seed < which.first + which.n; ++seed) {
    INFO("EVENTD_SEED=" << seed << " plays it again");
    full_run run{seed, makers};
    CHECK(run.cluster.broken() == "");
    for (size_t i = 0; i < steps.size(); ++i)
      steps[i] += run.users[i]->steps();
    snapshots += run.cluster.snapshots;
    spilled_deliveries += run.cluster.spilled_deliveries;
  }
  // A seed in which nothing happens would prove nothing.
  if (!wanted_seed()) {
    CHECK(std::ranges::min(steps) > 5 * which.n);
    CHECK(snapshots > 0);
  }
  return spilled_deliveries;
}

void run_mixed_seeds(seeds which,
                     workload_makers (*makers)(uint64_t) = some_workloads) {
  if (auto wanted = wanted_seed())
    which = {*wanted, 1};
  for (auto seed = which.first; seed < which.first + which.n; ++seed) {
    INFO("EVENTD_SEED=" << seed << " plays it again");
    full_run run{seed, makers(seed), fault_plan::mixed(seed)};
    CHECK(run.cluster.broken() == "");
    CHECK(run.users[0]->steps() > 0);
  }
}

} // namespace

TEST_CASE("no mix of mishaps costs data or the cluster",
          "[simulation][full][slow]") {
  run_mixed_seeds({1, 15});
  run_mixed_seeds({76, 1}); // A full follower, on a busy shard.
  run_mixed_seeds({194'061'983'023'134, 1}); // A wrong clock, and a pause.
}

TEST_CASE("fresh seeds of mixed mishaps end well", "[simulation][.soak]") {
  run_mixed_seeds(fresh_seeds(usual_or_long(40, 2'000)));
}

TEST_CASE("priorities, TTLs and replays hold, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 3}, {make_expiry_workload, make_replay_workload});
}

TEST_CASE("a watch is complete, whatever happens", "[simulation][full][slow]") {
  run_full_seeds({1, 6}, {make_watch_workload});
}

TEST_CASE("a read at a follower is current, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 6}, {make_read_workload});
}

TEST_CASE("a lookup finds what a scan does, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 6}, {make_lookup_workload});
}

TEST_CASE("fresh seeds of lookups agree with scans", "[simulation][.soak]") {
  run_full_seeds(fresh_seeds(usual_or_long(20, 300)), {make_lookup_workload});
}

TEST_CASE("no accepted append has missed a conflict, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 3}, {make_condition_workload});
  run_mixed_seeds({1, 5}, only_conditions);
}

TEST_CASE("fresh seeds of conditional appends miss no conflict",
          "[simulation][.soak]") {
  run_mixed_seeds(fresh_seeds(usual_or_long(40, 1'000)), only_conditions);
}

TEST_CASE("readers get exactly what is not erased, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 4}, {make_erase_workload});
  run_mixed_seeds({1, 4}, only_erases);
}

TEST_CASE("a channel that loses its leader during an erase has not crashed",
          "[simulation][full][slow]") {
  full_run run{98'816'556'269'570, {make_erase_workload}};
  CHECK(run.cluster.broken() == "");
}

TEST_CASE("a frozen leader that wakes up retries no erased event",
          "[simulation][full][slow]") {
  run_mixed_seeds({195'485'931'667'458, 1}, only_erases);
}

TEST_CASE("fresh seeds of erases hide exactly their events",
          "[simulation][.soak]") {
  run_full_seeds(fresh_seeds(usual_or_long(20, 300)), {make_erase_workload});
  run_mixed_seeds(fresh_seeds(usual_or_long(20, 700)), only_erases);
}

TEST_CASE("a deposed leader shows no uncommitted event while it gets a copy",
          "[simulation][full]") {
  full_cluster cluster{1, false};
  auto reads = make_read_workload(cluster);
  reads->begin();
  cluster.run_for(3'000);
  for (uint32_t shard = 0; shard < full_shards; ++shard)
    cluster.transfer(shard, 0);
  cluster.run_for(1'000);
  // The slow disk leaves time for reads between the steps of the copy.
  cluster.set_disk_delay(0, 100);
  for (auto is_cut : {true, false}) {
    cluster.set_cut(0, 1, is_cut);
    cluster.set_cut(0, 2, is_cut);
    cluster.run_for(5'000);
  }
  reads->wind_down();
  cluster.run_for(3'000);
  CHECK(cluster.broken() == "");
  CHECK(reads->debt() == "");
  CHECK(cluster.snapshots > 0);
}

TEST_CASE("fresh seeds of reads are current", "[simulation][.soak]") {
  run_full_seeds(fresh_seeds(usual_or_long(20, 300)), {make_read_workload});
}

TEST_CASE("a change holds once it is answered, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 6}, {make_filter_workload});
}

TEST_CASE("a source misses and doubles nothing, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 6}, {make_source_workload});
}

TEST_CASE("holders never overlap and no job is lost, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 6}, {make_group_workload});
}

TEST_CASE("each event is accounted for and no bad one stops a sound one, "
          "whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 12}, {make_backlog_workload});
}

TEST_CASE("a queue loses nothing and keeps the order, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 12}, {make_queue_workload});
}

TEST_CASE("a full disk or quota drains, whatever happens",
          "[simulation][full][slow]") {
  for (auto make : {make_full_disk_workload, make_full_quota_workload}) {
    auto spilled_deliveries = run_full_seeds({1, 4}, {make});
    CHECK((spilled_deliveries > 0 || wanted_seed()));
  }
}

TEST_CASE("fresh seeds of full disks and quotas drain", "[simulation][.soak]") {
  for (auto make : {make_full_disk_workload, make_full_quota_workload})
    run_full_seeds(fresh_seeds(usual_or_long(20, 300)), {make});
}

TEST_CASE("an event for later enters once and in time, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 12}, {make_later_workload});
}

TEST_CASE("fresh seeds of events for later end well", "[simulation][.soak]") {
  run_full_seeds(fresh_seeds(usual_or_long(40, 500)), {make_later_workload});
}

TEST_CASE("a good revision serves, whatever happens",
          "[simulation][full][slow]") {
  run_full_seeds({1, 6}, {make_rollout_workload});
}

TEST_CASE("fresh seeds of rollouts end well", "[simulation][.soak]") {
  run_full_seeds(fresh_seeds(usual_or_long(20, 300)), {make_rollout_workload});
}

TEST_CASE("a seed of whole nodes ends well, and does the same again",
          "[simulation][full]") {
  auto digest = [] {
    full_run run{1, all_workloads};
    CHECK(run.cluster.broken() == "");
    return run.cluster.digest();
  };
  CHECK(digest() == digest());
}

TEST_CASE("fresh seeds of whole nodes keep all promises",
          "[simulation][.soak]") {
  auto which = fresh_seeds(usual_or_long(50, 2'000));
  std::cout << "seeds " << which.first << " and on" << std::endl;
  run_full_seeds(which, all_workloads);
}
