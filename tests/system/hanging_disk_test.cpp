// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <future>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/system/cluster.hpp"

namespace eventd::tests {

// An idle I/O thread syncs by itself, so the write that hangs is its own.
TEST_CASE("disks that hang stop neither /livez nor heartbeats",
          "[system][cluster][disk][alone]") {
  using namespace std::chrono_literals;
  const std::string channel = "test/a";
  auto size = GENERATE(size_t{1}, size_t{3});
  cluster nodes{size,
                {"--io-threads", "1", "--election-timeout-ms", "1000"},
                [size](cluster& x) { x.how(1).alone = size == 1; },
                "eventd_faulty"};
  nodes.create_channel(channel);
  auto leader = size == 1 ? 1 : nodes.leader_of_channel(channel);
  auto client_of = [&](size_t n) {
    return tools::http_client{*tools::parse_url(nodes.url(n)),
                              {5s, 30s, nullptr}};
  };
  auto status_of = [](const auto& answer) {
    return answer ? static_cast<int>(answer->status) : 0;
  };
  auto tell_disks = [&](const std::string& line) {
    for (size_t n = 1; n <= size; ++n)
      nodes.fault(n, line);
    for (size_t n = 1; n <= size; ++n)
      REQUIRE(eventually([&] {
        return nodes.log_of(n).find(line + ": done") != std::string::npos;
      }));
  };
  auto publisher = client_of(leader);
  for (int i = 0; i < 20; ++i)
    REQUIRE(status_of(publisher.send(binary_event(channel, std::to_string(i))))
            == 202);
  auto term_at = [&](size_t n) {
    auto view = nodes.view(n);
    REQUIRE(view.has_value());
    return text_at(*view, "/shards/" + std::to_string(nodes.shard_of(channel))
                            + "/term");
  };
  auto term = size == 1 ? "" : term_at(leader);

  tell_disks("delay-syncs 600000");
  auto last = std::async(std::launch::async, [&] {
    return status_of(publisher.send(binary_event(channel, "last")));
  });
  // Longer than any follower would wait for a heartbeat.
  for (int round = 0; round < 25; ++round) {
    CHECK(last.wait_for(100ms) == std::future_status::timeout);
    for (size_t n = 1; n <= size; ++n)
      CHECK(status_of(client_of(n).send({"GET", "/livez", {}, {}})) == 200);
  }
  for (size_t n = 1; size > 1 && n <= size; ++n)
    CHECK(term_at(n) == term);
  tell_disks("delay-syncs 0");
  CHECK(last.get() == 202);
}

TEST_CASE("a node whose disk hangs says so, and the others take its events",
          "[system][cluster][disk][alone]") {
  using namespace std::chrono_literals;
  const std::string channel = "test/a";
  cluster nodes{3, {"--shards", "2"}, {}, "eventd_faulty"};
  nodes.create_channel(channel);
  auto sick = nodes.leader_of_channel(channel);
  auto sound = nodes.other_than({sick});
  nodes.fault(sick, "delay-syncs 600000");
  REQUIRE(eventually([&] {
    return nodes.log_of(sick).find("600000: done") != std::string::npos;
  }));
  CHECK(nodes.send(binary_event(channel, "1")).status == 202);
  CHECK(eventually([&] {
    auto view = nodes.view(sound);
    auto row = "/nodes/" + std::to_string(sick - 1);
    return view && text_at(*view, row + "/disk") == "stalled"
           && text_at(*view, row + "/leads") == "0"
           && text_at(*view, "/shards/0/health") == "degraded";
  }));
  tools::http_client client{*tools::parse_url(nodes.url(sick)),
                            {5s, 30s, nullptr}};
  auto ready = client.send({"GET", "/readyz", {}, {}});
  REQUIRE(ready.has_value());
  CHECK(ready->status == 503);
  CHECK(ready->body.find("the disk is stalled") != std::string::npos);
  nodes.fault(sick, "delay-syncs 0");
  nodes.wait_ready(sick);
  nodes.wait_healthy();
  CHECK(nodes.read_all(channel).size() == 1);
}

TEST_CASE("a node whose disk hangs refuses a backup, and ends on SIGTERM",
          "[system][disk]") {
  using namespace std::chrono_literals;
  cluster nodes{
    1, {}, [](cluster& x) { x.how(1).alone = true; }, "eventd_faulty"};
  auto logs = [&](const char* text) {
    return eventually(
      [&] { return nodes.log_of(1).find(text) != std::string::npos; });
  };
  nodes.create_channel("test/a");
  nodes.fault(1, "delay-syncs 600000");
  REQUIRE(logs("600000: done"));
  tools::http_client client{*tools::parse_url(nodes.url(1)), {5s, 1s, nullptr}};
  CHECK_FALSE(client.send(binary_event("test/a", "1")).has_value());
  REQUIRE(logs("the disk is stalled"));
  auto backup = nodes.eventctl(1, {"backup", nodes.file("backup").string()});
  CHECK(backup.err.find("the disk is stalled") != std::string::npos);
  CHECK(nodes.stop(1) == 3);
}

} // namespace eventd::tests
