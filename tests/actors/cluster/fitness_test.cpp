// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/fitness.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators_range.hpp>

#include "actors/base/text/named_fields.hpp"
#include "actors/cluster/lead_balancer.hpp"
#include "actors/cluster/self_check.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

namespace {

/// Three nodes that check themselves and exchange reports. Index 0 is unused.
struct reporting_nodes {
  reporting_nodes() {
    for (uint64_t id : ids) {
      checks[id] = self_check{id};
      facts[id].commits = facts[id].copied = std::vector<uint64_t>(6);
      for (uint64_t other : ids)
        facts[id].nodes.push_back(
          {other, "", other, true, "", false, true, feature::health_reports});
    }
    pass(3);
  }

  node_view& view(uint64_t from, uint64_t of) {
    return facts[from].nodes[of - 1];
  }

  void cut(uint64_t a, uint64_t b) {
    view(a, b).connected = view(b, a).connected = false;
  }

  void pass(int seconds) {
    for (int i = 0; i < seconds; ++i)
      for (uint64_t id : ids) {
        node_report sent;
        REQUIRE(from_fields(to_fields(checks[id].check(facts[id])), sent));
        for (uint64_t other : ids)
          if (other != id && view(id, other).connected)
            checks[other].hear(id, sent, 0);
      }
  }

  cluster_fitness seen_by(uint64_t id) const {
    return checks[id].fitness(facts[id].nodes);
  }

