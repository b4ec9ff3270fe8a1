// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/simulation/workload.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

/// Three whole nodes, and a queue that expires after 100 s.
class expiring_queue final : public workload {
public:
  explicit expiring_queue(full_cluster& cluster) : workload(cluster) {
    begin();
  }

  void begin() override {
    apply(manifest("Queue", "q", {}, {{"arguments", {{"x-expires", 100'000}}}}),
          [] {});
    cluster_.run_for(5'000);
    REQUIRE(use(queue_verb::declare));
  }

  std::string debt() const override { return ""; }

  /// Returns as soon as the queue has answered.
  bool use(queue_verb verb, const receiver_sync& sync = {}) {
    std::optional<bool> is_ok;
    cluster_.ask_queue(0, {target(), verb, {}, sync},
                       [&](const auto& answer) { is_ok = answer.has_value(); });
    while (!is_ok)
      cluster_.run_for(1);
    used_ms_ = cluster_.now_ms();
    return *is_ok;
  }

  target_ptr target() const {
    return cluster_.queues_of(0)->routes.queue("default", "q");
  }

  size_t leader() const {
    return cluster_.leader_of(target()->shard.value).value();
  }

  void crash_all(int64_t down_ms) {
    for (size_t i = 0; i < cluster_.size(); ++i)
      cluster_.crash(i);
    cluster_.run_for(down_ms);
    for (size_t i = 0; i < cluster_.size(); ++i)
      cluster_.start(i);
  }

  /// Both times count from the last use.
  void check_expires_between(int64_t least_ms, int64_t most_ms) {
    auto unused_ms = [this] { return cluster_.now_ms() - used_ms_; };
    // A node that has just started knows no queue yet.
    cluster_.run_for(5'000);
    while (target() && unused_ms() < 2 * most_ms && cluster_.broken().empty())
      cluster_.run_for(100);
    CHECK(unused_ms() >= least_ms);
    CHECK(unused_ms() <= most_ms);
    CHECK(cluster_.broken() == "");
  }

private:
  int64_t used_ms_ = 0;
};

} // namespace

TEST_CASE("x-expires counts through crashes, failovers and handovers",
          "[simulation][queue]") {
  full_cluster cluster{1};
  expiring_queue queue{cluster};
  auto fault = GENERATE(0, 1, 2, 3);
  CAPTURE(fault);
  for (int i = 0; i < 3; ++i) {
    cluster.run_for(13'000);
    auto leader = queue.leader();
    if (fault == 3) // One of the leaders has a wrong clock.
      cluster.set_clock_ahead(1, 3'600'000);
    if (fault == 0)
      queue.crash_all(0);
    else if (fault == 1)
      cluster.crash(leader);
    else
      cluster.transfer(queue.target()->shard.value, (leader + 1) % 3);
    cluster.run_for(2'000);
    if (!cluster.is_alive(leader))
      cluster.start(leader);
  }
  queue.check_expires_between(100'000, 103'000);
}

TEST_CASE("x-expires ends on nodes that crash every few seconds",
          "[simulation][queue]") {
  full_cluster cluster{3};
  expiring_queue queue{cluster};
  for (int i = 0; i < 6; ++i) {
    queue.crash_all(0);
    cluster.run_for(7'000);
  }
  queue.check_expires_between(100'000, 110'000);
}

TEST_CASE("a queue that was used until a crash has its whole time afterwards",
          "[simulation][queue]") {
  full_cluster cluster{2};
  expiring_queue queue{cluster};
  cluster.run_for(30'000);
  receiver_sync sync;
  sync.id = sync.node = sync.limit = 1;
  sync.attaches = sync.is_urgent = true;
  SECTION("by a declare") {
    REQUIRE(queue.use(queue_verb::declare));
  }
  SECTION("by a get") {
    sync.demand = receiver_demand::one;
    REQUIRE(queue.use(queue_verb::sync, sync));
  }
  SECTION("by a consumer") {
    sync.is_consumer = true;
    REQUIRE(queue.use(queue_verb::sync, sync));
  }
  queue.crash_all(200'000);
  queue.check_expires_between(300'000, 305'000);
}
