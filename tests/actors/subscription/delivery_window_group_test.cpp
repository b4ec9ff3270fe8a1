// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/base/protocol/group_hints.hpp"
#include "actors/base/protocol/group_target.hpp"
#include "storage/model/limits.hpp"
#include "tests/actors/subscription/window_world.hpp"

namespace eventd::tests {

namespace {

/// A group whose one member has the even keys, and the other the odd ones.
/// `check_invariants` would take too long with this many events.
struct two_members : window_world {
  static subscription_spec spec() {
    auto x = plain(64);
    x.subscriber_uri = to_uri({"shop/g", group_mode::by_key});
    x.ordering = delivery_ordering::by_key;
    return x;
  }

  two_members(uint64_t events, uint64_t key_count)
    : window_world(spec(), events) {
    for (uint64_t i = 0; i < events; ++i)
      keys.push_back(i % key_count);
  }

  /// Runs until nothing can be sent at this time.
  void work() {
    for (;;) {
      read_once();
      auto step = window.next(now);
      if (step.what != kind::send && !read_once())
        return window.check_invariants();
      if (step.what == kind::send)
        take(step);
    }
  }

  /// The same, and again once the oldest event counts as slow.
  void work_past() {
    work();
    now += 500;
    work();
  }

  bool read_once() {
    auto plan = window.wants_more();
    if (!plan || plan->from >= end)
      return false;
    auto count = std::min<uint64_t>(plan->events_max, end - plan->from);
    return window.offer(plan->from,
                        std::span{keys}.subspan(plan->from.value, count));
  }

  void take(const delivery_step& step) {
    auto key = keys[step.offset.value];
    if (stuck && key % 2 == 0) {
      ++offered_to_stuck;
      return window.park(step, *stuck);
    }
    auto& own = delivered[key];
    is_in_order = is_in_order && (own.empty() || own.back() < step.offset);
    own.push_back(step.offset);
    ++done;
    window.on_outcome(step, answered(200), now, 0);
  }