  static shard_status shard(uint32_t number) {
    shard_status status;
    status.shard = shard_id{number};
    status.ready = true;
    status.last = raft_index{5'000};
    auto role = static_cast<uint8_t>(storage::raft_server_role::voter);
    for (uint64_t id : ids)
      status.servers.push_back({id, "", role, status.last});
    return status;
  }

  /// Lets the leaders act once, and returns the leader of each shard.
  std::string leaders_after(int seconds) {
    pass(seconds);
    for (uint32_t i = 0; i < leaders.size(); ++i)
      if (auto to = wanted_leader(shard(i), seen_by(leaders[i] - '0')).server)
        leaders[i] = static_cast<char>('0' + to);
    return leaders;
  }

  std::string why_unfit(uint64_t id) const {
    auto fitness = seen_by(id);
    const auto& faults = fitness.faults_of(id);
    return faults.empty() ? "" : faults.front().message;
  }

  std::string why_needed(uint64_t id) const {
    return actors::why_needed(id, {shard(0)}, seen_by(id));
  }

  static constexpr std::array<uint64_t, 3> ids{1, 2, 3};
  std::array<self_check, 4> checks;
  std::array<node_facts, 4> facts;
  std::string leaders = "123123";
};

} // namespace

TEST_CASE_METHOD(reporting_nodes, "leads spread over fit nodes",
                 "[actors][fitness]") {
  leaders = "111111";
  CHECK(leaders_after(0) == "123123");
}

TEST_CASE_METHOD(reporting_nodes,
                 "a node that alone lacks an engine gives up the shards that "
                 "need it",
                 "[actors][fitness]") {
  for (auto id : ids)
    facts[id].engines = {{"Kafka (flag)", bit_of(shard_id{2}), "timed out"}};
  CHECK(leaders_after(5) == "123123");
  facts[1].engines[0].problem.clear();
  CHECK(leaders_after(5) == "121123");
  // A full disk is worse.
  facts[1].is_disk_full = true;
  CHECK(leaders_after(5)[2] != '1');
}

TEST_CASE_METHOD(reporting_nodes, "only a lasting fault costs a node its leads",
                 "[actors][fitness]") {
  std::string why;
  std::string wanted = "121122";
  SECTION("full disk") {
    facts[3].is_disk_full = true;
    why = "its disk is full";
  }
  SECTION("clock") {
    facts[3].wall_ms = 600'000;
    why = "its clock is 600 s ahead of that of node 2";
  }
  SECTION("damage counts only for its shard") {
    facts[3].damaged_shards = bit_of(shard_id{2});
    why = "its replica of shard 2 is damaged";
    wanted = "121123";
  }
  SECTION("missing objects count for all shards") {
    facts[1].commits[0] = facts[2].commits[0] = 900;
    facts[3].copied[0] = 200;
    why = "it is behind by 700 log entries in shard 0";
  }
  SECTION("a link in one direction") {
    view(1, 3).connected = false;
    why = "it has no link to node 1";
    wanted = "222222";
  }
  CHECK(leaders_after(2) == "123123");
  CHECK(leaders_after(4) == wanted);
  CHECK(leaders_after(60) == wanted);
  CHECK(why_unfit(3) == why);
  CHECK(why_unfit(2) == "");
}

TEST_CASE_METHOD(reporting_nodes,
                 "stalled links count against the node that they share",
                 "[actors][fitness]") {
  auto stall = [this](uint64_t a, uint64_t b) {
    cut(a, b);
    view(a, b).has_stalled = view(b, a).has_stalled = true;
  };
  const std::string advice{stall_advice};
  stall(1, 3);
  CHECK(leaders_after(5) == "123123");
  SECTION("the node's other link stalls a little later") {
    stall(2, 3);
    pass(60);
    CHECK(why_unfit(1) == "");
    CHECK(why_unfit(3) == "it has no link to node 1 or 2" + advice);
  }
  SECTION("a single link counts against both ends") {
    CHECK(leaders_after(5) == "222222");
    CHECK(why_unfit(1) == "it has no link to node 3" + advice);
    CHECK(why_unfit(3) == "it has no link to node 1" + advice);
  }
  CHECK(why_unfit(2) == "");
}

TEST_CASE_METHOD(reporting_nodes, "no lead moves without a better node",
                 "[actors][fitness]") {
  SECTION("all are cordoned") {
    for (auto& x : facts)
      x.is_cordoned = true;
  }
  SECTION("most disks are full") {
    facts[1].is_disk_full = facts[2].is_disk_full = true;
    pass(1);
    CHECK(lacks_room(shard(0), seen_by(3)));
  }
  for (int second = 0; second < 20; ++second)
    CHECK(leaders_after(1) == "123123");
}

TEST_CASE_METHOD(reporting_nodes, "a cordoned node leads only if it must",
                 "[actors][fitness]") {
  facts[3].is_cordoned = true;
  CHECK(leaders_after(1) == "121122");
  cut(1, 2);
  CHECK(leaders_after(4) == "333333");
  CHECK(leaders_after(60) == "333333");
}

TEST_CASE_METHOD(reporting_nodes,
                 "a node whose fault keeps returning waits longer each time",
                 "[actors][fitness]") {
  for (int wait_s : {6, 10, 20, 40}) {
    facts[3].is_disk_full = true;
    CHECK(leaders_after(3) == "121122");
    facts[3].is_disk_full = false;
    for (int second = 1; second < wait_s; ++second)
      CHECK(leaders_after(1) == "121122");
    CHECK(leaders_after(1) == "123123");
  }
}

TEST_CASE_METHOD(reporting_nodes,
                 "a node is safe to stop if the rest can go on",
                 "[actors][fitness]") {
  const std::string lost = "shard 0 would lose its majority; node 3 ";
  CHECK(why_needed(1) == "");
  SECTION("lag") {
    auto first = shard(0);
    first.servers[2].match = raft_index{10};
    CHECK(actors::why_needed(1, {first}, seen_by(1))
          == lost + "has not caught up");
    CHECK(actors::why_needed(3, {first}, seen_by(1)) == "");
  }
  SECTION("another node stops") {
    view(1, 3).leaving = true;
    CHECK(why_needed(1) == lost + "is stopping");
  }
  SECTION("another node waits for its balancer, and then starts again") {
    facts[3].is_stopping = true;
    pass(1);
    CHECK(why_needed(1) == lost + "is stopping");
    checks[3] = self_check{3};
    facts[3].is_stopping = facts[3].is_serving = false;
    pass(3);
    CHECK(why_needed(1) == lost + "is starting");
  }
  SECTION("full disks") {
    facts[3].is_disk_full = true;
    pass(1);
    CHECK(why_needed(1) == lost + "has a full disk");
    facts[1].is_disk_full = true;
    pass(1);
    CHECK(why_needed(1) == "");
  }
  SECTION("a link") {
    cut(2, 3);
    pass(1);
    CHECK(why_needed(1) == "the other nodes lack links to each other");
  }
}

TEST_CASE_METHOD(
  reporting_nodes,
  "a node may be removed if the remaining voters have a working majority",
  "[actors][fitness]") {
  auto first = shard(0);
  auto refusal = [&](uint64_t id) {
    pass(1);
    return actors::why_needed(id, {first}, seen_by(1), departure::removal);
  };
  const std::string lost = "shard 0 would lose its majority; node 3 ";
  CHECK(refusal(2) == "");
  SECTION("a node is down") {
    cut(1, 3);
    CHECK(refusal(2) == lost + "is away");
    facts[2].is_disk_full = true;
    CHECK(refusal(3) == "");
  }
  SECTION("a node was rolled back") {
    facts[3].rolled_back_shards = 1;
    CHECK(refusal(2) == lost + "has not caught up");
  }
  SECTION("a node has diverged") {
    facts[3].has_diverged = true;
    CHECK(refusal(2) == lost + "has diverged");
  }
  SECTION("a node was wiped") {
    view(1, 3).server = storage::server_id(3, 7);
    CHECK(refusal(2) == lost + "has not caught up");
    CHECK(refusal(3) == "");
    CHECK(why_majority_is_lost({first}, seen_by(1)) == "");
    first.servers.erase(first.servers.begin() + 1);
    CHECK(
      why_majority_is_lost({first}, seen_by(1))
        .starts_with("shard 0 has lost its majority with the data of node 3."));
  }
  SECTION("one of two may be removed, but not stopped") {
    first.servers.pop_back();
    CHECK(refusal(2) == "");
    CHECK(actors::why_needed(2, {first}, seen_by(1)) != "");
  }
}

TEST_CASE_METHOD(reporting_nodes, "leads come to rest with any mix of faults",
                 "[actors][fitness]") {
  auto mix = GENERATE(range(0U, 128U));
  CAPTURE(mix);
  for (uint64_t id : ids) {
    facts[id].is_disk_full = (mix >> id & 1) != 0;
    facts[id].is_cordoned = (mix >> (id + 3) & 1) != 0;
  }
  if (mix % 2 == 1)
    cut(1, 2);
  for (int second = 0; second < 8; ++second)
    leaders_after(1);
  auto settled = leaders;
  CHECK(leaders_after(1) == settled);
}

TEST_CASE_METHOD(reporting_nodes, "a failed hand-over tries another node next",
                 "[actors][fitness]") {
  facts[1].is_cordoned = true;
  pass(1);
  CHECK(wanted_leader(shard(0), seen_by(1)).server == 2);
  CHECK(wanted_leader(shard(0), seen_by(1), 2).server == 3);
}

TEST_CASE_METHOD(reporting_nodes,
                 "a node is isolated only if another one is better off",
                 "[actors][fitness]") {
  facts[1].shards_with_leader = 0b011;
  facts[2].shards_with_leader = 0b110;
  facts[3].shards_with_leader = 0b010;
  pass(1);
  CHECK_FALSE(is_isolated(shard(0), seen_by(1)));
  CHECK(is_isolated(shard(0), seen_by(3)));
}

TEST_CASE_METHOD(reporting_nodes,
                 "a wrong clock gets no lead while the third node is down",
                 "[actors][fitness]") {
  facts[3].wall_ms = 600'000;
  pass(GENERATE(0, 5));
  cut(1, 2);
  cut(3, 2);
  leaders = "113113";
  CHECK(leaders_after(5) == "111111");
  for (uint64_t restarted : {3, 1, 3}) {
    checks[restarted] = self_check{restarted};
    checks[4 - restarted].hear(restarted,
                               checks[restarted].check(facts[restarted]), 0);
    CHECK(leaders_after(0) == "111111");
    for (int second = 0; second < 10; ++second)
      CHECK(leaders_after(1) == "111111");
  }
}

TEST_CASE_METHOD(reporting_nodes,
                 "only an unfit node hurries to offer its leads",
                 "[actors][fitness]") {
  std::vector led{shard(1), shard(2)};
  for (auto& x : led)
    x.term = raft_term{1};
  auto times_of_offers = [&](bool may_spread) {
    lead_balancer balancer;
    std::vector<int64_t> times;
    for (int64_t ms = 0; ms < 4'000; ms += 100) {
      auto plan = balancer.next(led, seen_by(1), may_spread, ms);
      CHECK(plan.has_work);
      times.insert(times.end(), plan.offers.size(), ms);
    }
    return times;
  };
  CHECK(times_of_offers(false).empty());
  CHECK(times_of_offers(true) == std::vector<int64_t>{2'000, 2'500});
  facts[1].is_cordoned = true;
  pass(1);
  CHECK(times_of_offers(false) == std::vector<int64_t>{0, 0, 2'000, 2'000});
}

TEST_CASE_METHOD(
  reporting_nodes,
  "the room of a majority counts only the nodes that can be reached",
  "[actors][cluster][fitness]") {
  for (uint64_t id : ids)
    facts[id].free_bytes = 10 * id;
  pass(1);
  CHECK(room_of_voters(shard(0), seen_by(3)).least == 10);
  CHECK(room_of_voters(shard(0), seen_by(3)).majority == 20);
  cut(2, 3);
  CHECK(room_of_voters(shard(0), seen_by(3)).majority == 10);
  cut(1, 3);
  CHECK(room_of_voters(shard(0), seen_by(3)).majority == 0);
}

} // namespace eventd::actors
