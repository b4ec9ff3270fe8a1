// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/job_scheduler.hpp"

#include <catch2/generators/catch_generators.hpp>

#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

namespace {

struct three_members {
  roster all;
  job_scheduler scheduler;

  explicit three_members(uint32_t room) {
    for (const char* id : {"a", "b", "c"})
      REQUIRE(all.join(session_named(id, room), ""));
    roster_update changes;
    for (const auto& entry : all.members())
      changes.present.push_back(&entry.second);
    scheduler.update(all, changes);
  }

  void wake_all() {
    for (const char* id : {"a", "b", "c"})
      scheduler.set_silent(id, false);
  }

  std::string starters() {
    std::string ids;
    for (auto id : scheduler.take_started())
      ids += scheduler.member_of(id).id;
    return ids;
  }
};

} // namespace

TEST_CASE("shared jobs go round as far as credit reaches, and past the silent",
          "[group]") {
  three_members x{2};
  x.scheduler.set_silent("a", false);
  x.scheduler.set_silent("c", false);
  for (job_id id = 0; id < 8; ++id)
    x.scheduler.add(id, {});
  CHECK(x.starters() == "acac");
  x.scheduler.remove(1);
  CHECK(x.starters() == "c");
  x.scheduler.set_silent("b", false);
  CHECK(x.starters() == "bb");
}

TEST_CASE("a shared job goes to the member with the least", "[group]") {
  three_members x{8};
  x.wake_all();
  for (job_id id = 0; id < 6; ++id)
    x.scheduler.add(id, {});
  CHECK(x.starters() == "abcabc");
  CHECK_FALSE(x.scheduler.wants_events(false, false));
  x.scheduler.remove(1);
  x.scheduler.remove(4);
  CHECK(x.scheduler.wants_events(false, false));
  CHECK_FALSE(x.scheduler.wants_events(false, true));
  x.scheduler.add(6, {});
  x.scheduler.add(7, {});
  CHECK(x.starters() == "bb");
}

TEST_CASE("a suspect gets a member to itself", "[group]") {
  three_members x{8};
  x.scheduler.set_silent("a", false);
  job_demand alone;
  alone.is_alone = true;
  x.scheduler.add(0, {});
  x.scheduler.add(1, alone);
  x.scheduler.add(2, {});
  x.scheduler.add(3, {});
  CHECK(x.starters() == "a");
  x.scheduler.remove(0);
  CHECK(x.scheduler.take_started() == std::vector<job_id>{1});
  x.scheduler.remove(1);
  CHECK(x.starters() == "aa");
}

TEST_CASE("a member that keeps failing gets one event at a time", "[group]") {
  three_members x{8};
  x.scheduler.set_silent("a", false);
  for (int i = 0; i < 5; ++i)
    CHECK(x.scheduler.judge("a", true));
  for (job_id id = 0; id < 8; ++id)
    x.scheduler.add(id, {});
  CHECK(x.starters().empty());
  x.scheduler.end_pauses();
  CHECK(x.starters() == "a");
  x.scheduler.judge("a", false);
  x.scheduler.remove(0);
  CHECK(x.starters() == "aa");
  for (int i = 0; i < 5; ++i)
    for (const char* id : {"b", "c"})
      x.scheduler.judge(id, true);
  CHECK_FALSE(x.scheduler.judge("a", true));
}

TEST_CASE("only the keys of a member that leaves move to others", "[group]") {
  three_members x{1'000};
  auto spread = [&](job_id first) {
    for (uint64_t key = 0; key < 300; ++key)
      x.scheduler.add(first + key, {job_kind::event, group_mode::by_key, key});
    return x.starters();
  };
  auto before = spread(0);
  x.all.leave("b", leave_reason::left);
  auto lost = x.scheduler.update(x.all, {{session_named("b")}}).size();
  CHECK((lost > 70 && lost < 130));
  auto after = spread(1'000);
  for (size_t i = 0; i < before.size(); ++i)
    CHECK((before[i] == 'b') == (after.at(i) != before[i]));
}

TEST_CASE("retries that hang leave room for new events", "[group]") {
  three_members x{4};
  x.scheduler.set_silent("a", false);
  job_demand retry;
  retry.is_retry = true;
  auto is_failing = GENERATE(false, true);
  for (int i = 0; is_failing && i < 5; ++i)
    x.scheduler.judge("a", true);
  x.scheduler.end_pauses();
  for (job_id id = 0; id < 8; ++id)
    x.scheduler.add(id, retry);
  CHECK(x.starters() == (is_failing ? "a" : "aa"));
  for (job_id id = 8; id < 16; ++id)
    x.scheduler.add(id, {});
  CHECK(x.starters() == (is_failing ? "a" : "aa"));
}

} // namespace eventd::actors
