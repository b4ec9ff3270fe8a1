// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>

#include "actors/replica/held_rows.hpp"
#include "actors/replica/log_copy.hpp"
#include "actors/replica/raft_gate.hpp"
#include "actors/replica/start_planner.hpp"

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
  using piece = log_copy::piece;
  storage::raft_message offer;
  offer.index = raft_index{10};
  log_copy copy{offer, raft_index{1}};
  auto take = [&](uint64_t token, uint64_t applied, const char* bytes) {
    return copy.take({token, raft_index{applied}, 4, bytes}, raft_index{});
  };
  CHECK(take(1, 9, "ab") == piece::refused);
  CHECK(take(1, 12, "abcde") == piece::too_large);
  CHECK(take(1, 12, "ab") == piece::taken);
  CHECK(take(2, 12, "cd") == piece::refused);
  CHECK(take(2, 12, "AB") == piece::taken);
  CHECK_FALSE(copy.has_state());
  CHECK(take(2, 12, "CD") == piece::taken);
  CHECK(copy.state() == "ABCD");
  CHECK(copy.end() == raft_index{12});
  copy.catch_up(raft_index{}, raft_index{}, raft_index{12});
  CHECK(copy.has_state());
  copy.catch_up(raft_index{}, raft_index{}, raft_index{13});
  CHECK_FALSE(copy.has_state());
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
