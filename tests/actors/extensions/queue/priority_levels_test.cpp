// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/priority_levels.hpp"

#include <random>

#include "tests/actors/extensions/queue/queue_world.hpp"

namespace eventd::actors {

namespace {

std::string with_priority(uint64_t x) {
  return tests::amqp_properties({{property::priority, {static_cast<char>(x)}}});
}

/// Publishes a message for each digit, which is its priority.
void publish_digits(queue_world& x, std::string_view digits) {
  for (auto digit : digits)
    x.publish(1, "body", with_priority(digit - '0'));
}

/// One consumer of a queue with four levels, beside plain sets.
struct levels_model {
  explicit levels_model(uint64_t seed) : dice(seed) {
    real.read_size = 1 + seed % 5;
  }

  std::pair<int, uint64_t> place(uint64_t offset) const {
    return {-std::min<int>(priority_of(real.log[offset][0]), 3), offset};
  }

  /// Some messages come over HTTP, or are refused by x-overflow.
  void publish() {
    auto offset = real.log.size();
    auto how = dice() % 8;
    real.log.push_back(
      tests::amqp_message(offset, "body", with_priority(dice() % 5)));
    how == 0 ? real.core.grow(offset + 1)
             : real.core.add(real.log.back(), how == 1);
    if (how == 1)
      done.push_back(offset);
    else
      ready.insert(place(offset));
  }

  void get() {
    REQUIRE(real.sync(1, {.demand = receiver_demand::one}));
    auto got = real.core.take(1);
    REQUIRE(got.empty() == ready.empty());
    if (got.empty())
      return;
    REQUIRE(got[0].offset == ready.extract(ready.begin()).value().second);
    held.push_back(got[0].offset);
  }

  void settle() {
    std::ranges::shuffle(held, dice);
    auto offset = held.back();
    held.pop_back();
    if (dice() % 3 == 0) {
      ready.insert(place(offset));
      REQUIRE(real.sync(1, {.requeued = {offset}}));
    } else {
      done.push_back(offset);
      REQUIRE(real.sync(1, {.acked = {offset}}));
    }
  }

  /// The stored cursor is old. The receiver repeats its acks, also stored ones.
  void crash() {
    real.restore(stored);
    auto all = held;
    all.insert(all.end(), done.begin(), done.end());
    REQUIRE(real.sync(1, {.held = all, .acked = done}));
  }

  void act() {
    auto what = dice() % 200;
    if (what < 30) {
      for (auto n = dice() % 9; n > 0; --n)
        publish();
    } else if (what < 180) {
      what % 2 == 0 || held.empty() ? get() : settle();
    } else if (what < 194) {
      crash();
    } else {
      if (what == 199) {
        real.core.purge();
        ready.clear();
      }
      stored = real.core.line().position();
    }
    real.step();
  }

  void compare() const {
    REQUIRE(real.core.report().ready == ready.size());
    REQUIRE(real.core.report().open == held.size());
    REQUIRE(real.core.line().ready_bytes() == 4 * ready.size());
    // An older version reads the cursor without its levels.
    message_line older{true};
    older.restore(real.core.line().position(), 0, real.log.size());
    auto fits = [&](const event_batch& x) {
      auto offset = x.first_offset.value;
      auto is_ready
        = real.core.state_of(offset, priority_of(x[0])) == message_state::ready;
      return is_ready == ready.contains(place(offset))
             && (!is_ready || older.is_ready(offset));
    };
    REQUIRE(std::ranges::all_of(real.log, fits));
  }

  std::mt19937_64 dice;
  queue_world real{{.bytes_max = 1'000'000, .priority_max = 3}};
  cursor stored;
  std::set<std::pair<int, uint64_t>> ready;
  std::vector<uint64_t> held;
  std::vector<uint64_t> done;
};

} // namespace

TEST_CASE("priorities keep their order and counts through crashes", "[queue]") {
  for (uint64_t seed = 0; seed < 30; ++seed) {
    levels_model x{seed};
    for (int step = 0; step < 400; ++step) {
      CAPTURE(seed, step);
      x.act();
      if (step % 5 == 0)
        x.compare();
    }
  }
}

TEST_CASE("the rules of a queue decide its order", "[queue]") {
  for (const auto& [rules, digits, order] :
       std::vector<std::tuple<queue_rules, std::string, std::string>>{
         {{}, "0959", "0 1 2 3"},
         {{.priority_max = 5}, "05923", "1 2 4 3 0"},
         {{.length_max = 2, .priority_max = 5}, "123", "1 0"},
         {{.has_quorum_order = true}, "04059595", "3 4 0 5 6 1 7 2"},
         {{.has_quorum_order = true}, "55550", "0 1 2 3 4"}})
    for (auto has_log : {true, false}) {
      queue_world x{rules, has_log};
      publish_digits(x, digits);
      x.consume(1, 100);
      CHECK(x.take(1) == order);
    }
}

TEST_CASE("a mixed backlog has a small cursor, and needs few reads at a start",
          "[queue]") {
  queue_world x{{.priority_max = 9}};
  for (int i = 0; i < 200; ++i)
    publish_digits(x, "0123456789");
  CHECK(encode(x.core.line().position()).size() < 200);
  x.hand_over();
  x.reads = 0;
  x.consume(1, 3);
  CHECK(x.take(1) == "9 19 29");
  CHECK(x.reads < 50);
  CHECK(x.core.report().ready == 1'997);
  CHECK(x.core.report().reason == "LowPriority");
}

TEST_CASE("the levels on disk have these bytes", "[queue]") {
  queue_world x{{.priority_max = 9}};
  publish_digits(x, "077");
  CHECK(x.core.line().position().levels
        == std::string{3, 0, 7, 1, 1, 2, 0, 0, 0, 0, 0, 1, 0, 1, 0, 0, 0, 0});
}

TEST_CASE("a consumer gets messages only while all better ones are full",
          "[queue]") {
  queue_world x;
  x.consume(1, 9, {.priority = INT64_MIN});
  x.consume(2, 2, {.priority = 5});
  x.consume(3, 2, {.priority = 5});
  x.publish(5);
  CHECK(x.take(2) == "0 2");
  CHECK(x.take(3) == "1 3");
  CHECK(x.take(1) == "4");
}

TEST_CASE("only in a quorum queue does a better consumer become the active one",
          "[queue]") {
  for (auto is_quorum : {true, false}) {
    queue_world x{{.has_single_consumer = true, .has_quorum_order = is_quorum}};
    x.consume(1, 9);
    x.publish(1);
    CHECK(x.take(1) == "0");
    x.consume(2, 9, {.priority = 1});
    x.publish(1);
    CHECK(x.take(2).empty());
    x.consume(1, 9, {.acked = {0}});
    CHECK(x.take(is_quorum ? 2 : 1) == "1");
  }
}

} // namespace eventd::actors
