// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/job_board.hpp"

#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

namespace {

struct three_members {
  roster all;
  job_board board;

  explicit three_members(uint32_t room) {
    for (const char* id : {"a", "b", "c"})
      REQUIRE(all.join(session_named(id, room), ""));
    board.set_members(all);
  }

  std::string starters() {
    std::string ids;
    for (auto id : board.take_started())
      ids += board.member_of(id).id;
    return ids;
  }
};

} // namespace

TEST_CASE("shared jobs go round as far as credit reaches, and past the silent",
          "[group]") {
  three_members x{2};
  x.board.set_silent("a", false);
  x.board.set_silent("c", false);
  for (job_id id = 0; id < 8; ++id)
    x.board.add(id, {});
  CHECK(x.starters() == "acac");
  x.board.remove(1);
  CHECK(x.starters() == "c");
  x.board.set_silent("b", false);
  CHECK(x.starters() == "bb");
}

TEST_CASE("only the keys of a member that leaves move to others", "[group]") {
  three_members x{1'000};
  auto spread = [&](job_id first) {
    for (uint64_t key = 0; key < 300; ++key)
      x.board.add(first + key, {job_kind::event, group_mode::by_key, key});
    return x.starters();
  };
  auto before = spread(0);
  x.all.leave("b", leave_reason::left);
  auto lost = x.board.set_members(x.all).size();
  CHECK((lost > 70 && lost < 130));
  auto after = spread(1'000);
  for (size_t i = 0; i < before.size(); ++i)
    CHECK((before[i] == 'b') == (after.at(i) != before[i]));
}

} // namespace eventd::actors
