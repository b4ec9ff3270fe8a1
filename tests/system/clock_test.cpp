// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <atomic>
#include <iostream>
#include <memory>
#include <thread>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/net/clock.hpp"
#include "storage/model/calendar.hpp"
#include "tests/fixtures/soak.hpp"
#include "tests/system/fake_clock.hpp"
#include "tests/system/leader_watch.hpp"
#include "tests/system/sink.hpp"
#include "tests/system/trial.hpp"

/// Wall clocks that jump. Windows, retention and retries go by clocks
/// that do not.
namespace eventd::tests {

namespace {

using namespace std::chrono_literals;
using clock = std::chrono::steady_clock;

const std::string clock_channel = "test/clock";

/// Retention looks at the channel each 12 s, a tenth of its age.
constexpr auto retention_look = 13s;

/// One node of no cluster whose clock can be set, with a channel.
struct clock_world {
  clock_world() {
    auto made = nodes->send(channel_request(
      clock_channel, {{"retention-age", "PT2M"}, {"dedup-window", "PT10M"}}));
    REQUIRE(made.status == 201);
  }

  tools::http_answer publish(const std::string& id) {
    auto given = nodes->send(binary_event(clock_channel, id));
    INFO(given.body);
    CHECK(given.status == 202);
    return given;
  }

  /// When eventd says that the event was stored. Unit: ms since 1970.
  int64_t stored_at(size_t offset) {
    auto events = nodes->read_all(clock_channel);
    REQUIRE(events.size() > offset);
    auto text = text_at(events[offset].line, "/eventdtime");
    auto at = parse_rfc3339(text);
    INFO(events[offset].line);
    REQUIRE(at);
    return *at;
  }

  void restart() {
    REQUIRE(nodes->stop(1) == 0);
    nodes->start(1);
    nodes->wait_ready(1);
  }

  /// All is there, and is known to be.
  void check_kept(size_t events) {
    std::this_thread::sleep_for(retention_look);
    CHECK(nodes->read_all(clock_channel).size() == events);
    for (size_t i = 0; i < events; ++i)
      CHECK(publish(std::to_string(i)).header("Eventd-Duplicates") == "1");
  }

  fake_clock time;
  std::unique_ptr<cluster> nodes = std::make_unique<cluster>(
    1, std::vector<std::string>{}, [this](cluster& x) {
      x.how(1).alone = true;
      x.how(1).environment = time.environment();
    });
};

/// Sets a clock to and fro, ten times a second. Threads: one of its own.
class strobe {
public:
  explicit strobe(fake_clock& time) : time_(time), thread_([this] { run(); }) {}

  ~strobe() {
    done_ = true;
    thread_.join();
    time_.set(0s);
  }

private:
  void run() {
    for (int i = 0; !done_; ++i) {
      time_.set(i % 2 == 0 ? 2s : -2s);
      std::this_thread::sleep_for(100ms);
    }
  }

  fake_clock& time_;
  std::atomic<bool> done_ = false;
  std::thread thread_;
};

} // namespace

TEST_CASE("after the machine's clock was set right, events have the right time "
          "and are found by it",
          "[system][clock]") {
  clock_world world;
  world.time.set(1h);
  world.publish("0");
  std::this_thread::sleep_for(2s); // The node looks at its clock each second.
  world.time.set(0s);
  auto corrected = runtime::wall_ms();
  world.publish("1");
  auto check = [&] {
    CHECK(world.stored_at(0) - corrected > 55 * 60'000);
    CHECK(std::abs(world.stored_at(1) - corrected) < 10'000);
    auto path = "/v1/namespaces/test/channels/clock/events?from="
                + to_rfc3339(corrected);
    auto found = world.nodes->send({"GET", path, {}, {}});
    CHECK(found.header("Eventd-Next-Offset") == "2");
    CHECK(found.body.find(R"("id":"1")") != std::string::npos);
    CHECK(found.body.find(R"("id":"0")") == std::string::npos);
  };
  check();
  CHECK(eventually([&] {
    return world.nodes->log_of(1).find("the machine's clock went back by")
           != std::string::npos;
  }));
  world.restart();
  check();
}

TEST_CASE(
  "an hour's jump of the wall clock expires no event and no dedup window",
  "[system][clock][.soak]") {
  clock_world world;
  world.publish("0");
  world.time.set(1h);
  world.publish("1");
  // The clock did jump.
  CHECK(world.stored_at(1) - world.stored_at(0) > 55 * 60'000);
  world.check_kept(2);
  world.time.set(-1h);
  world.publish("2");
  world.check_kept(3);
  // A start with a wrong clock, and one after it was set right.
  world.time.set(1h);
  world.restart();
  world.publish("3");
  world.check_kept(4);
  world.time.set(0s);
  world.restart();
  world.publish("4");
  world.check_kept(5);
}

TEST_CASE("retries keep their schedule while the wall clock jumps to and fro",
          "[system][clock][alone][.soak]") {
  http_sink sink{[](const delivery&, size_t) { return answer(503); }};
  clock_world world;
  world.nodes->create_subscription(
    {"all",
     clock_channel,
     sink.url(),
     {{"retry", 4}, {"backoffPolicy", "linear"}, {"backoffDelay", "PT1S"}}});
  {
    strobe jumps{world.time};
    world.publish("0");
    REQUIRE(sink.wait_count(5));
    std::this_thread::sleep_for(3s);
  }
  auto seen = sink.seen();
  REQUIRE(seen.size() == 5);
  for (size_t i = 1; i < seen.size(); ++i) {
    auto waited = seen[i].at - seen[i - 1].at;
    auto wanted = std::chrono::seconds{i};
    std::cout
      << "attempt " << i + 1 << " after "
      << std::chrono::duration_cast<std::chrono::milliseconds>(waited).count()
      << " ms\n";
    // A fifth of jitter, and a busy machine.
    CHECK(waited >= wanted * 8 / 10);
    CHECK(waited <= wanted * 12 / 10 + 1s);
  }
}

TEST_CASE("a cluster whose clocks differ by hours and jump elects nobody and "
          "loses nothing",
          "[system][clock][cluster][alone][.soak]") {
  fake_clock times[3];
  trial world{"clocks of three nodes", {.prepare = [&](cluster& nodes) {
                for (size_t n = 1; n <= nodes.size(); ++n)
                  nodes.how(n).environment = times[n - 1].environment();
              }}};
  auto& nodes = world.nodes();
  auto shard = nodes.shard_of(world.channel());
  wait_settled(nodes, shard);
  leader_watch watch{nodes, shard, {1, 2, 3}};
  times[0].set(1h);
  times[1].set(-1h);
  {
    strobe jumps{times[2]};
    watch.look_until(clock::now() + usual_or_long(10s, 30s));
  }
  INFO(watch.text());
  CHECK(watch.changes() == 0);
  // The leader's death among such clocks is one like any other.
  auto leader = world.leader();
  nodes.kill(leader);
  CHECK(world.progresses(50, 8s));
  nodes.start(leader);
  nodes.wait_ready(leader);
  nodes.wait_healthy();
  world.settle();
}

} // namespace eventd::tests
