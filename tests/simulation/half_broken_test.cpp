// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <iostream>
#include <set>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/fixtures/soak.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/seeds.hpp"
#include "tests/simulation/workload.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

/// Sends one event at a time through a chain of channels. It visits each shard
/// twice, so a step needs all leaders and the links between them.
class chain_workload final : public workload {
public:
  using workload::workload;

  void begin() override { add_channel(0); }

  void serve(size_t, const caf::message& what,
             const full_cluster::answer_with& answer) override {
    if (!what.match_elements<actors::atom::deliver, actors::delivery_request>())
      return;
    if (what.get_as<actors::delivery_request>(1).event[0].id() == awaited_) {
      awaited_.clear();
      ++steps_;
      cluster_.after(500, [this] { send(); });
    }
    actors::delivery_outcome taken;
    taken.status = 200;
    answer(caf::make_message(taken));
  }

  std::string debt() const override {
    return awaited_.empty() ? "" : "an event is stuck in the chain";
  }

private:
  static constexpr size_t length = size_t{2} * full_shards;
  static std::string name_of(size_t i) { return "c" + std::to_string(i); }

  void add_channel(size_t i) {
    if (i == length)
      return subscribe(0);
    apply(manifest("Channel", name_of(i)), [this, i] { add_channel(i + 1); });
  }

  void subscribe(size_t i) {
    if (i == length)
      return send();
    boost::json::object next;
    if (i + 1 < length)
      next["ref"] = reference("Channel", name_of(i + 1));
    else
      next["uri"] = "http://end.invalid/";
    apply(manifest("Subscription", name_of(i), {},
                   {{"channel", reference("Channel", name_of(i))},
                    {"subscriber", next}}),
          [this, i] { subscribe(i + 1); });
  }

  void send() {
    if (is_winding_down_)
      return;
    awaited_ = std::to_string(steps_);
    publish(name_of(0), one_event(awaited_), [] {});
  }

  std::string awaited_;
};

/// Publishes large events to one channel, through the nodes in turn.
class large_events final : public workload {
public:
  using workload::workload;

  void begin() override {
    apply(manifest("Channel", "large"), [this] { send(); });
  }
  std::string debt() const override { return {}; }

