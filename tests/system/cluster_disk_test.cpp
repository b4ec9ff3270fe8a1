// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <iostream>
#include <iterator>
#include <set>
#include <string>
#include <thread>

#include <catch2/catch_test_macros.hpp>

#include "storage/model/limits.hpp"
#include "tests/fixtures/soak.hpp"
#include "tests/system/small_disk.hpp"
#include "tests/system/trial.hpp"

/// Disks that forget, fail, are slow or full, under a cluster that works.

namespace eventd::tests {

namespace {

using namespace std::chrono_literals;
using clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

/// 128 and SIGKILL; what runtime/node ends with when it can not go on.
constexpr int exit_killed = 137;
constexpr int stopped_hard = 3;

/// A node whose disk failed is gone at the latest. Sanitizers and what else
/// runs on the machine slow it down.
constexpr milliseconds fail_stop_max{is_sanitized ? 10'000 : 1'000};

constexpr milliseconds back_max{10'000};

constexpr uint64_t mebibyte = uint64_t{1} << 20;
constexpr uint64_t node_disk_bytes = 400 * mebibyte;

/// Free where publishing must stop, and where followers stop too.
constexpr auto too_full_to_publish = limits::disk_reserve_bytes - 4 * mebibyte;
constexpr auto full
  = limits::disk_reserve_bytes - limits::disk_in_flight_bytes - 4 * mebibyte;

const trial_options faulty{.program = "eventd_faulty"};

void cut_power(cluster& nodes, size_t n, uint64_t torn = 0) {
  nodes.fault(n, "cut " + std::to_string(torn));
  INFO("node " << n << "\n" << nodes.last_words());
  CHECK(nodes.wait_end(n, back_max) == exit_killed);
}

/// Each time some more bytes of what was not synced survive.
void cut_all(size_t rounds, milliseconds limit) {
  trial world{"all nodes lose their power", faulty};
  auto& nodes = world.nodes();
  for (size_t round = 0; round < rounds; ++round) {
    for (size_t n = 1; n <= nodes.size(); ++n)
      nodes.fault(n, "cut " + std::to_string(round * 1'717));
    for (size_t n = 1; n <= nodes.size(); ++n)
      CHECK(nodes.wait_end(n, limit) == exit_killed);
    for (size_t n = 1; n <= nodes.size(); ++n)
      nodes.start(n);
    CHECK(world.progresses(50, limit));
    for (size_t n = 1; n <= nodes.size(); ++n)
      nodes.wait_ready(n);
    nodes.wait_healthy();
    CHECK(world.progresses(1'000, limit));
  }
  world.settle(short_trial_events);
}

void pause_kill(milliseconds length, size_t rounds) {
  trial world{"pauses and a loss of power", faulty};
  auto& nodes = world.nodes();
  world.deliver_first_events();
  for (size_t i = 0; i < rounds; ++i) {
    nodes.pause(1);
    std::this_thread::sleep_for(length);
    CHECK(world.progresses(100, back_max));
    cut_power(nodes, 2, i * 1'717);
    nodes.pause(3);
    nodes.go_on(1);
    nodes.start(2);
    std::this_thread::sleep_for(length);
    CHECK(world.progresses(100, back_max));
    nodes.go_on(3);
    nodes.wait_ready(2);
    nodes.wait_healthy();
  }
  world.settle();
}

void part_kill(milliseconds length, size_t rounds) {
  trial world{"partitions and a loss of power",
              {.own_net = true, .program = "eventd_faulty"}};
  auto& nodes = world.nodes();
  for (size_t i = 0; i < rounds; ++i) {
    world.isolate(1);
    std::this_thread::sleep_for(length);
    CHECK(world.progresses(100, back_max));
    cut_power(nodes, 2, i * 1'717);
    world.network().heal();
    world.isolate(3);
    nodes.start(2);
    std::this_thread::sleep_for(length);
    CHECK(world.progresses(100, back_max));
    world.network().heal();
    nodes.wait_ready(2);
    nodes.wait_healthy();
  }
  world.settle();
}

void slow_disk(milliseconds length) {
  trial world{"a disk that syncs in 200 ms", faulty};
  auto& nodes = world.nodes();
  auto slow = [&](size_t n) {
    nodes.fault(n, "delay-syncs 200");
    // Who is in its middle is done.
    std::this_thread::sleep_for(1s);
    auto from = clock::now();
    std::this_thread::sleep_for(length);
    auto to = clock::now();
    nodes.fault(n, "delay-syncs 0");
    nodes.wait_healthy();
    return std::pair{from, to};
  };
  auto begun = clock::now();
  std::this_thread::sleep_for(length);
  auto undisturbed = std::pair{begun, clock::now()};
  auto of_follower = slow(world.follower());
  auto of_leader = slow(world.leader());
  world.settle();
  auto p99 = [&](auto& span) { return world.p99(span.first, span.second); };
  std::cout << "p99 undisturbed " << p99(undisturbed).count()
            << " ms, with a slow follower " << p99(of_follower).count()
            << " ms, with a slow leader " << p99(of_leader).count() << " ms\n";
  // The contract's bounds, with room for a machine that does something else.
  CHECK((is_sanitized
         || p99(of_follower) <= std::max(150ms, 2 * p99(undisturbed))));
  CHECK((is_sanitized || p99(of_leader) <= 1'000ms));
}

/// The node must be gone before it could answer anyone.
void fail_stops(trial& world, size_t n, const std::string& fault) {
  auto& nodes = world.nodes();
  auto before = nodes.log_of(n).size();
  nodes.fault(n, fault);
  auto code = nodes.wait_end(n, fail_stop_max);
  auto words = nodes.log_of(n).substr(before);
  INFO("node " << n << ", " << fault << "\n" << words);
  CHECK(code == stopped_hard);
  CHECK(words.find("io_error") != words.npos);
  CHECK(words.find("the node stops") != words.npos);
  CHECK(world.progresses(50, back_max));
}

void fail_syncs(size_t rounds) {
  trial world{"fdatasync fails with EIO", faulty};
  for (size_t i = 0; i < rounds; ++i)
    for (std::string fault :
         {"fail-syncs 1", "fail-syncs always", "lose-sync"}) {
      auto leads = i % 2 == (fault == "lose-sync" ? 1 : 0);
      auto n = leads ? world.leader() : world.follower();
      fail_stops(world, n, fault);
      // Linux drops what it could not write, and a reader may see it or not.
      if (fault == "lose-sync")
        world.nodes().forget_unsynced(n);
      world.bring_back(n);
    }
  world.settle();
}

/// The same of a node that has nobody beside it.
void fail_syncs_alone() {
  const std::string channel = "test/a";
  cluster nodes{
    1, {}, [](cluster& x) { x.how(1).alone = true; }, "eventd_faulty"};
  nodes.create_channel(channel);
  tools::http_client client{*tools::parse_url(nodes.url(1)), {1s, 5s, nullptr}};
  std::set<std::string> acknowledged;
  size_t sent = 0;
  auto publish = [&] {
    auto id = std::to_string(sent++);
    auto given = client.send(binary_event(channel, id));
    auto stored = given && given->status == 202;
    if (stored)
      acknowledged.insert(id);
    return stored;
  };
  for (std::string fault : {"fail-syncs 1", "fail-syncs always", "lose-sync"}) {
    for (int i = 0; i < 100; ++i)
      REQUIRE(publish());
    auto before = nodes.log_of(1).size();
    nodes.fault(1, fault);
    REQUIRE(eventually([&] { return !publish(); }));
    auto code = nodes.wait_end(1, fail_stop_max);
    auto words = nodes.log_of(1).substr(before);
    INFO(fault << "\n" << words);
    CHECK(code == stopped_hard);
    CHECK(words.find("io_error") != words.npos);
    if (fault == "lose-sync")
      nodes.forget_unsynced(1);
    nodes.start(1);
    nodes.wait_ready(1);
    std::set<std::string> kept;
    for (auto& x : nodes.read_all(channel))
      kept.insert(x.id);
    std::set<std::string> lost;
    std::set_difference(acknowledged.begin(), acknowledged.end(), kept.begin(),
                        kept.end(), std::inserter(lost, lost.end()));
    std::cout << "a node alone, " << fault << ": sent " << sent
              << ", acknowledged " << acknowledged.size() << ", lost "
              << lost.size() << "\n"
              << std::flush;
    CHECK(lost.empty());
  }
}

bool reads(const cluster& nodes, size_t n, const std::string& channel) {
  auto path = tools::parse_channel(channel)->events_path() + "?limit=1";
  tools::http_client client{*tools::parse_url(nodes.url(n)), {1s, 5s, nullptr}};
  auto given = client.send({"GET", path, {}, {}});
  return given && given->status == 200;
}

void fill_disks(bool all, size_t rounds, milliseconds length) {
  temp_dir root;
  std::vector<std::unique_ptr<small_disk>> disks;
  for (size_t n = 1; n <= (all ? 3 : 1); ++n)
    disks.push_back(std::make_unique<small_disk>(
      root / ("data" + std::to_string(n)), node_disk_bytes));
  trial world{all ? "all disks are full" : "one disk is full",
              {.data_root = root.path(), .fills_disks = true}};
  auto& nodes = world.nodes();
  for (size_t i = 0; i < rounds; ++i) {
    auto refused = world.work().full();
    // All in step: leaders stop first. One alone: it does not even follow.
    for (auto& x : disks)
      x->fill(all ? too_full_to_publish : full);
    auto refuses = [&] { return world.work().full() > refused; };
    if (all || world.leader() == 1)
      CHECK(eventually(refuses, back_max));
    else
      CHECK(world.progresses(100, back_max));
    std::this_thread::sleep_for(1s);
    auto acknowledged = world.work().acknowledged();
    std::this_thread::sleep_for(length);
    if (all)
      CHECK(world.work().acknowledged() == acknowledged);
    for (auto& x : disks)
      CHECK(x->free_bytes() > full - 16 * mebibyte);
    for (size_t n = 1; n <= nodes.size(); ++n) {
      INFO("node " << n << "\n" << nodes.last_words());
      CHECK(nodes.is_running(n));
      CHECK(reads(nodes, n, world.channel()));
    }
    for (auto& x : disks)
      x->empty();
    CHECK(world.progresses(50, back_max));
    nodes.wait_healthy();
  }
  world.settle();
}

void break_disk(size_t rounds) {
  temp_dir root;
  small_disk disk{root / "data1", node_disk_bytes, small_disk::kind::image};
  trial world{"a disk becomes read-only", {.data_root = root.path()}};
  auto& nodes = world.nodes();
  for (size_t i = 0; i < rounds; ++i) {
    auto before = nodes.log_of(1).size();
    disk.break_down();
    auto code = nodes.wait_end(1, fail_stop_max + 1s);
    INFO(nodes.log_of(1));
    CHECK(code == stopped_hard);
    // ext4 says EIO for a sync then, and EROFS for what is new.
    CHECK(nodes.log_of(1).substr(before).find("io_error") != std::string::npos);
    CHECK(world.progresses(50, back_max));
    disk.replace();
    nodes.start(1);
    nodes.wait_ready(1, 60s);
    nodes.wait_healthy(60s);
  }
  world.settle();
}

} // namespace

TEST_CASE("what was acknowledged survives the power of all nodes",
          "[system][cluster][disk][alone]") {
  cut_all(2, patience);
}

TEST_CASE("a node whose disk does not sync stops, and comes back",
          "[system][cluster][disk][alone][.soak]") {
  fail_syncs(usual_or_long(2, 10));
}

TEST_CASE("an fsync error stops a node that is alone, and loses nothing that "
          "was acknowledged",
          "[system][disk]") {
  fail_syncs_alone();
}

TEST_CASE("full disks stop publishing and nothing else",
          "[system][cluster][disk][alone][.soak]") {
  fill_disks(true, usual_or_long(1, 3), usual_or_long(2s, 20s));
}

TEST_CASE("a slow disk is not felt on a follower, and costs a second at most "
          "on the leader",
          "[system][cluster][alone][.soak]") {
  slow_disk(usual_or_long(8s, 60s));
}

TEST_CASE("a cluster takes events within 10 s of each power failure",
          "[system][cluster][alone][.soak]") {
  cut_all(usual_or_long(4, 20), back_max);
}

TEST_CASE(
  "a node that lost its power and one that stood still lose nothing together",
  "[system][cluster][alone][.soak]") {
  pause_kill(5s, usual_or_long(1, 3));
  if (is_long_soak())
    pause_kill(30s, 2);
}

TEST_CASE(
  "a node that lost its power and one that was cut off lose nothing together",
  "[system][cluster][alone][.soak]") {
  part_kill(5s, usual_or_long(1, 3));
  if (is_long_soak())
    part_kill(30s, 2);
}

TEST_CASE("a node whose disk is full stays, and catches up when it has room",
          "[system][cluster][alone][.soak]") {
  fill_disks(false, usual_or_long(1, 3), usual_or_long(5s, 20s));
}

TEST_CASE("a node whose disk becomes read-only stops, and joins with a new one",
          "[system][cluster][alone][.soak]") {
  break_disk(usual_or_long(1, 3));
}

} // namespace eventd::tests
