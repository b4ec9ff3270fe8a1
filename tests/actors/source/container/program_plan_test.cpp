// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/container/program_plan.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

template <class T>
T next_of(source_lane& lane) {
  auto step = lane.next(0);
  if constexpr (std::is_same_v<T, give_up>)
    return std::get<give_up>(step);
  else
    return std::get<T>(std::get<host_request>(step));
}

} // namespace

TEST_CASE("a program is run, listened to, and given up when it ends",
          "[source][container]") {
  auto lanes = plan_program({{"/a", "b"}, {"X=1"}, {}, 0})->begin({}, 0);
  REQUIRE(lanes.size() == 1);
  auto& lane = *lanes.front();
  CHECK(next_of<run_program>(lane).command
        == std::vector<std::string>{"/a", "b"});
  lane.take(program_news{"starting\n", {}});
  next_of<next_piece>(lane);
  lane.take(program_news{"no such city\n\n", {}});
  CHECK(lane.note() == "starting\nno such city\n\n");
  next_of<next_piece>(lane);
  lane.take(program_news{"", "exit code 3"});
  auto why = next_of<give_up>(lane);
  CHECK(why.reason == "ProgramEnded");
  CHECK(why.message == "the program has ended: exit code 3; no such city");
  CHECK(!why.is_final);
}

TEST_CASE("of the output of a program the last lines are kept",
          "[source][container]") {
  auto lanes = plan_program({{"/a"}, {}, {}, 0})->begin({}, 0);
  auto& lane = *lanes.front();
  for (int i = 0; i < 1'000; ++i)
    lane.take(program_news{"line " + std::to_string(i) + '\n', {}});
  CHECK(lane.note().size() <= note_bytes_max);
  CHECK(lane.note().starts_with("line "));
  CHECK(lane.note().ends_with("line 999\n"));
  lane.take(program_news{std::string(5'000, 'x'), "exit code 0"});
  CHECK(next_of<give_up>(lane).message
        == "the program has ended: exit code 0; " + std::string(200, 'x'));
}

} // namespace eventd::actors
