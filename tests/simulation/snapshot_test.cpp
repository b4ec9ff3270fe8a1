// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <iostream>

#include <catch2/catch_test_macros.hpp>

#include "storage/log/records.hpp"
#include "tests/fixtures/soak.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/seeds.hpp"
#include "tests/simulation/workload.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

/// Keeps several pages of events waiting, and cancels and renews them.
class timer_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    apply(manifest("Channel", "timers"), [this] { change(); });
  }
  std::string debt() const override { return {}; }

private:
  void change() {
    using actors::schedule_verb;
    if (is_winding_down_)
      return;
    cluster_.after(cluster_.roll_ms(1, 30), [this] { change(); });
    auto id = std::to_string(cluster_.roll(40));
    auto count = [this](const auto& answer) { steps_ += answer ? 1 : 0; };
    if (cluster_.roll(3) == 0)
      cluster_.schedule(cluster_.any_node(), "timers", {},
                        {schedule_verb::cancel, {}, {}, 0, "/tests", id},
                        count);
    else
      cluster_.schedule(cluster_.any_node(), "timers",
                        one_event(id, std::string(20'000, 'x')),
                        {schedule_verb::publish,
                         {cluster_.roll_ms(1'000'000, 2'000'000), true}},
                        count);
  }
};

/// A node has been away while events for later came and went.
struct paging_scene {
  explicit paging_scene(uint64_t seed) : cluster(seed, false) {
    if (wanted_seed())
      cluster.trace = [](const auto& line) { std::cout << line << '\n'; };
    timers.begin();
    run_until([this] { return timers.steps() >= 60; });
    auto end = highest(away, storage::state_row::applied);
    cluster.crash(away);
    run_until([this] { return timers.steps() >= 150; });
    // After another copy, a node keeps its log for a while.
    for (auto other : {(away + 1) % full_nodes, (away + 2) % full_nodes})
      run_until([&] {
        return highest(other, storage::state_row::raft_start) > end + 20;
      });
    cluster.start(away);
  }

  raft_index highest(size_t node, storage::state_row row) {
    raft_index found;
    for (shard_id i; i.value < full_shards; ++i)
      found = std::max(found,
                       load_index(cluster.node(node).stored(), row, i).value());
    return found;
  }

  void run_until(const std::function<bool()>& is_done, int64_t step_ms = 1) {
    auto end_ms = cluster.now_ms() + 60'000;
    while (!is_done() && cluster.broken().empty() && cluster.now_ms() < end_ms)
      cluster.run_for(step_ms);
    REQUIRE(cluster.broken() == "");
    REQUIRE(is_done());
  }

  /// Returns the shard whose waiting events are ahead on the node that copies.
  std::optional<uint32_t> paging_shard() {
    const auto& db = cluster.node(away).stored();
    for (shard_id i; i.value < full_shards; ++i)
      if (load_index(db, storage::state_row::ahead, i).value()
          > load_index(db, storage::state_row::applied, i).value())
        return i.value;
    return std::nullopt;
  }

  std::string waiting_on(size_t i) {
    std::string rows;
    auto walk = cluster.node(i).stored().walk_schedule("\xff");
    for (walk.seek(""); walk.valid(); walk.next())
      rows.append(walk.key()).append(walk.value());
    return rows;
  }

  void disturb(uint64_t fault, uint32_t shard) {
    auto source = (away + 1) % full_nodes;
    auto third = (away + 2) % full_nodes;
    if (cluster.lead_term(source, shard) == 0)
      std::swap(source, third);
    if (fault == 0 || fault == 1)
      cluster.crash(away);
    if (fault == 1 || fault == 2)
      cluster.crash(source);
    if (fault == 3)
      cluster.transfer(shard, third);
    if (fault == 4)
      cluster.set_disk_delay(away, 150);
    cluster.start(away);
    // The copy ends while the events go on changing, also without its source.
    run_until([this] { return !paging_shard(); });
    cluster.start(source);
  }

  full_cluster cluster;
  timer_workload timers{cluster};
  size_t away = cluster.any_node();
};

void run_disturbed_copies(seeds all) {
  constexpr uint64_t faults = 5;
  if (auto wanted = wanted_seed())
    all = {*wanted, 1};
  for (auto seed = all.first; seed < all.first + all.n; ++seed) {
    INFO("EVENTD_SEED=" << seed);
    paging_scene x{seed};
    x.run_until([&] { return x.paging_shard().has_value(); });
    auto shard = x.paging_shard().value_or(0);
    x.cluster.run_for(x.cluster.roll_ms(0, 60));
    x.disturb(seed % faults, shard);
    x.timers.wind_down();
    x.run_until(
      [&] {
        auto rows = x.waiting_on(0);
        return !rows.empty() && rows == x.waiting_on(1)
               && rows == x.waiting_on(2);
      },
      200);
  }
}

} // namespace

TEST_CASE("a copy of waiting events survives crashes and a new source",
          "[simulation][full][slow]") {
  run_disturbed_copies({1, 5});
}

TEST_CASE("fresh seeds of disturbed copies end well", "[simulation][.soak]") {
  run_disturbed_copies(fresh_seeds(usual_or_long(40, 1'000)));
}
