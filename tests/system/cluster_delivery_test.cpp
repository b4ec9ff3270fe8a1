// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What of deliveries outlives the node that leads the channel.

#include <algorithm>
#include <string>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/system/cluster.hpp"
#include "tests/system/leader_watch.hpp"
#include "tests/system/load.hpp"
#include "tests/system/sink.hpp"

namespace eventd::tests {

namespace {

namespace json = boost::json;

const std::string moving_channel = "test/a";

/// A figure of `status.eventd` of the subscription "test/s".
std::string delivery_figure(const cluster& nodes, const std::string& key) {
  auto given
    = nodes.send({"GET", resource_path("subscriptions", "test/s"), {}, {}});
  return given.status == 200
           ? text_at(json::parse(given.body), "/status/eventd/" + key)
           : std::string{};
}

void publish(const cluster& nodes, const std::string& id) {
  REQUIRE(nodes.send(binary_event(moving_channel, id)).status == 202);
}

} // namespace

TEST_CASE(
  "attempts and the decision for a dead letter survive the death of the leader",
  "[system][cluster][delivery]") {
  http_sink dead;
  http_sink sink{
    [](auto& x, size_t) { return answer(x.id == "poison" ? 500 : 202); }};
  cluster nodes{3, busy_machine_flags()};
  nodes.create_channel(moving_channel);
  wait_settled(nodes, nodes.shard_of(moving_channel));
  nodes.create_subscription(
    {"s",
     moving_channel,
     sink.url(),
     {{"retry", 3},
      {"backoffPolicy", "linear"},
      {"backoffDelay", "PT2S"},
      {"deadLetterSink", json::object{{"uri", dead.url()}}}},
     {{"start", "earliest"}, {"ordering", "ordered"}}});
  publish(nodes, "poison");
  // After the second attempt, 4 s before the third.
  REQUIRE(sink.wait_count(2));
  INFO(nodes.last_words());
  REQUIRE(eventually(
    [&] { return delivery_figure(nodes, "attemptsFailed") == "2"; }));
  auto first = nodes.leader_of_channel(moving_channel);
  nodes.kill(first);
  REQUIRE(dead.wait_count(1, patience));
  // The one whose outcome was not committed yet is made again.
  auto attempts = sink.count_of("poison");
  CHECK(attempts >= 4);
  CHECK(attempts <= 5);
  REQUIRE(eventually([&] { return delivery_figure(nodes, "offset") == "1"; }));
  nodes.start(first);
  nodes.wait_ready(first);
  nodes.wait_healthy();
  nodes.kill(nodes.leader_of_channel(moving_channel));
  publish(nodes, "after");
  REQUIRE(eventually([&] { return sink.has("after"); }));
  CHECK(sink.count_of("poison") == attempts);
  CHECK(dead.ids() == std::vector<std::string>{"poison"});
}

TEST_CASE("a memory channel begins a new life at another leader, and its "
          "subscription follows it",
          "[system][cluster][delivery]") {
  http_sink sink;
  cluster nodes{3, busy_machine_flags()};
  nodes.create_channel(moving_channel, {{"durability", "memory"}});
  wait_settled(nodes, nodes.shard_of(moving_channel));
  nodes.create_subscription(
    {"s", moving_channel, sink.url(), {}, {{"start", "earliest"}}});
  for (auto id : {"1", "2", "3"})
    publish(nodes, id);
  REQUIRE(sink.wait_distinct(3));
  nodes.kill(nodes.leader_of_channel(moving_channel));
  publish(nodes, "later");
  INFO(nodes.last_words());
  CHECK(eventually([&] { return sink.has("later"); }));
  auto kept = nodes.read_all(moving_channel);
  REQUIRE(kept.size() == 1);
  CHECK(kept[0].id == "later");
  CHECK(kept[0].offset == 0);
}

TEST_CASE("a planned change of leader delivers nothing again",
          "[system][cluster][delivery][alone][.soak]") {
  http_sink sink{{}, false};
  cluster nodes;
  nodes.create_channel(moving_channel);
  auto shard = nodes.shard_of(moving_channel);
  wait_settled(nodes, shard);
  nodes.create_subscription(
    {"s", moving_channel, sink.url(), {}, {{"start", "earliest"}}});
  load clients{nodes.urls(), moving_channel, {.publishers = 1, .readers = 0}};
  for (size_t round = 1; round <= 3; ++round) {
    // A stop hands the lead over, and the balance hands it back.
    auto leader = nodes.leader_of(shard);
    REQUIRE(sink.wait_distinct(sink.distinct() + 100));
    CHECK(nodes.stop(leader) == 0);
    nodes.start(leader);
    nodes.wait_ready(leader);
    wait_settled(nodes, shard);
  }
  clients.stop_publishers();
  auto stored = nodes.read_all(moving_channel).size();
  INFO(nodes.last_words());
  REQUIRE(sink.wait_distinct(stored));
  CHECK(sink.count() - sink.distinct() == 0);
}

} // namespace eventd::tests
