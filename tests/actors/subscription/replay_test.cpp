// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/replay.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/actors/subscription/subscription_world.hpp"

namespace eventd::tests {

namespace {

/// A channel with 10 events, and a replay of the offsets 2 to 4.
struct replay_world : subscription_world {
  replay_world() {
    channel->publish(10);
    spec.name = "replays/again";
    spec.replay
      = replay_spec{{incarnation{1}, log_offset{2}, log_offset{5}}, "orders"};
  }

  /// Starts it, and lets it get as far as the offset 4, which fails.
  void start_and_fail() {
    spec.delivery.retry = 1'000;
    spec.delivery.backoff_delay_ms = 1'000;
    dispatcher->answer = [this](const delivery_request& x) {
      return answered(fails && x.event[0].id() == "4" ? 500 : 200);
    };
    start(spec);
    advance(5'000);
    dispatcher->requests.clear();
    fails = false;
  }

  log_offset needed() const {
    return needs_of_cursor(replica->durable, channel->epoch).pending;
  }

  subscription_spec spec = a_spec();
  bool fails = true;
};

} // namespace

TEST_CASE_METHOD(replay_world,
                 "a replay sends its range, says so, and then reads nothing",
                 "[subscription]") {
  start(spec);
  advance(1'000);
  auto reads = channel->reads;
  channel->publish(5);
  advance(60'000);
  CHECK(dispatcher->offsets() == std::vector<uint64_t>{2, 3, 4});
  CHECK(channel->reads == reads);
  for (const auto& x : dispatcher->requests) {
    CHECK(
      x.request.event[0].find(replay_extension).value_or(attribute_view{}).value
      == "again");
    CHECK(x.request.event[0].data() == "data");
  }
  CHECK(seek(1) == ec::offset_out_of_range);
  CHECK(seek(6) == ec::offset_out_of_range);
  CHECK(seek(4) == ec::none);
}

TEST_CASE_METHOD(
  replay_world,
  "a replay goes on after a crash, and keeps events only until its end",
  "[subscription]") {
  start_and_fail();
  CHECK(needed() == log_offset{4});
  restart(spec);
  advance(60'000);
  CHECK(dispatcher->offsets() == std::vector<uint64_t>{4});
  CHECK(status().delivered == 3);
  CHECK(status().oldest.pending == 0);
  CHECK(needed() > channel->end());
}

TEST_CASE_METHOD(
  replay_world,
  "a replay sends no event of another epoch, and counts its loss once",
  "[subscription]") {
  auto has_begun = GENERATE(false, true);
  if (has_begun)
    start_and_fail();
  channel->epoch = incarnation{2};
  for (auto i = 0; i < 2; ++i) {
    has_begun || i > 0 ? restart(spec) : start(spec);
    advance(60'000);
    CHECK(dispatcher->requests.empty());
    CHECK(status().skipped == (has_begun ? 1 : 3));
    CHECK(status().delivered == (has_begun ? 2 : 0));
    CHECK(status().oldest.pending == 0);
  }
}

TEST_CASE_METHOD(replay_world,
                 "a replay counts only its own events as lost to retention",
                 "[subscription]") {
  auto [earliest, lost] = GENERATE(std::pair{3U, 1U}, std::pair{8U, 3U});
  channel->earliest = log_offset{earliest};
  start(spec);
  advance(5'000);
  CHECK(status().skipped == lost);
  CHECK(status().delivered == 3 - lost);
  CHECK(status().low == log_offset{5});
}

TEST_CASE_METHOD(replay_world,
                 "a replay that another node has sent waits for its range",
                 "[subscription]") {
  auto partial = spec;
  partial.is_complete = false;
  partial.replay.reset();
  start(partial);
  advance(1'000);
  CHECK_FALSE(status().ready);
  caf::anon_send(subscriber, atom::configure_v, spec);
  advance(10'000);
  CHECK(dispatcher->offsets() == std::vector<uint64_t>{2, 3, 4});
}

} // namespace eventd::tests
