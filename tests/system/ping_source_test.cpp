// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <chrono>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "storage/model/calendar.hpp"
#include "tests/system/cluster.hpp"

/// A PingSource whose node dies: each tick is stored once.
namespace eventd::tests {

namespace {

using namespace std::chrono_literals;
namespace json = boost::json;

const std::string ticks_channel = "test/ticks";

/// A PingSource that sends an event each second.
tools::http_request each_second() {
  json::object body{{"apiVersion", "sources.knative.dev/v1"},
                    {"kind", "PingSource"},
                    {"metadata", {{"name", "clock"}, {"namespace", "test"}}},
                    {"spec",
                     {{"schedule", "* * * * * *"},
                      {"sink",
                       {{"ref",
                         {{"apiVersion", "messaging.knative.dev/v1"},
                          {"kind", "Channel"},
                          {"name", "ticks"}}}}}}}};
  return {"POST",
          "/apis/sources.knative.dev/v1/namespaces/test/pingsources",
          {{"Content-Type", "application/json"}},
          json::serialize(body)};
}

/// Returns the time of each stored tick, in seconds since 1970.
std::vector<int64_t> ticks_in(const std::vector<stored_event>& events) {
  std::vector<int64_t> ticks;
  for (const auto& x : events) {
    INFO(x.line);
    CHECK(text_at(x.line, "/type") == "dev.knative.sources.ping");
    auto at_ms = parse_rfc3339(text_at(x.line, "/time"));
    REQUIRE(at_ms);
    ticks.push_back(*at_ms / 1'000);
  }
  return ticks;
}

using reading = std::function<std::vector<stored_event>()>;

/// Waits until the ticks of this many seconds from now on are stored.
void await_ticks(const reading& read, int seconds) {
  using clock = std::chrono::system_clock;
  auto until = clock::to_time_t(clock::now()) + seconds;
  std::this_thread::sleep_until(clock::from_time_t(until));
  std::vector<int64_t> ticks;
  auto came = eventually([&] {
    ticks = ticks_in(read());
    return !ticks.empty() && ticks.back() >= until;
  });
  INFO("the last of " << ticks.size() << " ticks is "
                      << (ticks.empty() ? 0 : until - ticks.back())
                      << " s too old");
  REQUIRE(came);
}

void check_no_gap(const reading& read) {
  auto ticks = ticks_in(read());
  for (size_t i = 1; i < ticks.size(); ++i) {
    INFO("tick " << i << " of " << ticks.size());
    CHECK(ticks[i] == ticks[i - 1] + 1);
  }
}

} // namespace

TEST_CASE("a PingSource misses no tick while its node is dead",
          "[system][source][ping]") {
  eventd_node node;
  node.create_channel(ticks_channel);
  auto made = node.send(each_second());
  INFO(made.body);
  REQUIRE(made.status == 201);
  auto read = [&] { return node.read_all(ticks_channel); };
  await_ticks(read, 2);
  for (auto pause : {0s, 4s}) {
    node.kill();
    std::this_thread::sleep_for(pause);
    node.start();
    await_ticks(read, 2);
  }
  check_no_gap(read);
}

TEST_CASE("a PingSource misses no tick when the leader dies",
          "[system][cluster][source][ping][.soak]") {
  cluster nodes;
  nodes.create_channel(ticks_channel);
  auto made = nodes.send(each_second());
  INFO(made.body);
  // It is 409 if the answer to the first try was lost.
  REQUIRE((made.status == 201 || made.status == 409));
  auto read = [&] { return nodes.read_all(ticks_channel); };
  await_ticks(read, 2);
  for (int i = 0; i < 2; ++i) {
    auto leader = nodes.leader_of_channel(ticks_channel);
    nodes.kill(leader);
    await_ticks(read, 2);
    nodes.start(leader);
    nodes.wait_ready(leader);
    nodes.wait_healthy();
  }
  INFO(nodes.last_words());
  check_no_gap(read);
}

} // namespace eventd::tests
