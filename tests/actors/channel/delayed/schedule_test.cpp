// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/delayed/schedule.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "storage/model/limits.hpp"
#include "tests/fixtures/node_fixture.hpp"
#include "tests/fixtures/print.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

using id_list = std::vector<std::string>;

constexpr int64_t later_day_ms = 86'400'000;

struct schedule_fixture : tests::node_fixture {
  /// The channel has no dedup window, so nothing hides a repeat.
  void begin(bool in_memory = false) {
    start();
    channel_settings settings;
    settings.dedup_window_ms = 0;
    info = open("later", settings, in_memory);
  }

  tests::inquiry<schedule_answer> send(schedule_request what,
                                       const id_list& all = {}) {
    return ask<schedule_answer>(
      caf::actor_cast<schedule_actor>(owner(info)), atom::schedule_v,
      all.empty() ? event_batch{} : events(all), std::move(what));
  }

  tests::inquiry<schedule_answer> delay(const id_list& all, int64_t ms) {
    return send({schedule_verb::publish, {wall_ms() + ms}}, all);
  }

  tests::inquiry<schedule_answer> cancel(const std::string& id) {
    return send({schedule_verb::cancel, {}, {}, 0, "/tests", id});
  }

  /// Publishes the timer "a" as the bus does.
  schedule_answer set_timer(delivery_time when, const std::string& data) {
    return ask<schedule_answer>(
             caf::actor_cast<schedule_actor>(owner(info)), atom::schedule_v,
             events({"a"}, data),
             schedule_request{.when = when, .may_mark = true})
      .value();
  }

  id_list waiting() {
    id_list made;
    auto page = send({schedule_verb::list, {}, {}, 100});
    for (const auto& x : page.value().events)
      made.push_back(x.id);
    return made;
  }

  channel_info info;
};

} // namespace

