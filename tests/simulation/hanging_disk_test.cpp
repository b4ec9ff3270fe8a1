// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

/// Publishes to as many channels as there are shards, through any node.
class steady_publisher final : public workload {
public:
  using workload::workload;

  void begin() override {
    for (size_t i = 0; i < full_shards; ++i)
      apply(manifest("Channel", name_of(i)), [this, i] { send(i); });
  }
  std::string debt() const override { return {}; }

  /// Whether each channel acknowledges an event in this time.
  bool flows_within(int64_t ms) {
    acknowledged_ = {};
    cluster_.run_for(ms);
    return std::ranges::min(acknowledged_) > 0;
  }

  /// Changes an object that every node has to confirm.
  bool can_change_everywhere() {
    apply(manifest("ConfigMap", "a"), [this] {
      apply(manifest("ConfigMap", "a", {{"b", "c"}}),
            [this] { is_changed_ = true; });
    });
    cluster_.run_for(10'000);
    return is_changed_;
  }

private:
  static std::string name_of(size_t i) { return "c" + std::to_string(i); }

  void send(size_t i) {
    publish(name_of(i), one_event(std::to_string(++steps_)), [this, i] {
      ++acknowledged_[i];
      cluster_.after(300, [this, i] { send(i); });
    });
  }

  std::array<size_t, full_shards> acknowledged_{};
  bool is_changed_ = false;
};

struct disk_scene {
  explicit disk_scene(uint64_t seed)
    : cluster(seed, false), publisher(cluster) {
    publisher.begin();
    REQUIRE(publisher.flows_within(6'000));
  }

  /// Returns the term of each node in each shard that it leads.
  std::vector<uint64_t> leads() const {
    std::vector<uint64_t> terms;
    terms.reserve(full_nodes * full_shards);
    for (size_t i = 0; i < full_nodes * full_shards; ++i)
      terms.push_back(cluster.lead_term(i / full_shards, i % full_shards));
    return terms;
  }

  size_t first_leader() const {
    size_t i = 0;
    while (i < full_nodes && cluster.lead_term(i, 0) == 0)
      ++i;
    REQUIRE(i < full_nodes);
    return i;
  }

  void delay_all(int64_t ms) {
    for (size_t i = 0; i < full_nodes; ++i)
      cluster.set_disk_delay(i, ms + static_cast<int64_t>(i) * ms / 10);
  }

  full_cluster cluster;
  steady_publisher publisher;
};

} // namespace

TEST_CASE("a node whose disk hangs gives up its leads, and comes back",
          "[simulation][full]") {
  disk_scene x{GENERATE(1U, 2U, 3U)};
  auto sick = x.first_leader();
  x.cluster.set_disk_delay(sick, GENERATE(full_cluster::for_ever_ms, 6'000));
  x.cluster.run_for(9'000);
  for (uint32_t shard = 0; shard < full_shards; ++shard)
    CHECK(x.cluster.lead_term(sick, shard) == 0);
  CHECK(x.publisher.flows_within(1'000));

  auto before = x.leads();
  x.cluster.transfer(0, sick);
  CHECK(x.publisher.can_change_everywhere());
  CHECK(x.leads() == before);

  // Without it, there is no majority now.
  x.cluster.set_disk_delay(sick, 0);
  x.cluster.crash((sick + 1) % full_nodes);
  x.cluster.run_for(4'000);
  CHECK(x.publisher.flows_within(4'000));
  CHECK(x.cluster.broken() == "");
}

TEST_CASE("a leader whose disk hangs just after its election hands over",
          "[simulation][full]") {
  disk_scene x{GENERATE(1U, 2U, 3U)};
  auto sick = (x.first_leader() + 1) % full_nodes;
  x.cluster.set_disk_delay(sick, 50);
  x.cluster.transfer(0, sick);
  for (int ms = 0; ms < 2'000 && x.cluster.lead_term(sick, 0) == 0; ++ms)
    x.cluster.run_for(1);
  REQUIRE(x.cluster.lead_term(sick, 0) != 0);
  x.cluster.set_disk_delay(sick, full_cluster::for_ever_ms);
  x.cluster.run_for(9'000);
  CHECK(x.first_leader() != sick);
  CHECK(x.publisher.flows_within(1'000));
}

TEST_CASE(
  "a leader whose disk hangs hands over although it reaches only one node",
  "[simulation][full]") {
  disk_scene x{GENERATE(1U, 2U)};
  auto sick = x.first_leader();
  x.cluster.set_disk_delay(sick, full_cluster::for_ever_ms);
  x.cluster.set_cut(sick, (sick + 1) % full_nodes, true);
  x.cluster.run_for(9'000);
  CHECK(x.first_leader() != sick);
  CHECK(x.publisher.flows_within(1'000));
}

TEST_CASE("a stalled node that misses a change serves nobody until it has it",
          "[simulation][full]") {
  disk_scene x{1};
  auto sick = (x.first_leader() + 1) % full_nodes;
  x.cluster.set_disk_delay(sick, full_cluster::for_ever_ms);
  x.cluster.run_for(GENERATE(0, 9'000));
  CHECK_FALSE(x.cluster.map_of(sick).is_behind());
  x.publisher.can_change_everywhere();
  x.cluster.run_for(10'000);
  CHECK(x.cluster.map_of(sick).is_behind());
  CHECK(x.cluster.map_of(sick).is_catching_up());
  x.cluster.set_disk_delay(sick, 0);
  x.cluster.run_for(5'000);
  CHECK_FALSE(x.cluster.map_of(sick).is_catching_up());
  CHECK_FALSE(x.cluster.map_of(sick).is_behind());
}

TEST_CASE("a leader leaves a disk that stays far slower than the others",
          "[simulation][full]") {
  disk_scene x{1};
  auto sick = x.first_leader();
  auto slow_ms = GENERATE(2'000, 10'000);
  x.cluster.set_disk_delay(sick, 2'000);
  x.cluster.run_for(slow_ms);
  x.cluster.set_disk_delay(sick, 0);
  CHECK(x.publisher.flows_within(5'000));
  CHECK((x.first_leader() == sick) == (slow_ms == 2'000));
}

TEST_CASE("leaders stay where they are if all disks are slow",
          "[simulation][full][slow]") {
  disk_scene x{1};
  x.cluster.tells_of_disks = GENERATE(true, false);
  auto before = x.leads();
  auto delay_ms = GENERATE(700, 2'000, 6'000, 15'000, 1'000'000);
  CAPTURE(delay_ms, x.cluster.tells_of_disks);
  x.delay_all(delay_ms);
  x.cluster.run_for(60'000);
  x.delay_all(0);
  CHECK(x.publisher.flows_within(3'000));
  CHECK(x.leads() == before);
}

TEST_CASE(
  "disks that are slower than the election timeout still elect a leader",
  "[simulation][full]") {
  disk_scene x{GENERATE(1U, 2U, 3U)};
  x.delay_all(800);
  x.cluster.set_disk_delay((x.first_leader() + 1) % full_nodes,
                           GENERATE(0, 800));
  x.cluster.run_for(3'000);
  x.cluster.crash(x.first_leader());
  x.cluster.run_for(8'000);
  CHECK(x.publisher.flows_within(10'000));
}
