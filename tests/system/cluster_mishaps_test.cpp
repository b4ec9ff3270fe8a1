// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Restored disks, wrong clocks, and mistakes of the operator.

#include <thread>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/system/cluster.hpp"
#include "tests/system/fake_clock.hpp"

namespace eventd::tests {

namespace {

using namespace std::chrono_literals;

struct mishap_cluster {
  mishap_cluster() { nodes.create_channel(channel); }

  void publish(int count) {
    for (int i = 0; i < count; ++i) {
      auto id = std::to_string(published++);
      auto data = '"' + std::string(8'000, 'x') + '"';
      REQUIRE(nodes.send(binary_event(channel, id, data)).status == 202);
    }
  }

  bool logs(size_t n, const std::string& text) const {
    return eventually([&] { return lines_with(nodes.log_of(n), {text}) > 0; });
  }

  bool shows(size_t n, const std::string& pointer,
             const std::string& text) const {
    return eventually([&] {
      auto view = nodes.view(n);
      return view && text_at(*view, pointer) == text;
    });
  }

  /// Afterwards, only node 1 runs, and only it has the newest events.
  /// @param restarted a node that restarts after the snapshot, or 0
  void roll_back_node_2(size_t restarted = 0) {
    publish(5);
    nodes.pause(2);
    std::filesystem::copy(nodes.data_dir(2), nodes.file("snapshot"),
                          std::filesystem::copy_options::recursive);
    nodes.go_on(2);
    nodes.kill(3);
    if (restarted != 0) {
      nodes.kill(restarted);
      nodes.start(restarted);
      nodes.wait_ready(restarted);
    }
    publish(20);
    nodes.kill(2);
    nodes.wipe(2);
    std::filesystem::rename(nodes.file("snapshot"), nodes.data_dir(2));
  }

  std::string back_up_node_1() const {
    auto file = nodes.file("backup").string();
    auto done = nodes.eventctl(1, {"backup", "--without-majority", file});
    INFO(done.err);
    REQUIRE(done.code == 0);
    return file;
  }

  finished remove(size_t n) const {
    return nodes.eventctl(1, {"cluster", "remove", std::to_string(n), "--yes"});
  }

  const std::string channel = "shop/orders";
  cluster nodes{3, busy_machine_flags()};
  size_t published = 0;
};

} // namespace

TEST_CASE_METHOD(
  mishap_cluster,
  "a node from a disk snapshot has no vote until it has caught up",
  "[system][cluster][rollback]") {
  roll_back_node_2();
  nodes.start(2);
  CHECK(shows(1, "/nodes/1/unfit/0/reason", "rolled-back"));
  // The two nodes without the events must not elect a leader.
  nodes.kill(1);
  nodes.start(3);
  std::this_thread::sleep_for(5s);
  CHECK(nodes.running(3).out().empty());
  nodes.start(1);
  nodes.wait_ready(2);
  nodes.wait_healthy(patience, 0);
  nodes.kill(1);
  publish(1);
  CHECK(nodes.read_all(channel).size() == published);
}

TEST_CASE_METHOD(
  mishap_cluster,
  "events that a cluster has lost without a witness can be recovered",
  "[system][cluster][rollback]") {
  roll_back_node_2(GENERATE(1, 2));
  CHECK(nodes.stop(1) == 0);
  nodes.start(2);
  nodes.start(3);
  nodes.wait_ready(2);
  nodes.wait_ready(3);
  REQUIRE(nodes.read_all(channel).size() < published);
  nodes.start(1);
  CHECK(logs(1, "Keep its data directory"));
  CHECK(shows(3, "/nodes/0/unfit/0/reason", "diverged"));
  CHECK(nodes.stop(1) == 0);
  nodes.start(1);
  CHECK(shows(1, "/nodes/0/unfit/0/reason", "diverged"));
  eventd_node restored{{"--restore", back_up_node_1()}};
  CHECK(restored.read_all(channel).size() == published);
  nodes.kill(1);
  nodes.wipe(1);
  nodes.start(1);
  nodes.wait_ready(1);
}

TEST_CASE_METHOD(mishap_cluster,
                 "a removal that would cost the majority is refused",
                 "[system][cluster][operator]") {
  nodes.pause(3);
  auto refused = remove(2);
  CHECK(refused.code != 0);
  INFO(refused.err);
  CHECK(lines_with(refused.err, {"cannot remove node 2"}) == 1);
  publish(1);
  nodes.kill(3);
  CHECK(lines_with(remove(1).err, {"would lose its majority; node 3 is away"})
        == 1);
  CHECK(remove(3).code == 0);
  publish(1);
}

TEST_CASE_METHOD(
  mishap_cluster,
  "a cluster that has lost its majority names a way out that works",
  "[system][cluster][operator]") {
  REQUIRE(remove(2).code == 0);
  nodes.kill(2);
  publish(20);
  nodes.kill(3);
  nodes.wipe(3);
  nodes.start(3);
  CHECK(logs(1, "has lost its majority with the data of node 3"));
  CHECK(lines_with(remove(3).err, {"backup --without-majority"}) == 1);
  nodes.how(1).flags = {"--restore", back_up_node_1()};
  nodes.kill(1);
  nodes.kill(3);
  for (size_t n = 1; n <= 3; ++n) {
    nodes.wipe(n);
    nodes.start(n);
    if (n > 1)
      REQUIRE(nodes.eventctl(1, {"cluster", "add", nodes.peer(n)}).code == 0);
    nodes.wait_ready(n);
  }
  nodes.kill(1);
  publish(1);
  CHECK(nodes.read_all(channel).size() == published);
}

TEST_CASE_METHOD(mishap_cluster,
                 "timers wait while two nodes disagree about the time",
                 "[system][cluster][clock]") {
  auto delay = [this](const std::string& by) {
    auto request = binary_event(channel, by);
    request.headers.emplace_back("Eventd-Delay", by);
    REQUIRE(nodes.send(request).status == 202);
  };
  delay("1h");
  for (size_t n = 1; n <= 3; ++n)
    nodes.kill(n);
  fake_clock wrong;
  wrong.set(2h);
  nodes.how(1).environment = wrong.environment();
  nodes.start(1);
  nodes.start(2);
  CHECK(logs(1, "timers and expiry wait"));
  publish(1);
  nodes.start(3);
  delay("2s");
  CHECK(eventually([&] { return nodes.read_all(channel).back().id == "2s"; }));
  CHECK(nodes.read_all(channel).size() == 2);
}

TEST_CASE("the election timeout can be changed node by node",
          "[system][cluster][operator][alone][.soak]") {
  cluster nodes{3, {"--shards", "3"}, [](cluster& all) {
                  for (size_t n = 1; n <= 3; ++n)
                    all.how(n).flags = {"--election-timeout-ms", "4000",
                                        "--heartbeat-ms", "1900"};
                }};
  for (size_t n : {2, 3}) {
    CHECK(nodes.stop(n) == 0);
    nodes.how(n).flags = {};
    nodes.start(n);
    nodes.wait_ready(n);
    REQUIRE(eventually([&] { return nodes.leader_of(n - 1) == n; }));
  }
  CHECK(lines_with(nodes.log_of(1), {"has --election-timeout-ms 400,"}) == 2);
  REQUIRE(eventually([&] { return nodes.leader_of(0) == 1; }));
  auto before = lines_with(nodes.logs(), {"shard 0: elected"});
  std::this_thread::sleep_for(6s);
  CHECK(lines_with(nodes.logs(), {"shard 0: elected"}) == before);
}

} // namespace eventd::tests