TEST_CASE_METHOD(schedule_fixture,
                 "a schedule that crashes starts again with its channel",
                 "[actors][schedule]") {
  begin();
  REQUIRE(delay({"a"}, 1'000).code() == ec::none);
  schedule_request other{schedule_verb::publish, {wall_ms() + later_day_ms}};
  clock_throws = true;
  send(other, {"b"});
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].find("its schedule died") != std::string::npos);
  CHECK(stats->actor_restarts.load() == 1);
  advance(2'000);
  CHECK(ids(info) == id_list{"a"});
}

TEST_CASE_METHOD(schedule_fixture,
                 "an event for later enters at its time, and no earlier",
                 "[schedule]") {
  begin(GENERATE(false, true));
  CHECK(delay({"c"}, 5'001).value().due_ms == wall_ms() + 5'001);
  CHECK(delay({"b", "a"}, 5'000).value().stored == 2);
  CHECK(waiting() == id_list{"b", "a", "c"});
  advance(4'999);
  CHECK(ids(info).empty());
  advance(1);
  CHECK(ids(info) == id_list{"b", "a"});
  advance(1);
  CHECK(ids(info) == id_list{"b", "a", "c"});
  CHECK(waiting().empty());
}

TEST_CASE_METHOD(schedule_fixture,
                 "an event is a duplicate while it waits, and not afterwards",
                 "[schedule]") {
  begin(GENERATE(false, true));
  delay({"a"}, 1'000);
  CHECK(delay({"a"}, 5).value().duplicates == 1);
  auto plain = publish(info, {"a", "b"});
  CHECK((plain.stored == 1 && plain.duplicates == 1));
  CHECK_FALSE(publish(info, {"a"}).has_offset);
  advance(1'000);
  CHECK(publish(info, {"a"}).stored == 1);
  CHECK(ids(info) == id_list{"b", "a", "a"});
}

TEST_CASE_METHOD(schedule_fixture,
                 "a wall clock that jumps neither loses nor doubles an event",
                 "[schedule]") {
  begin();
  delay({"soon"}, 10'000);
  delay({"tomorrow"}, later_day_ms);
  wall_ahead_ms = -later_day_ms;
  advance(20'000);
  CHECK(ids(info).empty());
  wall_ahead_ms = later_day_ms;
  advance(2'000);
  CHECK(ids(info) == id_list{"soon", "tomorrow"});
  // Its time is before that of the rows that were removed.
  delay({"far"}, later_day_ms);
  wall_ahead_ms = 0;
  delay({"back"}, 1'000);
  restart();
  advance(1'000);
  CHECK(ids(info) == id_list{"soon", "tomorrow", "back"});
  CHECK(waiting() == id_list{"far"});
}

TEST_CASE_METHOD(schedule_fixture,
                 "a crash before or after the entry lets an event enter once",
                 "[schedule]") {
  begin();
  delay({"a", "b"}, 100);
  if (GENERATE(false, true))
    hold_writes();
  advance(100);
  restart();
  advance(1'000);
  CHECK(ids(info) == id_list{"a", "b"});
  CHECK(waiting().empty());
}

TEST_CASE_METHOD(schedule_fixture,
                 "a cancel behind the entry is late, and a time that has "
                 "passed stays behind it",
                 "[schedule]") {
  begin();
  auto due_ms = delay({"a", "b"}, 100).value().due_ms;
  auto in_time = cancel("b");
  auto twice = cancel("b");
  CHECK(in_time.value().events.size() == 1);
  CHECK(twice.value().events.empty());
  hold_writes();
  advance(100);
  auto late = cancel("a");
  auto same_time = send({schedule_verb::publish, {due_ms}}, {"c"});
  CHECK_FALSE(late.answered());
  CHECK_FALSE(same_time.answered());
  release_writes();
  CHECK(late.value().events.empty());
  CHECK(ids(info).front() == "a");
}

TEST_CASE_METHOD(schedule_fixture,
                 "what waits counts as stored, until its channel is closed",
                 "[schedule]") {
  begin();
  delay({"a"}, later_day_ms);
  auto used = stats->storage.used(info.namespace_name);
  CHECK(used == scheduled_bytes(events({"a"}).records().size()));
  restart();
  CHECK(stats->storage.used(info.namespace_name) == used);
  propose(info.shard, storage::close_channel{info.id});
  advance(rows_written_ms);
  CHECK(stats->storage.used(info.namespace_name) == 0);
  auto walk = database->walk_schedule("\xff");
  walk.seek("");
  CHECK_FALSE(walk.valid());
}

TEST_CASE_METHOD(schedule_fixture,
                 "the shard refuses a change that has not seen the last one",
                 "[schedule]") {
  begin();
  delay({"a"}, later_day_ms);
  auto stale
    = propose(info.shard, storage::unschedule_events{info.id, {}, {}, {{}}});
  CHECK(stale.code() == ec::not_leader);
  CHECK(waiting() == id_list{"a"});
}

TEST_CASE_METHOD(schedule_fixture,
                 "a channel in memory bounds what waits, and forgets it",
                 "[schedule]") {
  begin(true);
  auto large = [&](const std::string& id) {
    return ask<schedule_answer>(
      caf::actor_cast<schedule_actor>(owner(info)), atom::schedule_v,
      events({id}, std::string(limits::memory_channel_bytes_default / 3, 'x')),
      schedule_request{schedule_verb::publish, {1'000, true}});
  };
  CHECK(large("a").value().stored == 1);
  CHECK(large("b").value().stored == 1);
  CHECK(large("c").code() == ec::no_space);
  restart();
  CHECK(waiting().empty());
}

TEST_CASE_METHOD(schedule_fixture,
                 "a timer can be set again, but a repeat enters once",
                 "[schedule]") {
  start();
  channel_settings settings;
  settings.dedup_window_ms = 60'000;
  info = open("later", settings, false);
  auto restarts = GENERATE(false, true);
  for (auto [ms, data] : {std::pair{100, "1"}, {100, "2"}, {200, "2"}}) {
    CHECK(set_timer({ms, true}, data).stored == 1);
    advance(300);
    if (restarts)
      restart();
    CHECK(set_timer({ms, true}, data).duplicates == 1);
    CHECK(set_timer({100, true, true}, "1").duplicates == 1);
    CHECK(publish(info, {"a"}).duplicates == 1);
  }
  CHECK(ids(info) == id_list{"a", "a", "a"});
}

TEST_CASE_METHOD(schedule_fixture,
                 "a waiting event is replaced, read and sent now",
                 "[schedule]") {
  begin(GENERATE(false, true));
  delay({"b"}, 5'000);
  CHECK(set_timer({100, true, true}, "1").replaced == 0);
  CHECK(set_timer({later_day_ms, true, true}, "22").replaced == 1);
  advance(1'000);
  CHECK(waiting() == id_list{"b", "a"});
  auto got = send({schedule_verb::get, {}, {}, 0, "/tests", "a"});
  CHECK(got.value().events.at(0).whole[0].data() == "22");
  auto stale = send({schedule_verb::send, {}, {1}, 0, "/tests", "a"});
  CHECK(stale.value().is_too_late);
  send({schedule_verb::send, {}, {}, 0, "/tests", "a"});
  advance(1);
  CHECK(ids(info) == id_list{"a"});
  CHECK(waiting() == id_list{"b"});
}

TEST_CASE_METHOD(schedule_fixture, "a crash during a replace leaves one event",
                 "[schedule]") {
  begin();
  delay({"a"}, 5'000);
  auto used = stats->storage.used(info.namespace_name);
  if (GENERATE(false, true))
    hold_writes();
  send({schedule_verb::publish, {later_day_ms, true, true}}, {"a"});
  restart();
  CHECK(waiting() == id_list{"a"});
  CHECK(stats->storage.used(info.namespace_name) == used);
}

TEST_CASE_METHOD(schedule_fixture,
                 "a publish that a cancel has overtaken is not carried out",
                 "[schedule]") {
  begin();
  schedule_request stale{.when = {1'000, true}, .seen_ms = wall_ms()};
  advance(10);
  delay({"a"}, 1'000);
  cancel("a");
  stale.seen_ms = send(stale, {"a"}).value().cancelled_ms;
  CHECK(stale.seen_ms == wall_ms());
  CHECK(waiting().empty());
  CHECK(send(stale, {"a"}).value().stored == 1);
}
