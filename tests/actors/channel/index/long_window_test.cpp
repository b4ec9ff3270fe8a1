// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/generators/catch_generators.hpp>
#include <catch2/generators/catch_generators_range.hpp>

#include "actors/channel/index/fingerprint_reader.hpp"
#include "storage/codec/key.hpp"
#include "tests/actors/channel/index/index_world.hpp"
#include "tests/fixtures/index_damage.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

struct long_windows : index_world {
  dedup_report window_of(const channel_info& channel) {
    return status(channel).dedup;
  }

  bool falls_short(const channel_info& channel) {
    return window_of(channel).falls_short(wall_ms());
  }

  void damage_entry(shard_id shard, channel_id channel, uint64_t offset) {
    storage::channel_reader log{*database, shard, channel, "damaged"};
    auto index = log.place_of(log_offset{offset}).value().value().row.index;
    storage::write_batch batch{*database};
    batch.put(storage::log_family(shard), storage::log_key(index),
              std::string(100, '\1'));
    REQUIRE(database->write(batch, false));
  }

  /// Appends a numbered event as a source does, and returns whether it was new.
  bool source_stores(const channel_info& channel, const std::string& uid,
                     uint64_t number) {
    auto sink = caf::actor_cast<caf::actor>(owner(channel));
    auto claim
      = self->request(sink, caf::infinite, atom::claim_v, uid, uint64_t{1});
    run();
    uint64_t token = 0;
    claim.receive([&](uint64_t given, const std::string&) { token = given; },
                  [](const caf::error&) { FAIL("the claim is refused"); });
    return ask<append_result>(sink, atom::append_v, uid, token,
                              numbered(number, 1))
             .value()
             .stored
           == 1;
  }
};

} // namespace

TEST_CASE_METHOD(long_windows, "each event is stored once, whatever happens",
                 "[actors][index][dedup][slow]") {
  auto seed = GENERATE(range(1, 7));
  CAPTURE(seed);
  std::mt19937_64 dice(seed);
  index_tuning->hash_mask = seed % 2 == 0 ? 0x3f : UINT64_MAX;
  start();
  auto orders = open("orders", day);
  uint64_t sent = 0;
  for (int step = 0; step < 80; ++step) {
    // The events' numbers are their offsets.
    auto first = sent - dice() % std::min<uint64_t>(sent + 1, 200);
    auto end = sent + dice() % 100;
    REQUIRE(send(orders, first, end - first, 1 + dice() % 90) == end - sent);
    sent = end;
    if (auto fate = dice() % 12; fate == 0)
      restart();
    else if (fate < 3)
      damage_index(index_folder(), dice());
    pass(static_cast<int64_t>(dice() % 2) * 250);
    auto old = dice() % (sent + 1);
    auto again = append(orders, numbered(old, 1)).value();
    REQUIRE(again.first == log_offset{old});
    sent += again.stored;
  }
  CHECK_FALSE(falls_short(orders));
}