  std::array<size_t, full_nodes> accepted{}; ///< By node.

private:
  void send() {
    auto node = ++steps_ % full_nodes;
    cluster_.append(
      node, "large", one_event(std::to_string(steps_), random_letters(8'000)),
      [this, node](const auto& done) { accepted.at(node) += done ? 1 : 0; });
    cluster_.after(200, [this] { send(); });
  }
};

std::vector<uint64_t> terms_of(const full_cluster& cluster, size_t node) {
  std::vector<uint64_t> terms;
  terms.reserve(full_shards);
  for (uint32_t shard = 0; shard < full_shards; ++shard)
    terms.push_back(cluster.lead_term(node, shard));
  return terms;
}

struct half_fault {
  const char* name;
  void (*set)(full_cluster& cluster, size_t node, bool is_on);
};

const auto half_faults = std::to_array<half_fault>({
  {"a full disk",
   [](auto& x, size_t i, bool is_on) { x.node(i).set_disk_full(is_on); }},
  {"a broken link",
   [](auto& x, size_t i, bool is_on) {
     x.set_cut(i, (i + 1) % full_nodes, is_on);
   }},
  {"a hanging disk",
   [](auto& x, size_t i, bool is_on) {
     x.set_disk_delay(i, is_on ? full_cluster::for_ever_ms : 0);
   }},
  {"a disk that stays behind",
   [](auto& x, size_t i, bool is_on) {
     x.set_disk_delay(i, is_on ? 4'000 : 0);
   }},
  {"a wrong clock",
   [](auto& x, size_t i, bool is_on) {
     x.set_clock_ahead(i, is_on ? 600'000 : 0);
   }},
  {"damage",
   [](auto& x, size_t i, bool is_on) {
     for (uint32_t shard = 0; shard < full_shards; ++shard)
       x.node(i).set_damaged(shard, is_on);
   }},
  {"a cordon",
   [](auto& x, size_t i, bool is_on) {
     using verb = actors::member_change::kind;
     x.change_members(x.any_node(),
                      {is_on ? verb::cordon : verb::uncordon, i + 1, {}},
                      [](const auto& done) { CHECK(done.has_value()); });
   }},
});

struct fitness_scene {
  explicit fitness_scene(uint64_t seed) : cluster(seed) {
    if (wanted_seed())
      cluster.trace = [](const std::string& x) { std::cout << x << '\n'; };
    cluster.serve = [this](size_t node, const auto& what, const auto& answer) {
      chain.serve(node, what, answer);
    };
    chain.begin();
    cluster.run_for(cluster.roll_ms(5'000, 6'000));
    REQUIRE(spreads_leads());
  }

  size_t leads_of(size_t node) const {
    size_t count = 0;
    for (uint32_t shard = 0; shard < full_shards; ++shard)
      count += cluster.lead_term(node, shard) != 0 ? 1 : 0;
    return count;
  }

  std::vector<uint64_t> terms() const {
    std::vector<uint64_t> all(full_nodes * full_shards);
    for (size_t i = 0; i < all.size(); ++i)
      all[i] = cluster.lead_term(i / full_shards, i % full_shards);
    return all;
  }

  bool spreads_leads() {
    for (int second = 0; second < 30; ++second) {
      if (cluster.lead_term(0, 0) != 0 && cluster.lead_term(1, 1) != 0
          && cluster.lead_term(2, 2) != 0)
        return true;
      cluster.run_for(1'000);
    }
    return false;
  }

  full_cluster cluster;
  chain_workload chain{cluster};
};

/// Any 21 seeds in a row try each fault on each node.
void run_half_broken(seeds which) {
  if (auto wanted = wanted_seed())
    which = {*wanted, 1};
  for (auto seed = which.first; seed < which.first + which.n; ++seed) {
    const auto& fault = half_faults[seed % half_faults.size()];
    auto node = seed % full_nodes;
    INFO("EVENTD_SEED=" << seed << ": " << fault.name << " at " << node + 1);
    fitness_scene x{seed};
    auto queues = make_queue_workload(x.cluster);
    queues->begin();
    x.cluster.run_for(2'000);
    fault.set(x.cluster, node, true);
    x.cluster.run_for(15'000);
    CHECK(x.leads_of(node) == 0);

    auto terms = x.terms();
    auto chain_steps = x.chain.steps();
    auto queue_steps = queues->steps();
    x.cluster.run_for(5'000);
    CHECK(x.chain.steps() > chain_steps);
    CHECK(queues->steps() > queue_steps);
    x.chain.wind_down();
    queues->wind_down();
    x.cluster.run_for(15'000);
    CHECK(x.chain.debt() == "");
    // A single consumer with a prefetch of 1 may still work off its backlog.
    while (!queues->debt().empty()
           && std::exchange(queue_steps, queues->steps()) != queues->steps())
      x.cluster.run_for(10'000);
    CHECK(queues->debt() == "");
    CHECK(x.terms() == terms);

    fault.set(x.cluster, node, false);
    CHECK(x.spreads_leads());
    CHECK(x.cluster.broken() == "");
  }
}

} // namespace

TEST_CASE(
  "with one node or link half broken, all work goes on and leaders rest",
  "[simulation][full][slow]") {
  run_half_broken({1, half_faults.size()});
}

TEST_CASE("fresh seeds of half-broken nodes end well", "[simulation][.soak]") {
  run_half_broken(fresh_seeds(usual_or_long(42, 420)));
}

TEST_CASE("no lead moves if all disks fill up and are emptied together",
          "[simulation][full][slow]") {
  fitness_scene x{1};
  auto terms = x.terms();
  for (auto is_full : {true, false}) {
    for (size_t i = 0; i < full_nodes; ++i) {
      x.cluster.node(i).set_disk_full(is_full);
      x.cluster.run_for(700);
    }
    x.cluster.run_for(12'000);
  }
  CHECK(x.terms() == terms);
}

TEST_CASE("only a node without a majority is cut off, until the repair",
          "[simulation][full][slow]") {
  fitness_scene x{1};
  auto cut_off_after = [&](int64_t ms) {
    x.cluster.run_for(ms);
    std::set<size_t> nodes;
    for (size_t i = 0; i < full_nodes; ++i)
      if (x.cluster.map_of(i).is_cut_off())
        nodes.insert(i);
    return nodes;
  };
  x.cluster.set_cut(0, 1, true);
  CHECK(cut_off_after(12'000).empty());
  x.cluster.set_cut(0, 2, true);
  CHECK(cut_off_after(5'000).empty());
  CHECK(cut_off_after(8'000) == std::set<size_t>{0});
  x.cluster.set_cut(0, 2, false);
  CHECK(cut_off_after(10'000).empty());
}

// The simulator has only a model of the transport. So this tests what the nodes
// make of a stalled connection, and not how they notice it.
TEST_CASE("a node with a wrong MTU gives way, unseats nobody, and recovers",
          "[simulation][full][slow]") {
  size_t node = GENERATE(0, 1, 2);
  auto [outbound, inbound] = GENERATE(
    std::pair{true, true}, std::pair{true, false}, std::pair{false, true});
  CAPTURE(node, outbound, inbound);
  const std::array others{(node + 1) % full_nodes, (node + 2) % full_nodes};
  full_cluster cluster{node + 1};
  auto set_fault = [&, out = outbound, in = inbound](bool is_on) {
    for (auto other : others) {
      cluster.set_narrow(node, other, is_on && out);
      cluster.set_narrow(other, node, is_on && in);
    }
  };
  large_events events{cluster};
  events.begin();
  cluster.run_for(15'000);
  const std::array before{cluster.lead_term(others[0], others[0]),
                          cluster.lead_term(others[1], others[1])};
  REQUIRE(before[0] * before[1] != 0);

  set_fault(true);
  cluster.run_for(10'000);
  auto terms = terms_of(cluster, others[0]);
  events.accepted = {};
  cluster.run_for(30'000);
  CHECK(terms_of(cluster, node) == std::vector<uint64_t>(full_shards));
  CHECK(terms_of(cluster, others[0]) == terms);
  for (auto other : others)
    CHECK(events.accepted.at(other) >= 49);

  set_fault(false);
  cluster.run_for(20'000);
  CHECK(cluster.lead_term(node, node) != 0);
  CHECK(events.accepted.at(node) > 0);
  for (size_t i = 0; i < others.size(); ++i)
    CHECK(cluster.lead_term(others.at(i), others.at(i)) == before.at(i));
  CHECK(cluster.broken() == "");
}