  std::optional<uint64_t> stuck = 7; ///< What the group calls the even member.
  std::map<uint64_t, std::vector<log_offset>> delivered;
  uint64_t done = 0;
  uint64_t offered_to_stuck = 0;
  bool is_in_order = true;
};

} // namespace

TEST_CASE("excused attempts leave room in the window until they end",
          "[actors][delivery_window]") {
  window_world x{plain(window_of_members)};
  auto steps = x.send_all();
  REQUIRE(steps.size() == limits::in_flight_default);
  CHECK(x.window.is_full());
  x.window.excuse(2);
  CHECK_FALSE(x.window.is_full());
  CHECK(x.send_all().size() == 2);
  for (size_t i = 0; i < 3; ++i) {
    x.answer(steps[i], answered(200));
    CHECK(x.send_all().size() == i / 2);
  }
}

TEST_CASE("the failures of one member do not slow the others down",
          "[actors][delivery_window]") {
  window_world x{plain(8)};
  auto failed = answered(429);
  failed.retry_after_ms = 10'000;
  failed.hints.is_of_one_member = true;
  for (const auto& step : x.send_all())
    x.answer(step, failed);
  CHECK(x.send_all().size() == 8);
}

TEST_CASE("postponed events hold up no other, and keep their time in a restart",
          "[actors][delivery_window]") {
  constexpr int64_t day_ms = 86'400'000;
  constexpr size_t events = 2'100; // More than the first list of a cursor has.
  window_world x{plain(8), events};
  x.answer(x.send(), answered(500));
  for (size_t i = 1; i < events; ++i)
    x.answer(x.send(), postponed_by(day_ms));
  CHECK(x.window.totals().attempts_failed == 1);
  auto written = x.window.to_cursor(0);
  written.written = {log_time{day_ms}, log_time{day_ms}};
  auto read = decode_cursor(encode(written));
  REQUIRE(read.has_value());
  auto passed_ms = GENERATE(as<int64_t>{}, -5, 80'000'000, 90'000'000);
  // The shard was down, so its log time has stood still.
  read->advance_to(
    {log_time{day_ms}, log_time{static_cast<uint64_t>(day_ms + passed_ms)}},
    true);
  window_world y{plain(8), events, *read};
  CHECK(y.window.find(log_offset{0})->due_ms == 500);
  CHECK_FALSE(y.window.find(log_offset{0})->is_postponed);
  const auto* last = y.window.find(log_offset{events - 1});
  CHECK(last->is_postponed);
  CHECK(last->due_ms == std::clamp<int64_t>(day_ms - passed_ms, 0, day_ms));
}

TEST_CASE("a postponement uses up an attempt", "[actors][delivery_window]") {
  auto spec = plain();
  spec.delivery.retry = 1;
  window_world x{spec, 1};
  CHECK(x.answer(x.send(), postponed_by(70)) == event_fate::goes_on);
  x.commit();
  x.now = x.next().until_ms;
  CHECK(x.now == 70);
  CHECK(x.answer(x.send(), postponed_by(70)) == event_fate::given_up);
}

TEST_CASE("the third loss counts, or the second with retry and a sink",
          "[actors][delivery_window]") {
  for (auto has_retry : {false, true}) {
    for (auto has_sink : {false, true}) {
      auto spec = plain();
      if (has_retry)
        spec.delivery.retry = 0;
      if (has_sink)
        spec.dead_letter_uri = "http://sink/";
      window_world x{spec};
      auto step = x.send();
      CHECK_FALSE(x.window.suspect(step));
      CHECK(x.window.suspect(step) == (has_retry && has_sink));
      CHECK(x.window.suspect(step));
    }
  }
}

TEST_CASE("other keys pass a stuck member, whose own follow later and in order",
          "[actors][delivery_window]") {
  auto key_count = GENERATE(2U, 100U, 10'000U);
  two_members x{10'000, key_count};
  x.work();
  CHECK(x.window.waiting() == limits::queued_events_usual_max);
  x.work_past();
  CHECK(x.done == 5'000);
  CHECK(x.window.in_flight() == 0);
  CHECK(x.window.low() == log_offset{0});
  SECTION("it goes on") {
    x.now += 250;
  }
  SECTION("the node restarts") {
    x.restart(x.spec());
  }
  SECTION("the filter changes") {
    x.window.drop_untried();
    CHECK(x.window.waiting() == 0);
  }
  x.stuck.reset();
  x.work();
  CHECK(x.done == 10'000);
  CHECK(x.is_in_order);
  CHECK(x.window.low() == x.end);
}

TEST_CASE("a stuck member is offered a few events a second, and all of them "
          "once the members have changed",
          "[actors][delivery_window]") {
  two_members x{1'000, 1'000};
  x.work();
  auto before = x.offered_to_stuck;
  for (int i = 0; i < 4; ++i) {
    x.now = x.window.next(x.now).until_ms;
    x.work();
  }
  CHECK(x.now == 1'000);
  CHECK(x.offered_to_stuck == before + 4);
  x.stuck = 8;
  x.now += 250;
  x.work();
  CHECK(x.offered_to_stuck == before + 4 + 500);
}

TEST_CASE("what waits for a stuck member has a bound, and retention ends it",
          "[actors][delivery_window]") {
  auto key_count = GENERATE(2U, 50'000U);
  two_members x{50'000, key_count};
  x.work_past();
  CHECK(x.window.waiting() == limits::queued_events_max);
  CHECK(encode(x.window.to_cursor(0)).size() < 50'000);
  x.window.on_trimmed(x.end, x.end);
  x.stuck.reset();
  x.work();
  CHECK(x.window.skipped() + x.done == 50'000);
  CHECK(x.window.low() == x.end);
  CHECK(x.window.next(x.now).what == kind::idle);
}

TEST_CASE("an event of a cursor that ends before reading reaches it stays done",
          "[actors][delivery_window]") {
  auto from = at_offset(0);
  from.waiting.emplace_back().offset = log_offset{2};
  from.waiting.back().attempts = 1;
  window_world x{plain(), 4, from};
  x.answer(x.window.next(0), answered(200));
  CHECK(x.send_all().size() == 3);
}

} // namespace eventd::tests
