// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/queue_core.hpp"

#include <random>

#include "tests/actors/extensions/queue/queue_world.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(queue_world, "consumers take turns up to their prefetch",
                 "[queue]") {
  consume(1, 2);
  consume(2, 3);
  publish(7);
  CHECK(core.take_due() == std::set<uint64_t>{1, 2});
  CHECK(take(1) == "0 2");
  CHECK(take(2) == "1 3 4");
  consume(1, 2, {.acked = {1, 99}}); // Neither is its own.
  CHECK(take(1) == "");
  CHECK_FALSE(core.take_change());
  consume(1, 2, {.acked = {2}});
  CHECK(take(1) == "5");
  CHECK(core.take_change());
}

TEST_CASE_METHOD(queue_world, "a message that comes back keeps its place",
                 "[queue]") {
  consume(1, 4);
  publish(3);
  CHECK(take(1) == "0 1 2");
  publish(2);
  consume(1, 4, {.requeued = {1}, .unseen = {2}});
  CHECK(take(1) == "1r 2 3");
  consume(1, 5);
  leave(1);
  consume(2, 9);
  CHECK(take(2) == "0r 1r 2r 3r 4");
}

TEST_CASE_METHOD(queue_world, "a get takes one message, or hears of none",
                 "[queue]") {
  REQUIRE(sync(1, {.demand = receiver_demand::one}));
  CHECK(core.take_due().contains(1));
  CHECK(take(1) == "");
  publish(2);
  CHECK(take(1) == "");
  REQUIRE(sync(1, {.demand = receiver_demand::one}));
  CHECK(take(1) == "0");
  CHECK(core.consumers() == 0);
}

