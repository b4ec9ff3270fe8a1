// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/reclaimer/eraser.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/subscription/cursor.hpp"
#include "storage/rocks/log_contents.hpp"
#include "tests/fixtures/node_fixture.hpp"
#include "tests/fixtures/print.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

/// Stands in for the RECLAIMER, which waits for RocksDB's threads in real time.
caf::behavior fake_reclaimer(caf::event_based_actor*, const ec* fault) {
  return {
    [fault](atom::erase) {
      return to_caf(*fault != ec::none ? result<bool>{failure{*fault}}
                                       : result<bool>{true});
    },
    [](atom::erased, int64_t) { return true; },
  };
}

struct eraser_world : node_fixture {
  static constexpr int64_t hour_ms = 3'600'000;

  eraser_world() {
    start();
    auto files
      = caf::actor_cast<reclaimer_actor>(system.spawn(fake_reclaimer, &fault));
    auto log = [this](const std::string& line) { lines.push_back(line); };
    subject = system.spawn(eraser, eraser_wiring{replicas,
                                                 files,
                                                 {},
                                                 {},
                                                 stats,
                                                 {},
                                                 wall_ms(),
                                                 [this] { return wall_ms(); },
                                                 log,
                                                 log,
                                                 [this] { return is_away; }});
    run();
  }
  eraser_world(const eraser_world&) = delete;
  eraser_world& operator=(const eraser_world&) = delete;
  ~eraser_world() { kill(subject); }

  /// Each erasure ends with one line.
  void await_erasures(size_t n) {
    for (int i = 0; i < 1'000 && lines.size() < n; ++i)
      advance(100);
    REQUIRE(lines.size() == n);
  }

  uint64_t request() { return ask<uint64_t>(subject, atom::erase_v).value(); }
  result<bool> is_done(uint64_t ticket) {
    return ask<bool>(subject, atom::status_v, ticket).answer();
  }
  bool is_overdue() {
    return static_cast<int64_t>(stats->erasure_due_s) * 1'000 < wall_ms();
  }

  ec fault = ec::none;
  bool is_away = false;
  std::vector<std::string> lines;
  eraser_actor subject;
};

} // namespace

TEST_CASE("an erasure is due after its interval, or at its time of day",
          "[actors][eraser]") {
  constexpr auto hour = eraser_world::hour_ms;
  CHECK(erasure_times{}.due_ms(5 * hour) == 17 * hour);
  CHECK_FALSE(erasure_times{0}.due_ms(5 * hour));
  CHECK(erasure_times{100 * hour, {}, 3}.due_ms(0) == 98 * hour);
  erasure_times nightly{12 * hour, 3 * hour};
  CHECK(nightly.due_ms(2 * hour) == 3 * hour);
  CHECK(nightly.due_ms(3 * hour) == 27 * hour);
  CHECK(nightly.due_ms(20 * hour) == 27 * hour);
  CHECK(erasure_times{168 * hour, 3 * hour}.due_ms(3 * hour + 1) == 171 * hour);
}

TEST_CASE_METHOD(eraser_world, "requests during an erasure share the next one",
                 "[actors][eraser]") {
  hold_writes();
  auto first = request();
  auto second = request();
  CHECK(second != first);
  CHECK(request() == second);
  CHECK_FALSE(is_done(first).value());
  CHECK(is_done(first - 1).error() == ec::not_found);
  CHECK(is_done(second + 1).error() == ec::not_found);
  release_writes();
  await_erasures(2);
  CHECK(is_done(second).value());
  auto shard = ask<shard_status>(replicas[0], atom::status_v).value();
  CHECK(shard.start == shard.last);
}

TEST_CASE_METHOD(eraser_world,
                 "an erasure that fails stays overdue, and is tried again",
                 "[actors][eraser]") {
  wall_ahead_ms = 11 * hour_ms;
  advance(11'000);
  CHECK(lines.empty());
  fault = ec::no_space;
  wall_ahead_ms = 13 * hour_ms;
  await_erasures(1);
  CHECK(is_overdue());
  auto ticket = request();
  await_erasures(2);
  CHECK(is_done(ticket).error() == ec::no_space);
  fault = ec::none;
  await_erasures(3);
  CHECK_FALSE(is_overdue());
}

TEST_CASE_METHOD(
  eraser_world,
  "an erasure waits an hour for a member, and after damage for its next time",
  "[actors][eraser]") {
  is_away = true;
  fault = ec::corrupt_store;
  wall_ahead_ms = 12 * hour_ms;
  advance(11'000);
  CHECK(lines.empty());
  wall_ahead_ms = 13 * hour_ms;
  await_erasures(1);
  advance(30'000);
  CHECK(lines.size() == 1);
  CHECK(is_overdue());
}

TEST_CASE("an erasure can tell a plain cursor from one with text",
          "[actors][eraser]") {
  actors::cursor place;
  auto has_text = [&place](const std::string& name) {
    return storage::may_hold_text(storage::encode(
      storage::put_cursors{{{name, channel_id{1}, actors::encode(place)}}}));
  };
  place.low = log_offset{300};
  place.done = {{log_offset{400}, log_offset{900}}};
  CHECK_FALSE(has_text("uid"));
  place.history = "spans";
  CHECK_FALSE(has_text("uid"));
  CHECK(has_text("failed/uid/000"));
  place.waiting.emplace_back().offset = place.low;
  CHECK(has_text("uid"));
}
