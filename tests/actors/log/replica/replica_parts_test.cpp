// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>

#include "actors/base/stats/copy_traffic.hpp"
#include "actors/log/replica/held_rows.hpp"
#include "actors/log/replica/log_copy.hpp"
#include "actors/log/replica/raft_gate.hpp"
#include "actors/log/replica/start_planner.hpp"
#include "actors/log/replica/state_fetch.hpp"
#include "tests/fixtures/print.hpp"

namespace eventd::actors {

TEST_CASE("held rows go before a job's own, sorted unless a command is there",
          "[replica]") {
  auto row = [](const char* key) {
    return storage::row_change{.key = key, .value = {}};
  };
  for (auto has_events : {true, false}) {
    held_rows held;
    held.count(10, has_events);
    held.add({row("c"), row("b"), row("z")}, raft_index{7});
    held.supersede("b");
    held.supersede("z");
    storage::write_job job;
    job.rows = {row("a")};
    CHECK(held.move_into(job).upto == raft_index{7});
    std::string keys;
    for (const auto& x : job.rows)
      keys += x.key;
    CHECK(keys == (has_events ? "bca" : "cba"));
    CHECK(held.empty());
    CHECK_FALSE(held.has_commands());
  }
}

TEST_CASE("the Raft start follows at its distance, in steps", "[replica]") {
  start_planner planner{80};
  CHECK_FALSE(planner.next(raft_index{10}, raft_index{100}, false));
  auto move = planner.next(raft_index{10}, raft_index{101}, false);
  REQUIRE(move);
  CHECK(move->to == raft_index{21});
  CHECK_FALSE(move->reclaims);
}

TEST_CASE("on a full disk any garbage is reclaimed, once the start has moved",
          "[replica]") {
  start_planner planner{80};
  planner.on_command(0, 1);
  CHECK_FALSE(planner.next(raft_index{1}, raft_index{5}, false));
  CHECK(planner.next(raft_index{1}, raft_index{5}, true));
  auto move = planner.next(raft_index{1}, raft_index{5}, true);
  REQUIRE(move);
  CHECK(move->to == raft_index{5});
  CHECK(move->reclaims);
  planner.on_moved(*move);
  CHECK_FALSE(planner.next(raft_index{5}, raft_index{6}, true));
}

TEST_CASE("a copy joins only pieces of one state that is new enough",
          "[replica]") {
  state_pieces pieces{{.shard = {}, .applied_min = raft_index{10}}};
  auto add = [&](uint64_t token, uint64_t applied, const char* bytes) {
    return pieces.add({token, raft_index{applied}, 4, bytes});
  };
  CHECK(add(1, 9, "ab").error().code == ec::conflict);
  CHECK(add(1, 12, "abcde").error().code == ec::invalid_request);
  CHECK(add(1, 12, "").error().code == ec::invalid_request);
  CHECK_FALSE(add(1, 12, "ab").value());
  CHECK(add(2, 12, "CD").error().code == ec::conflict);
  CHECK(add(1, 13, "CD").error().code == ec::conflict);
  CHECK(add(1, 12, "cd").value());
  CHECK(pieces.take().bytes == "abcd");
}

TEST_CASE("a copy forgets its state once the replica has applied more",
          "[replica]") {
  log_copy copy{{}, raft_index{1}};
  const std::string no_rows(sizeof(uint32_t), '\0');
  REQUIRE(copy.take_state({}, {raft_index{12}, no_rows}, raft_index{3}));
  CHECK(copy.end() == raft_index{12});
  copy.catch_up({}, {}, raft_index{3});
  CHECK(copy.has_state());
  copy.catch_up({}, {}, raft_index{4});
  CHECK_FALSE(copy.has_state());
}

TEST_CASE("two shards copy at a time, and one that hangs loses its turn",
          "[replica]") {
  copy_traffic traffic;
  CHECK(traffic.take_turn(shard_id{1}, 0));
  CHECK(traffic.take_turn(shard_id{2}, 0));
  CHECK_FALSE(traffic.take_turn(shard_id{3}, 1));
  CHECK(traffic.take_turn(shard_id{2}, 1));
  CHECK(traffic.take_turn(shard_id{3}, copy_traffic::idle_ms));
  CHECK_FALSE(traffic.take_turn(shard_id{1}, copy_traffic::idle_ms));
  traffic.end_turn(shard_id{2});
  CHECK(traffic.take_turn(shard_id{1}, copy_traffic::idle_ms));
  CHECK(traffic.take_turn(shard_id{0}, copy_traffic::idle_ms));
}

TEST_CASE("copies pin the log until they fall silent, but a full disk only for "
          "a minute",
          "[replica]") {
  copy_traffic traffic;
  int64_t now_ms = 0;
  for (; now_ms < copy_traffic::full_pin_ms; now_ms += 5'000) {
    traffic.pin_log({}, now_ms);
    CHECK(traffic.is_pinned({}, now_ms, true));
  }
  CHECK(traffic.is_pinned({}, now_ms, false));
  CHECK_FALSE(traffic.is_pinned({}, now_ms, true));
  CHECK_FALSE(traffic.is_pinned(shard_id{1}, now_ms, false));
  CHECK_FALSE(traffic.is_pinned({}, now_ms + copy_traffic::idle_ms, false));
}

TEST_CASE("a replica that has just started votes only for an heir",
          "[replica]") {
  raft_gate gate{1'000, 400};
  storage::raft_message x;
  x.kind = storage::raft_message_kind::vote;
  CHECK(gate.is_too_early(x, 1'399));
  CHECK(!gate.is_too_early(x, 1'400));
  x.flag = true;
  CHECK(!gate.is_too_early(x, 1'000));
}

} // namespace eventd::actors