TEST_CASE("a message expires at the head, by the shorter of its TTLs",
          "[queue]") {
  queue_world x{{.ttl_ms = 100, .dead_letter_exchange = "d"}};
  for (const auto* ttl : {"50", "500", "10"})
    x.publish(1, "", tests::amqp_properties({{property::expiration, ttl}}));
  CHECK(x.due_ms == 1'050);
  for (auto [now_ms, dead] : {std::pair{1'049, ""},
                              {1'050, "0 expired;"},
                              {1'099, ""},
                              {1'100, "1 expired;2 expired;"}}) {
    x.now_ms = now_ms;
    x.step();
    CHECK(x.route_dead_letters() == dead);
  }
  CHECK_FALSE(x.due_ms);
}

TEST_CASE("with a TTL of 0, only what finds a consumer is delivered",
          "[queue]") {
  queue_world x{{.ttl_ms = 0, .dead_letter_exchange = "d"}};
  x.publish(1);
  x.consume(1, 2);
  x.now_ms += 50;
  x.publish(3);
  CHECK(x.take(1) == "1 2");
  x.consume(1, 2, {.requeued = {1}});
  CHECK(x.route_dead_letters() == "0 expired;1 expired;3 expired;");
}

TEST_CASE("a full queue drops its oldest message, or refuses the new one",
          "[queue]") {
  for (auto rules : {queue_rules{.length_max = 2}, {.bytes_max = 8}}) {
    rules.dead_letter_exchange = "d";
    queue_world drops{rules};
    drops.consume(1, 1); // An open delivery takes no room.
    drops.publish(4);
    CHECK(drops.core.admits(1, 4));
    CHECK(drops.route_dead_letters() == "1 maxlen;");
    drops.fail_over();
    drops.step();
    CHECK(drops.route_dead_letters() == "0 maxlen;");

    rules.overflow = queue_overflow::reject_to_exchange;
    queue_world refuses{rules};
    CHECK(refuses.core.admits(2, 8));
    CHECK_FALSE(refuses.core.admits(3, 12));
    refuses.consume(1, 1);
    CHECK(refuses.core.admits(3, 12));
    refuses.publish(3);
    CHECK_FALSE(refuses.core.admits(1, 4));
    refuses.core.add(tests::amqp_message(3), true);
    CHECK(refuses.route_dead_letters() == "3 maxlen;");
  }
}

TEST_CASE("a dead letter is done only when it has been passed on", "[queue]") {
  queue_world x{{.delivery_limit = 1, .dead_letter_exchange = "d"}};
  x.consume(1, 2);
  x.publish(2);
  x.take(1);
  x.consume(1, 2, {.rejected = {0}, .requeued = {1}});
  CHECK(x.take(1) == "1r");
  CHECK(x.core.take_dead().at(0).why == death_reason::rejected);
  x.consume(1, 2, {.requeued = {1}});
  CHECK(x.core.take_dead().empty());
  CHECK(x.core.line().position().low == log_offset{0});
  x.core.on_dead_lettered(1);
  x.step();
  CHECK(x.route_dead_letters() == "1 delivery_limit;");
  CHECK(x.core.line().position().low == log_offset{2});
  CHECK(x.core.report().dead_lettered == 1);
  CHECK(x.core.report().dropped == 1);
  CHECK(x.core.report().lost_ms == x.now_ms);
}

TEST_CASE("a queue reads a body again only if it can pass it on", "[queue]") {
  queue_world x{{.ttl_ms = 100, .dead_letter_exchange = "d"}};
  x.publish(1);
  x.core.evict_bodies();
  CHECK(x.core.step(x.now_ms) == 1'100);
  CHECK(x.core.report().since_ms == 1'000);
  CHECK_FALSE(x.core.missing());
  SECTION("to a consumer") {
    REQUIRE(
      x.core.sync({.id = 1, .demand = receiver_demand::one, .attaches = true}));
    CHECK_FALSE(x.core.missing(false, true));
    x.step();
    CHECK(x.take(1) == "0");
  }
  SECTION("as a dead letter") {
    x.core.step(1'100);
    CHECK(x.core.take_dead().empty());
    CHECK_FALSE(x.core.missing(true, false));
    x.step();
    CHECK(x.route_dead_letters() == "0 expired;");
  }
}

TEST_CASE("dead letters beyond a portion come with the next one", "[queue]") {
  queue_world x{{.ttl_ms = 0, .dead_letter_exchange = "d"}};
  x.publish(3);
  CHECK(x.core.take_dead().size() == 3);
  x.core.limit_dead(1);
  x.core.on_dead_lettered(0);
  CHECK(x.route_dead_letters() == "1 expired;2 expired;");
}

TEST_CASE("a single active consumer gets all messages until it goes",
          "[queue]") {
  queue_world x{{.has_single_consumer = true}};
  x.consume(2, 2);
  x.consume(1, 9);
  x.publish(3);
  CHECK(x.take(2) == "0 1");
  CHECK(x.take(1) == "");
  x.leave(2);
  CHECK(x.take(1) == "0r 1r 2");
}

TEST_CASE_METHOD(queue_world, "an exclusive consumer is alone", "[queue]") {
  consume(1, 1, {.is_exclusive = true});
  CHECK(sync(2, {.is_consumer = true}).error() == ec::forbidden);
  leave(1);
  consume(2, 1);
  CHECK(sync(3, {.is_consumer = true, .is_exclusive = true}).error()
        == ec::forbidden);
}

TEST_CASE_METHOD(queue_world,
                 "a receiver that attaches keeps only what it names",
                 "[queue]") {
  consume(1, 5);
  publish(5);
  take(1);
  consume(1, 5, {.acked = {1}});
  fail_over();
  CHECK(core.sync({.id = 1}).error() == ec::not_attached);
  consume(1, 2, {.held = {3, 0, 1, 2}, .acked = {1, 2}});
  consume(2, 9, {.held = {3}});
  publish(1);
  CHECK(take(1) == "");
  CHECK(take(2) == "4r 5");
  consume(1, 1, {.attaches = true, .held = {3}});
  CHECK(take(2) == "0r");
}

TEST_CASE_METHOD(queue_world,
                 "a handover marks only what was seen, and a crash all",
                 "[queue]") {
  consume(1, 4);
  publish(5);
  take(1);
  consume(1, 4, {.requeued = {1}, .unseen = {2}});
  hand_over();
  publish(1);
  hand_over();
  consume(2, 9);
  CHECK(take(2) == "0r 1r 2 3r 4 5");
  leave(2);
  publish(1);
  fail_over();
  hand_over();
  consume(2, 9);
  CHECK(take(2) == "0r 1r 2r 3r 4r 5r 6r");
}

TEST_CASE("a seal has fixed bytes, and errs only towards seen", "[queue]") {
  const incarnation epoch{7};
  offset_set seen;
  seen.add(2, 5);
  seen.add(6, 7);
  auto bytes = encode_seal(seen, epoch);
  CHECK(bytes == "\7\2\3\1\1");
  CHECK(decode_seal(bytes, epoch).value().ranges() == seen.ranges());
  CHECK_FALSE(decode_seal(bytes, incarnation{8}));
  CHECK_FALSE(decode_seal(bytes.substr(0, 4), epoch));
  CHECK_FALSE(decode_seal("", {}));
  for (uint64_t i = 10; i <= 4 * seal_ranges_max; i += 2)
    seen.add(i, i + 1);
  auto coarse = decode_seal(encode_seal(seen, epoch), epoch).value();
  CHECK(coarse.ranges().size() == seal_ranges_max);
  CHECK(std::ranges::all_of(
    seen.ranges(), [&](const auto& x) { return coarse.contains(x.first); }));
}

TEST_CASE_METHOD(queue_world,
                 "a new leader learns the age of what consumers hold",
                 "[queue]") {
  publish(3);
  for (uint64_t i = 0; i < 3; ++i)
    log[i].stored_at = log_time{100 + i};
  fail_over();
  consume(1, 3, {.held = {0, 1, 2}});
  CHECK(core.report().since_ms == 100);
  consume(1, 3, {.acked = {0, 1}});
  CHECK(core.report().since_ms == 102);
}

TEST_CASE_METHOD(queue_world, "batches and receivers of a queue have limits",
                 "[queue]") {
  consume(1, 1'000);
  publish(limits::queue_batch_max + 1);
  CHECK(core.take(1).size() == limits::queue_batch_max);
  publish(2, std::string(limits::queue_batch_bytes, 'x'));
  CHECK(core.take(1).size() == 2);
  uint64_t id = 2;
  while (id < 2 * limits::queue_receivers_max
         && core.sync({.id = id, .attaches = true}))
    ++id;
  CHECK(id == limits::queue_receivers_max + 1);
}

namespace {

/// A queue as plain sets, beside the real one. Receiver n has the prefetch n.
struct queue_model {
  explicit queue_model(uint64_t seed)
    : dice(seed), has_log(seed % 2 == 0),
      real({.bytes_max = bytes_max}, has_log) {}

  void act() {
    auto what = dice() % 40;
    auto id = 1 + dice() % 3;
    if (what < 22) {
      ready.insert(real.log.size());
      real.publish(1, std::string(dice() % 10, 'x'));
    } else if (what < 35) {
      settle_some(id);
    } else if (what < 38) {
      give_back(id);
      real.leave(id);
    } else if (what == 38) {
      ready.clear();
      real.core.purge();
    } else if (has_log) {
      while (!held.empty())
        give_back(held.begin()->first);
      if (id == 1) {
        seen = ready;
        real.fail_over();
      } else {
        real.hand_over();
      }
      real.step();
    }
  }

  void give_back(uint64_t id) {
    ready.merge(held[id]);
    held.erase(id);
  }

  void settle_some(uint64_t id) {
    receiver_sync x;
    std::vector<uint64_t> kept;
    for (auto offset : held[id])
      std::array{&x.acked, &x.rejected, &x.requeued, &kept}
        .at(dice() % 4)
        ->push_back(offset);
    held[id] = {kept.begin(), kept.end()};
    ready.insert(x.requeued.begin(), x.requeued.end());
    real.consume(id, id, x);
  }

  uint64_t ready_bytes() const {
    uint64_t sum = 0;
    for (auto offset : ready)
      sum += real.log[offset][0].data().size();
    return sum;
  }

  void compare() {
    uint64_t highest = 0;
    uint64_t open = 0;
    for (auto& [id, offsets] : held)
      for (const auto& x : real.core.take(id)) {
        REQUIRE(ready.erase(x.offset) == 1);
        REQUIRE(x.event.records() == real.log[x.offset].records());
        REQUIRE(x.is_redelivered != seen.insert(x.offset).second);
        offsets.insert(x.offset);
        highest = std::max(highest, x.offset);
      }
    REQUIRE((ready.empty() || *ready.begin() >= highest));
    for (const auto& [id, offsets] : held) {
      REQUIRE((ready.empty() ? offsets.size() <= id : offsets.size() == id));
      open += offsets.size();
    }
    while (ready_bytes() > bytes_max)
      ready.erase(ready.begin());
    REQUIRE(real.core.report().ready == ready.size());
    REQUIRE(real.core.report().open == open);
    REQUIRE(real.core.line().ready_bytes() == ready_bytes());
  }

  static constexpr uint64_t bytes_max = 40;
  std::mt19937_64 dice;
  bool has_log;
  queue_world real;
  std::set<uint64_t> ready;
  std::set<uint64_t> seen;
  std::map<uint64_t, std::set<uint64_t>> held;
};

} // namespace

TEST_CASE("a queue does what a simple model does", "[queue]") {
  for (uint64_t seed = 0; seed < 40; ++seed) {
    queue_model x{seed};
    for (int step = 0; step < 400; ++step) {
      CAPTURE(seed, step);
      x.act();
      x.compare();
      if (step % 7 == 0)
        x.real.core.evict_bodies();
    }
  }
}

} // namespace eventd::actors
