// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <functional>
#include <map>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/actors/subscription/window_world.hpp"

namespace eventd::tests {

namespace {

/// A subscriber that answers at once, with 500 if the event is bad.
struct picky_world : window_world {
  using window_world::window_world;

  void run_until(int64_t end_ms) {
    while (now < end_ms) {
      auto step = next();
      if (step.what != kind::send) {
        now
          = step.what == kind::wait ? std::min(step.until_ms, end_ms) : end_ms;
        continue;
      }
      ++requests;
      auto fails = is_bad(step.offset.value);
      if (!fails)
        taken.push_back(step.offset.value);
      answer(step, answered(fails ? 500 : 200));
      commit();
    }
  }

  std::function<bool(uint64_t)> is_bad;
  std::vector<uint64_t> taken;
  size_t requests = 0;
};

} // namespace

TEST_CASE("sound events do not wait for bad ones, wherever those are",
          "[actors][delivery_window]") {
  auto spec = plain(32);
  spec.ordering
    = GENERATE(delivery_ordering::unordered, delivery_ordering::by_key);
  if (GENERATE(false, true)) {
    spec.delivery.retry = 9;
    spec.delivery.backoff_delay_ms = 60'000;
  }
  auto layout = GENERATE(0U, 1U, 2U);
  picky_world x{spec, 2'000};
  for (uint64_t i = 0; i < 2'000; ++i)
    x.keys.push_back(i);
  x.is_bad = [layout](uint64_t i) {
    return layout == 0   ? i < 1'000
           : layout == 1 ? i % 2 == 0
                         : i / 500 % 2 == 0;
  };
  x.run_until(15'000);
  CHECK(x.taken.size() == 1'000);
  CHECK(x.window.pending(x.end) == 1'000);
}

TEST_CASE("a probe never overtakes an event of its key",
          "[actors][delivery_window]") {
  auto spec = plain(8);
  spec.ordering = delivery_ordering::by_key;
  picky_world x{spec, 300};
  for (uint64_t i = 0; i < 300; ++i)
    x.keys.push_back(i % 30);
  x.is_bad = [](uint64_t i) { return i < 20; };
  x.run_until(10'000);
  CHECK(x.taken.size() == 100);
  CHECK(x.window.block(x.end) == wait_block::order);
  x.is_bad = [](uint64_t) { return false; };
  x.run_until(60'000);
  std::map<uint64_t, uint64_t> counts;
  for (auto offset : x.taken)
    REQUIRE(offset / 30 == counts[offset % 30]++);
  CHECK(x.window.low() == x.end);
}

TEST_CASE("a subscriber that fails everything gets few requests, and all later",
          "[actors][delivery_window]") {
  picky_world x{plain(32), 3'000};
  x.is_bad = [](uint64_t) { return true; };
  x.run_until(60'000);
  CHECK(x.requests <= 20 + 60 * 5);
  x.run_until(3'600'000);
  CHECK(x.window.waiting() < 1'100);
  x.is_bad = [](uint64_t) { return false; };
  x.run_until(3'635'000);
  CHECK(x.taken.size() == 3'000);
}

TEST_CASE("what has met an outage does not wait behind the bad events",
          "[actors][delivery_window]") {
  picky_world x{plain(32), 2'000};
  x.is_bad = [](uint64_t i) { return i % 2 == 0 || i >= 2'000; };
  x.run_until(600'000);
  x.end = log_offset{2'005};
  x.run_until(610'000);
  x.is_bad = [](uint64_t i) { return i % 2 == 0 && i < 2'000; };
  x.run_until(630'000);
  CHECK(x.taken.size() == 1'005);
}

TEST_CASE("an unanswered event is retried before those that were refused",
          "[actors][delivery_window]") {
  window_world x{plain(64), 40};
  for (const auto& step : x.send_all())
    x.answer(step, answered(step.offset == log_offset{20} ? 0 : 500));
  std::set<log_offset> retried;
  for (x.now = 60'000; retried.size() < 3; x.now += leg_health::pause_ms)
    for (const auto& step : x.send_all()) {
      retried.insert(step.offset);
      x.answer(step, answered(500));
    }
  CHECK(retried.contains(log_offset{20}));
}

TEST_CASE("retries that hang leave half of the window to new events",
          "[actors][delivery_window]") {
  window_world x{plain(4), 4};
  for (const auto& step : x.send_all())
    x.answer(step, answered(0));
  x.now = 1'000;
  CHECK(x.send_all().size() == 2);
  x.end = log_offset{5};
  CHECK(x.send().offset == log_offset{4});
}

TEST_CASE("one event is tried now or given up, and no other moves",
          "[actors][delivery_window]") {
  auto spec = plain(4);
  spec.delivery.retry = 5;
  spec.delivery.backoff_delay_ms = 60'000;
  auto has_sink = GENERATE(false, true);
  spec.dead_letter_uri = has_sink ? "http://sink/" : "";
  window_world x{spec, 3};
  for (const auto& step : x.send_all())
    x.answer(step, answered(500));
  CHECK(x.window.give_up(log_offset{2}, answered(500), 0)
        == (has_sink ? event_fate::goes_on : event_fate::given_up));
  x.window.try_now(log_offset{1});
  x.commit();
  auto steps = x.send_all();
  REQUIRE(steps.size() == (has_sink ? 2 : 1));
  CHECK(steps.front().offset == log_offset{1});
  CHECK((steps.back().leg == delivery_leg::dead_letter) == has_sink);
}

TEST_CASE("a subscriber that was away is found again, though no retry is near",
          "[actors][delivery_window]") {
  auto spec = plain(4);
  spec.delivery.retry = 3;
  spec.delivery.backoff_delay_ms = 3'600'000;
  picky_world x{spec, 50};
  for (auto step = x.next(); step.what == kind::send; step = x.next()) {
    x.answer(step, refused());
    x.commit();
  }
  auto waiting = x.window.waiting();
  x.is_bad = [](uint64_t) { return false; };
  x.run_until(4'000);
  CHECK(x.requests == 0);
  x.run_until(7'000);
  CHECK(x.taken.size() == 50 - waiting);
}

TEST_CASE("failed events that are sent again do not hammer a subscriber",
          "[actors][delivery_window]") {
  picky_world x{plain(4), 200, at_offset(200)};
  for (uint64_t i = 0; i < 200; ++i)
    x.window.reopen(log_offset{i}, 0, 0);
  x.is_bad = [](uint64_t i) { return i < 200; };
  x.run_until(2'000);
  CHECK(x.requests < 30);
  x.end = log_offset{201};
  x.run_until(3'000);
  CHECK(x.taken.size() == 1);
}

TEST_CASE("a probe that hangs does not hold up the next",
          "[actors][delivery_window]") {
  window_world x{plain(8), 5};
  for (const auto& step : x.send_all())
    x.answer(step, answered(0));
  x.end = log_offset{6};
  CHECK(x.send().offset == log_offset{5});
  x.end = log_offset{7};
  CHECK(x.send_all().empty());
  x.now = 1'000;
  x.send_all();
  x.now = 1'010;
  x.send_all();
  CHECK(x.window.find(log_offset{6}));
}

TEST_CASE("a dead letter sink that hangs leaves half of the window",
          "[actors][delivery_window]") {
  auto spec = plain(4);
  spec.dead_letter_uri = "http://sink/";
  window_world x{spec, 8};
  for (const auto& step : x.send_all())
    x.answer(step, answered(400));
  x.commit();
  CHECK(std::ranges::count(x.send_all(), delivery_leg::subscriber,
                           &delivery_step::leg)
        == 2);
}

TEST_CASE("an event that is tried now ends no pause for the others",
          "[actors][delivery_window]") {
  window_world x{plain(4), 10};
  auto busy = answered(429);
  busy.retry_after_ms = 10'000;
  x.answer(x.send(), busy);
  x.window.try_now(log_offset{0});
  auto steps = x.send_all();
  REQUIRE(steps.size() == 1);
  CHECK(steps[0].offset == log_offset{0});
}

TEST_CASE("retention spares a dead letter that is still in memory",
          "[actors][delivery_window]") {
  auto spec = plain(1);
  spec.dead_letter_uri = "http://sink/";
  window_world x{spec, 1};
  x.answer(x.send(), answered(400));
  CHECK(x.window.on_trimmed(log_offset{1}, log_offset{0}) == 0);
}

} // namespace eventd::tests
