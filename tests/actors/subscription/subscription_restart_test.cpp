// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/generators/catch_generators.hpp>

#include "tests/actors/subscription/subscription_world.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

/// A subscriber that fails once, and a backoff of ten hours.
struct backoff_world : subscription_world {
  static constexpr int64_t hour = 3'600'000;

  backoff_world() {
    wall_ms = [this] { return 1'700'000'000'000 + now_ms() + wall_ahead_ms; };
    spec.delivery.retry = 3;
    spec.delivery.backoff_delay_ms = 10 * hour;
    dispatcher->answer = [this](const delivery_request&) {
      return dispatcher->requests.size() == 1 ? first_answer : answered(200);
    };
    clock.resume(clock.now(wall_ms(), steady_ms()), steady_ms());
    settle();
    channel->publish(1);
  }

  int64_t steady_ms() { return now_ms() + hour; }
  void settle() { clock.settle(wall_ms(), steady_ms(), 60'000); }

  /// The shard has last stored its time 40 s before the crash.
  void crash_for(int64_t down_ms, bool knows_time = true) {
    auto stored = clock.now(wall_ms() - 40'000, steady_ms() - 40'000);
    stop_subscription();
    advance(down_ms);
    clock.resume(stored, steady_ms());
    if (knows_time)
      settle();
    start(spec);
  }

  void check_second_request_in(int64_t least_ms, int64_t most_ms) {
    advance(least_ms - 1);
    CHECK(dispatcher->requests.size() == 1);
    advance(most_ms - least_ms + 1);
    CHECK(dispatcher->requests.size() > 1);
  }

  storage::log_clock& clock = stats->clocks[0];
  subscription_spec spec = a_spec();
  delivery_outcome first_answer = answered(500);
  int64_t wall_ahead_ms = 0;
};

} // namespace

TEST_CASE_METHOD(backoff_world, "a backoff counts through restarts",
                 "[actors][subscription]") {
  auto is_busy = GENERATE(false, true);
  auto knows_time = GENERATE(false, true);
  start(spec);
  for (int i = 0; i < 9; ++i) {
    advance(hour - 5'000);
    crash_for(0, knows_time);
    advance(2'000);
    settle();
    advance(3'000);
    // Other changes store the cursor again, with what is left of the wait.
    if (is_busy)
      channel->publish(1);
    run();
    dispatcher->requests.resize(1);
  }
  check_second_request_in(hour, hour + 1);
}

TEST_CASE_METHOD(backoff_world,
                 "neither downtime nor a wrong clock uses up a backoff",
                 "[actors][subscription]") {
  start(spec);
  advance(4 * hour);
  SECTION("downtime") {
    crash_for(24 * hour);
    check_second_request_in(6 * hour - 60'000, 6 * hour);
  }
  SECTION("a clock that is ahead, and that no other node confirms") {
    wall_ahead_ms = 24 * hour;
    crash_for(0, false);
    check_second_request_in(6 * hour, 6 * hour + 60'000);
  }
}

TEST_CASE_METHOD(backoff_world,
                 "the backoff in an older cursor begins anew only once",
                 "[actors][subscription]") {
  start(spec);
  advance(4 * hour);
  auto old = replica->last();
  old.written = {};
  replica->durable = encode(old);
  for (int i = 0; i < 3; ++i) {
    crash_for(0);
    advance(3 * hour);
  }
  check_second_request_in(hour, hour + 1);
}

TEST_CASE_METHOD(backoff_world,
                 "a pause by Retry-After outlasts a restart, but no change",
                 "[actors][subscription]") {
  spec.delivery.retry = 0; // So no event waits.
  first_answer = answered(429);
  first_answer.retry_after_ms = hour;
  start(spec);
  advance(hour / 2);
  channel->publish(1);
  SECTION("a restart") {
    crash_for(0);
    check_second_request_in(hour / 2, hour / 2 + 1);
  }
  SECTION("another subscriber, while it is down") {
    spec.subscriber_uri += "other";
    crash_for(0);
    CHECK(dispatcher->requests.size() == 2);
  }
  SECTION("a change") {
    spec.paused = true;
    caf::anon_send(subscriber, atom::configure_v, spec);
    advance(1'000);
    spec.paused = false;
    crash_for(0);
    CHECK(dispatcher->requests.size() == 2);
  }
}