TEST_CASE_METHOD(long_windows,
                 "only a source whose senders retry looks beyond the window",
                 "[actors][index][dedup]") {
  channel_settings settings;
  settings.dedup_window_ms = GENERATE(0, 4'000);
  settings.retention_events = GENERATE(0, 10);
  settings.retrying = {{"hooks"}, 30'000, wall_ms()};
  auto restarts = GENERATE(false, true);
  start();
  auto orders = open("orders", settings);
  send(orders, 0, 1'000);
  pass(10'000);
  if (restarts)
    restart();
  // The first is in the older part of the window, and the second in the recent.
  for (uint64_t n : {0, 990}) {
    CAPTURE(n);
    CHECK_FALSE(source_stores(orders, "hooks", n));
    CHECK(source_stores(orders, "other", n + 1));
    CHECK(send(orders, n + 2, 1) == 1);
    CHECK(send(orders, n + 2, 1) == (settings.dedup_window_ms == 0 ? 1 : 0));
  }
  CHECK(window_of(orders).window_ms == settings.dedup_window_ms);
  CHECK_FALSE(falls_short(orders));
  pass(45'000);
  CHECK(source_stores(orders, "hooks", 0));
}

TEST_CASE("a window falls short of a source only since that exists",
          "[actors][index][dedup]") {
  dedup_report report{.window_ms = 120, .lost_until_ms = 50'000};
  CHECK_FALSE(report.falls_short(100'000));
  report.retry_window_ms = 50'000;
  CHECK_FALSE(report.falls_short(100'000));
  report.retry_window_ms = 60'000;
  CHECK(report.shortfall_ms(100'000) == 10'000);
}

TEST_CASE_METHOD(long_windows,
                 "a window ends at its time, also in its older part",
                 "[actors][index][dedup]") {
  day.dedup_window_ms = 60'000;
  start();
  auto orders = open("orders", day);
  send(orders, 0, 10);
  pass(10'000);
  send(orders, 10, 1'000);
  if (GENERATE(false, true))
    restart();
  pass(48'000);
  CHECK(send(orders, 0, 1'010) == 0);
  pass(3'000);
  CHECK(send(orders, 0, 1'010) == 10);
  pass(75'000);
  CHECK(stats->pool(memory_pool::dedup_windows).used() == 0);
}

TEST_CASE_METHOD(long_windows, "a window keeps its time after a long stop",
                 "[actors][index][dedup]") {
  day.dedup_window_ms = 60'000;
  start();
  auto orders = open("orders", day);
  send(orders, 1'000, 1);
  wall_ahead_ms = 3'600'000;
  restart();
  send(orders, 0, 500);
  pass(40'000);
  send(orders, 500, 1);
  if (GENERATE(false, true))
    restart();
  pass(15'000);
  CHECK(send(orders, 0, 500) == 0);
  pass(7'000);
  CHECK(send(orders, 0, 500) == 500);
}

TEST_CASE_METHOD(long_windows,
                 "a window that a user has set outlasts retention",
                 "[actors][index][dedup]") {
  day.retention_age_ms = 2'000;
  start();
  auto orders = open("orders", day);
  send(orders, 0, 1'010);
  pass(1'000);
  send(orders, 1'010, 5);
  auto last_ms = wall_ms();
  pass(10'000);
  REQUIRE(status(orders).earliest == log_offset{1'015});
  REQUIRE(ask<bool>(indexer, atom::erase_v).value());
  CHECK(send(orders, 0, 1'015) == 0);
  SECTION("also after a crash") {
    restart();
    CHECK_FALSE(falls_short(orders));
    CHECK(send(orders, 0, 1'015) == 0);
  }
  SECTION("also after the retention was raised, or was off in a failover") {
    day.retention_age_ms = 0;
    configure(orders, day);
    pass(10'000);
    CHECK(send(orders, 0, 1'015) == 0);
    restart();
    CHECK(send(orders, 0, 1'015) == 0);
  }
  SECTION("also without its index, whose secret has changed then") {
    stop();
    std::filesystem::remove_all(index_folder());
    start();
    send(orders, 1'015, 500);
    pass(10'000);
    CHECK(send(orders, 0, 1'515) == 0);
    restart();
    CHECK(send(orders, 0, 1'515) == 0);
    CHECK_FALSE(falls_short(orders));
    CHECK(warnings.empty());
  }
  SECTION("until the window is shortened, which frees their space") {
    CHECK(stats->storage.used("default") > 12 * 1'015);
    configure(orders, {.retention_age_ms = 2'000, .dedup_window_ms = 1'000});
    pass(2'000);
    CHECK(stats->storage.used("default") == 0);

    configure(orders, day);
    restart();
    CHECK(falls_short(orders));
    CHECK(window_of(orders).cause == dedup_loss::expiry);
    // The index rounds the time of the last event up.
    CHECK(window_of(orders).since_ms(wall_ms()) == last_ms + 500);
  }
}

TEST_CASE_METHOD(long_windows, "a quota cuts the window, and refuses no event",
                 "[actors][index][dedup]") {
  day.retention_events = 10;
  start();
  stats->storage.limit("default", storage_limit{"team", 40'000});
  auto orders = open("orders", day);
  for (uint64_t i = 0; i < 60; ++i) {
    send(orders, 100 * i, 100, 10);
    pass(1'250);
    // It waits three seconds before its first cut.
    CHECK(stats->storage.used("default") <= (i < 35 ? 46'000 : 40'000));
  }
  // Neither a restart nor more room brings the fingerprints back.
  day.retention_events = 0;
  configure(orders, day);
  if (GENERATE(false, true))
    restart();
  CHECK(falls_short(orders));
  CHECK(window_of(orders).cause == dedup_loss::quota);
  auto kept = (wall_ms() - window_of(orders).since_ms(wall_ms())) / 1'250 - 1;
  REQUIRE(kept > 15);
  CHECK(send(orders, 6'000 - 100 * kept, 100 * kept) == 0);
  CHECK(send(orders, 0, 100) == 100);
}

TEST_CASE_METHOD(long_windows, "a short burst costs a neighbour no fingerprint",
                 "[actors][index][dedup]") {
  day.retention_events = 10;
  start();
  stats->storage.limit("default", storage_limit{"team", 40'000});
  auto quiet = open("quiet", day);
  send(quiet, 0, 100, 10);
  pass(3'000);
  auto busy = open("busy");
  send(busy, 0, 200, 200);
  pass(2'000);
  propose(busy.shard, storage::close_channel{busy.id});
  pass(5'000);
  CHECK_FALSE(falls_short(quiet));
}

TEST_CASE_METHOD(long_windows,
                 "beside an older node, the index keeps the fingerprints",
                 "[actors][index][dedup]") {
  day.retention_events = 10;
  other_version = 13;
  start();
  auto orders = open("orders", day);
  for (uint64_t i = 0; i < 5; ++i) {
    send(orders, 100 * i, 100, 10);
    pass(2'000);
  }
  REQUIRE(ask<bool>(indexer, atom::erase_v).value());
  auto has_log = [&] {
    return storage::shard_state::channel_row_of(
             *database, orders.shard, storage::fingerprint_log_of(orders.id))
      .value()
      .has_value();
  };
  CHECK_FALSE(has_log());
  auto loses_index = GENERATE(false, true);
  stop();
  if (loses_index)
    std::filesystem::remove_all(index_folder());
  start();
  CHECK(falls_short(orders) == loses_index);
  if (!loses_index)
    CHECK(send(orders, 0, 500) == 0);

  other_version = feature::newest;
  pass(7'000);
  CHECK(has_log() == !loses_index);
  stop();
  std::filesystem::remove_all(index_folder());
  start();
  CHECK(falls_short(orders) == loses_index);
  CHECK((window_of(orders).cause == dedup_loss::upgrade) == loses_index);
  CHECK(send(orders, 0, 500) == (loses_index ? 490 : 0));
}

TEST_CASE_METHOD(long_windows,
                 "beside an older node, even a few events get an index file",
                 "[actors][index][dedup]") {
  day.retention_age_ms = 70'000;
  other_version = 13;
  start();
  auto orders = open("orders", day);
  send(orders, 0, 20);
  if (GENERATE(false, true))
    restart();
  pass(80'000);
  REQUIRE(status(orders).earliest == log_offset{20});
  restart();
  CHECK(send(orders, 0, 20) == 0);
}

TEST_CASE_METHOD(long_windows, "a longer retention does not hide an older gap",
                 "[actors][index][dedup]") {
  day.retention_age_ms = 1'000;
  other_version = 13;
  start();
  auto orders = open("orders", day);
  send(orders, 0, 20);
  pass(3'000);
  day.retention_age_ms = day.dedup_window_ms;
  configure(orders, day);
  stop();
  std::filesystem::remove_all(index_folder());
  other_version = feature::newest;
  start();
  pass(2'000);
  CHECK(falls_short(orders));
  CHECK(window_of(orders).cause == dedup_loss::upgrade);
}

TEST_CASE_METHOD(long_windows,
                 "a window has all events of a channel that is not on disk yet",
                 "[actors][index][dedup]") {
  start();
  channel_info unwritten;
  unwritten.id = channel_id{9};
  auto plan = fingerprint_reader{*database, index.get(), nullptr, unwritten}
                .plan_window({.channel = unwritten,
                              .log = {log_offset{0}, log_offset{3}},
                              .last_stored_at = {},
                              .window_ms = 1'000,
                              .now = {},
                              .events_max = 100});
  CHECK(plan.first == log_offset{0});
}

TEST_CASE_METHOD(long_windows, "a long trim goes in rounds, and loses no id",
                 "[actors][index][dedup][slow]") {
  start();
  auto orders = open("orders", day);
  std::vector<std::string> sent;
  for (int i = 0; i < 90; ++i)
    REQUIRE(append(orders, events({sent.emplace_back(std::to_string(i))},
                                  std::string(1'000'000, 'x')))
              .answered());
  day.retention_events = 1;
  pass(500);
  configure(orders, day);
  pass(1'500);
  CHECK(status(orders).earliest == log_offset{89});
  restart();
  CHECK(publish(orders, sent).stored == 0);
}

TEST_CASE_METHOD(long_windows, "an event from the future leaves no warning",
                 "[actors][index][dedup]") {
  day.dedup_window_ms = 5'000;
  day.retention_age_ms = 1'000;
  start();
  auto orders = open("orders", day);
  wall_ahead_ms = 365 * 86'400'000LL;
  send(orders, 0, 1);
  wall_ahead_ms = 0;
  pass(70'000);
  CHECK(stats->storage.used("default") == 0);
  CHECK_FALSE(falls_short(orders));
}

TEST_CASE_METHOD(long_windows,
                 "a default window tells what a restart has made it forget",
                 "[actors][index][dedup]") {
  start();
  auto orders = open("orders", {.retention_age_ms = 2'000});
  send(orders, 0, 10);
  auto sent_ms = wall_ms();
  pass(5'000);
  CHECK(window_of(orders).since_ms(wall_ms()) < sent_ms);
  restart();
  CHECK(window_of(orders).since_ms(wall_ms()) == sent_ms);
}

TEST_CASE_METHOD(long_windows,
                 "a channel is not taken for the fingerprint log of its id",
                 "[actors][index][dedup]") {
  start();
  channel_info high;
  high.id = storage::fingerprint_log_of(channel_id{5});
  high.epoch = incarnation{7};
  high.namespace_name = "default";
  high.name = "high";
  propose(high.shard,
          storage::open_channel{high.id, high.epoch, "default", "high"});
  REQUIRE(ask<channel_actor>(supervisor, atom::open_v, high, day).answered());
  send(high, 0, 200);
  day.dedup_window_ms = 1;
  ask<channel_actor>(supervisor, atom::open_v, high, day);
  pass(5'000);
  CHECK(find(high, "id = 'e7'") == std::vector<uint64_t>{7});
  CHECK(events_read == 1);
}

TEST_CASE_METHOD(long_windows, "an event is no duplicate of a damaged one",
                 "[actors][index][dedup]") {
  start();
  auto orders = open("orders", day);
  send(orders, 0, 1'000);
  pass(1'000);
  // In the older part of the window, or in the recent one.
  auto first = GENERATE(as<uint64_t>{}, 100, 900);
  damage_entry(orders.shard, orders.id, first);
  SECTION("that the window has in memory") {}
  SECTION("that the index has") {
    restart();
  }
  SECTION("that retention has removed since") {
    day.retention_events = 10;
    configure(orders, day);
    pass(3'000);
    REQUIRE(status(orders).earliest == log_offset{950});
  }
  CHECK(send(orders, 0, 1'000, 80) == 50);
  CHECK(send(orders, 0, 1'000) == 0);
  CHECK_FALSE(falls_short(orders));
}

TEST_CASE_METHOD(long_windows, "damaged fingerprints are a gap with its cause",
                 "[actors][index][dedup]") {
  day.retention_events = 50;
  start();
  auto orders = open("orders", day);
  send(orders, 0, 50);
  for (uint64_t i = 0; i < 5; ++i) {
    send(orders, 50 + 100 * i, 100);
    pass(2'000);
  }
  auto block = GENERATE(as<uint64_t>{}, 0, 2, 4);
  damage_entry(orders.shard, storage::fingerprint_log_of(orders.id), block);
  restart();
  CHECK(send(orders, 0, 550) == 100);
  CHECK(falls_short(orders));
  CHECK(window_of(orders).cause == dedup_loss::damage);
  CHECK_FALSE(status(orders).corrupt_offset);
  pass(3'000);
  CHECK(send(orders, 0, 550) == 0);
}

TEST_CASE_METHOD(long_windows, "a crash just after a trim loses no fingerprint",
                 "[actors][index][dedup]") {
  day.retention_events = 10;
  start();
  auto orders = open("orders", day);
  send(orders, 0, 30, 10);
  while (status(orders).earliest == log_offset{0})
    advance(10);
  restart();
  CHECK(send(orders, 0, 30) == 0);
}

TEST_CASE_METHOD(long_windows,
                 "events that have expired are not reported as lost",
                 "[actors][index][dedup]") {
  day.dedup_window_ms = 20'000;
  day.retention_age_ms = 2'000;
  start();
  auto orders = open("orders", day);
  send(orders, 0, 300);
  pass(40'000);
  REQUIRE(ask<bool>(indexer, atom::erase_v).value());
  send(orders, 300, 1);
  stop();
  start();
  CHECK_FALSE(falls_short(orders));
  CHECK(send(orders, 0, 301) == 300);
}

TEST_CASE_METHOD(long_windows,
                 "a window that is made longer finds older events",
                 "[actors][index][dedup]") {
  start();
  auto orders = open("orders", {.dedup_window_ms = GENERATE(0, 1'000)});
  send(orders, 0, 500);
  pass(5'000);
  hold_writes();
  auto in_flight = append(orders, numbered(500, 1));
  configure(orders, day);
  auto again = append(orders, numbered(0, 501));
  release_writes();
  CHECK(in_flight.value().stored == 1);
  CHECK(again.value().duplicates == 501);
  CHECK_FALSE(falls_short(orders));
}

TEST_CASE_METHOD(long_windows, "only the busy channel's window ends for memory",
                 "[actors][index][dedup][slow]") {
  auto in_memory = GENERATE(false, true);
  start();
  auto& pool = stats->pool(memory_pool::dedup_windows);
  pool.set_bytes_max(in_memory ? 200'000 : 700'000);
  auto quiet = open("quiet", day, in_memory);
  auto busy = open("busy", day, in_memory);
  send(quiet, 0, 1'000);
  pass(1'000);
  for (uint64_t i = 0; i < 60; ++i) {
    send(busy, 1'000 * i, 1'000, 500);
    pass(250);
  }
  pass(2'000);
  CHECK(send(quiet, 0, 1'000) == 0);
  CHECK_FALSE(falls_short(quiet));
  CHECK(falls_short(busy));
  CHECK(window_of(busy).cause == dedup_loss::memory);
  CHECK(window_of(busy).since_ms(wall_ms()) <= wall_ms() - 2'500);
  CHECK(warnings.size() == 1);
  CHECK(send(busy, 58'000, 2'000) == 0);
  CHECK(send(busy, 0, 50) == 50);
}
