// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a REPLICA catches up over a link that takes time.

#include <deque>

#include <catch2/generators/catch_generators.hpp>

#include "actors/log/replica/send_window.hpp"
#include "tests/actors/log/replica/replica_group.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

TEST_CASE("a window grows until round trips take longer", "[replica]") {
  send_window window{400};
  auto after = [&](int rounds, int64_t round_trip_ms) {
    for (int i = 0; i < rounds; ++i)
      window.on_arrival(window.bytes(), round_trip_ms);
    return window.bytes();
  };
  CHECK(after(1, 10) == send_window::bytes_min * 3 / 2);
  CHECK(after(20, 110) == send_window::bytes_max);
  CHECK(after(1, 111) == send_window::bytes_max / 2);
  window.on_arrival(0, 111);
  CHECK(after(1, 10) == send_window::bytes_max / 4);
  // The delay stays, so it is not the window's fault.
  CHECK(after(20, 200) == send_window::bytes_max);
  CHECK(after(20, 1'000) == send_window::bytes_min);
}

TEST_CASE_METHOD(
  replica_group,
  "a far follower catches up at the speed of its link, and heartbeats pass",
  "[actors][replica][group]") {
  constexpr size_t round_trip_ms = 150;
  constexpr size_t bytes_per_ms = 2'000;
  const auto entries = GENERATE(size_t{100}, size_t{3'000});
  const size_t missed_bytes = 6'000'000;
  auto& leader = elect();
  auto& far = other(leader);
  auto term = status(leader).term;
  crash(far);
  for (size_t i = 0; i < entries; ++i)
    REQUIRE(put(leader, "k" + std::to_string(i), missed_bytes / entries).code()
            == ec::none);
  std::deque<std::pair<size_t, storage::raft_packet>> link;
  size_t now_ms = 0;
  size_t busy_until_ms = 0;
  size_t longest_wait_ms = 0;
  size_t carried_bytes = 0;
  passes = [&](const storage::raft_packet& x) {
    if (x.to != far.id())
      return true;
    auto bytes = storage::encode(x).size();
    carried_bytes += bytes;
    busy_until_ms = std::max(busy_until_ms, now_ms) + bytes / bytes_per_ms;
    longest_wait_ms = std::max(longest_wait_ms, busy_until_ms - now_ms);
    link.emplace_back(busy_until_ms + round_trip_ms, x);
    return false;
  };
  far.start(7);
  for (; now_ms < missed_bytes / bytes_per_ms + 10 * round_trip_ms;
       now_ms += 10) {
    for (; !link.empty() && link.front().first <= now_ms; link.pop_front())
      far.receive(link.front().second);
    advance(10);
  }
  passes = nullptr;
  CHECK(status(far).applied == status(leader).applied);
  CHECK(status(leader).term == term);
  CHECK(carried_bytes < missed_bytes + missed_bytes / 10);
  CHECK(longest_wait_ms < 400);
  check_alive();
}

TEST_CASE_METHOD(replica_group,
                 "a shard wants more entries while its majority is far away",
                 "[actors][replica][group]") {
  auto& leader = elect();
  std::deque<storage::raft_packet> link;
  std::vector<replica_node*> far;
  passes = [&](const storage::raft_packet& x) {
    auto is_near = std::ranges::count(far, x.from, &replica_node::id) == 0;
    if (!is_near)
      link.push_back(x);
    return is_near;
  };
  auto pass_round_trips = [&] {
    for (int i = 0; i < 40; ++i) {
      auto arriving = std::exchange(link, {});
      advance(10);
      for (const auto& x : arriving)
        leader.receive(x);
    }
  };
  auto wants_more = [&](size_t entries) {
    pass_round_trips();
    auto first = put(leader, "k");
    while (--entries > 0)
      put(leader, "k");
    pass_round_trips();
    REQUIRE(first.code() == ec::none);
    return first.value().wants_more;
  };
  CHECK_FALSE(wants_more(1));
  far.push_back(&other(leader));
  CHECK_FALSE(wants_more(1));
  far.push_back(&other(leader, 1));
  CHECK(wants_more(1));
  CHECK_FALSE(wants_more(limits::shard_inflight_entries_max / 2));
  far.clear();
  CHECK_FALSE(wants_more(1));
  passes = nullptr;
  check_alive();
}
