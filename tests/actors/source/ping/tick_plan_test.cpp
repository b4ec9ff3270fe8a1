// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/ping/tick_plan.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

tick_spec tick_spec_of(const std::string& expression,
                       const std::string& uid = "u") {
  tick_spec made;
  made.uid = uid;
  made.schedule = expression;
  made.times = *parse_cron(expression);
  made.event.type = "tick";
  made.event.source = "/here";
  return made;
}

int64_t ms(const char* time) {
  return *parse_rfc3339(time);
}

/// Runs a reader as SOURCE does, in virtual time.
struct ticking {
  explicit ticking(const char* now) : now_ms(ms(now)) {}

  /// Restarts the source, runs it until a given moment, and returns the times
  /// of its events.
  std::vector<std::string> run(const tick_spec& spec, const char* until) {
    auto readers = make_tick_plan(spec)->begin(marks, now_ms);
    REQUIRE(readers.size() == 1);
    std::vector<std::string> times;
    while (now_ms < ms(until)) {
      auto step = readers[0]->next(now_ms);
      if (auto* sleep = std::get_if<sleep_until>(&step)) {
        REQUIRE(sleep->at_ms > now_ms);
        now_ms = std::min(sleep->at_ms, ms(until));
        continue;
      }
      auto& emit = std::get<emit_events>(step);
      for (const auto& event : emit.events) {
        times.push_back(event.attributes.back().second);
        ids.insert(event.id);
        delays_ms.insert(now_ms - ms(times.back().c_str()));
      }
      for (const auto& [name, value] : emit.marks)
        marks[name] = value;
    }
    return times;
  }

  int64_t now_ms;
  source_marks marks;
  std::set<std::string> ids;
  std::set<int64_t> delays_ms;
};

using texts = std::vector<std::string>;

} // namespace

TEST_CASE("a source sends each tick once, with an id of its own",
          "[source][ping]") {
  ticking world{"2026-01-01T00:00:30Z"};
  auto spec = tick_spec_of("* * * * *");
  CHECK(world.run(spec, "2026-01-01T00:03:30Z")
        == texts{"2026-01-01T00:01:00Z", "2026-01-01T00:02:00Z",
                 "2026-01-01T00:03:00Z"});
  CHECK(world.ids.size() == 3);
  auto ids = world.ids;
  ticking again{"2026-01-01T00:00:30Z"};
  again.run(spec, "2026-01-01T00:03:30Z");
  CHECK(again.ids == ids);
  again.ids.clear();
  again.run(tick_spec_of("* * * * *", "other"), "2026-01-01T00:04:30Z");
  CHECK_FALSE(ids.contains(*again.ids.begin()));
}

TEST_CASE("ticks that nobody sent are sent later if none of them is old",
          "[source][ping]") {
  struct row {
    const char* claim;
    const char* expression;
    const char* restarted;
    texts expected; ///< Until 20 s after the restart.
  };
  for (const auto& [claim, expression, restarted, expected] : std::vector<row>{
         {"nothing was missed",
          "* * * * *",
          "2026-01-01T00:00:59Z",
          {"2026-01-01T00:01:00Z"}},
         {"all of a short time",
          "*/3 * * * *",
          "2026-01-01T00:12:30Z",
          {"2026-01-01T00:03:00Z", "2026-01-01T00:06:00Z",
           "2026-01-01T00:09:00Z", "2026-01-01T00:12:00Z"}},
         {"the newest of a long time",
          "*/3 * * * *",
          "2026-01-01T00:13:30Z",
          {"2026-01-01T00:12:00Z"}},
         {"the newest of years",
          "* 3 * * * *",
          "2031-07-01T20:00:00Z",
          {"2031-07-01T19:03:59Z"}},
         {"the newest, however old it is",
          "@daily",
          "2026-01-09T23:00:00Z",
          {"2026-01-09T00:00:00Z"}},
       }) {
    INFO(claim);
    ticking world{"2026-01-01T00:00:30Z"};
    auto spec = tick_spec_of(expression);
    CHECK(world.run(spec, "2026-01-01T00:00:40Z").empty());
    world.now_ms = ms(restarted);
    auto until = format_time(world.now_ms + 20'000);
    CHECK(world.run(spec, until.c_str()) == expected);
  }
}

TEST_CASE("a changed schedule starts from now", "[source][ping]") {
  ticking world{"2026-01-01T00:00:30Z"};
  world.run(tick_spec_of("* * * * *"), "2026-01-01T00:02:30Z");
  world.now_ms = ms("2026-01-01T00:05:30Z");
  CHECK(world.run(tick_spec_of("*/1 * * * *"), "2026-01-01T00:06:30Z")
        == texts{"2026-01-01T00:06:00Z"});
}

TEST_CASE("a clock that is set back repeats no tick", "[source][ping]") {
  auto spec = tick_spec_of("*/30 * * * *");
  ticking world{"2026-01-01T10:10:00Z"};
  CHECK(world.run(spec, "2026-01-01T11:10:00Z").size() == 2);
  world.now_ms = ms("2026-01-01T10:10:00Z");
  CHECK(world.run(spec, "2026-01-01T11:40:00Z")
        == texts{"2026-01-01T11:30:00Z"});
  // The clock was wrong by years, so the source must not wait for it.
  world.now_ms = ms("2020-01-01T10:10:00Z");
  CHECK(world.run(spec, "2020-01-01T10:40:00Z")
        == texts{"2020-01-01T10:30:00Z"});
}

TEST_CASE("sources send at different moments of half a second",
          "[source][ping]") {
  std::set<int64_t> all;
  for (int i = 0; i < 100; ++i) {
    ticking world{"2026-01-01T00:00:30Z"};
    world.run(tick_spec_of("* * * * *", "uid-" + std::to_string(i)),
              "2026-01-01T00:03:30Z");
    REQUIRE(world.delays_ms.size() == 1); // One source has one delay.
    all.insert(*world.delays_ms.begin());
  }
  CHECK(*all.begin() >= 0);
  CHECK(*all.rbegin() < tick_spread_ms);
  CHECK(all.size() > 50);
}

} // namespace eventd::actors
