// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/generators/catch_generators.hpp>
#include <catch2/generators/catch_generators_range.hpp>

#include "actors/channel/index/index_reader.hpp"
#include "storage/index/channel_index.hpp"
#include "tests/actors/channel/index/index_world.hpp"
#include "tests/fixtures/index_damage.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

TEST_CASE_METHOD(index_world, "an equality in a filter selects by the index",
                 "[actors][index]") {
  start();
  auto orders = open("orders");
  send(orders, 0, 3'000);
  pass(500);
  auto [text, matches, read_max]
    = GENERATE(table<std::string, size_t, uint64_t>({
      {"id = 'e7'", 1, 1},
      {"'e7' = id", 1, 1},
      {"id = 'none'", 0, 0},
      {"id IN ('e7', 'e2999') OR id = 'e1000'", 3, 3},
      {"subject = 's5'", 30, 30},
      {"subject = 's5' AND type = 't0' AND source = '/tests'", 5, 5},
      {"type = 't1'", 429, 3'000},
      {"id = 'e7' OR subject = 's5'", 31, 3'000},
      {"NOT (id = 'e7')", 2'999, 3'000},
    }));
  CAPTURE(text);
  auto scanned = find(orders, text, false);
  CHECK(scanned.size() == matches);
  CHECK(find(orders, text) == scanned);
  CHECK(events_read <= read_max);
}

TEST_CASE("a subscription also looks at the events on which its filter fails",
          "[actors][index]") {
  auto values = [](const char* text) {
    return lookup_of(event_filter::parse(text).value(), true)->terms[0].values;
  };
  CHECK(values("subject = 'a'") == std::vector<std::string>{"a", ""});
  CHECK(values("EXISTS subject AND subject = 'a'").size() == 1);
  CHECK(values("type = 'a'").size() == 1);
}

TEST_CASE_METHOD(index_world,
                 "a subject is found without a scan, however new its events",
                 "[actors][index]") {
  tail_bytes = GENERATE(1 << 12, 1 << 22);
  start();
  auto orders = open("orders");
  for (uint64_t sent = 0; sent < 3'000; sent += 300) {
    send(orders, sent, 300);
    advance(rows_written_ms);
    auto scanned = find(orders, "subject = 's5'", false);
    CHECK(find(orders, "subject = 's5'") == scanned);
    CHECK(events_read == scanned.size());
  }
}

TEST_CASE_METHOD(index_world, "a missing index is built in the background",
                 "[actors][index]") {
  auto tuning = std::exchange(index_tuning, std::nullopt);
  start();
  auto orders = open("orders");
  send(orders, 0, 3'000);
  stop();
  index_tuning = tuning;
  start();
  for (int round = 0; round < 3; ++round) {
    CHECK(find(orders, "id = 'e7'") == std::vector<uint64_t>{7});
    pass(750);
    CHECK(find(orders, "id = 'e7'") == std::vector<uint64_t>{7});
    CHECK(events_read == 1);
    CHECK(stats->index_backlog == 0);
    std::filesystem::remove_all(index_folder());
  }
  CHECK(stats->index_damages == 2);
}

TEST_CASE_METHOD(index_world, "a lookup does not pass over removed events",
                 "[actors][index]") {
  start();
  auto orders = open("orders", {.retention_events = 100});
  send(orders, 0, 500);
  pass(3'000);
  storage::channel_reader log{*database, orders.shard, orders.id, "orders"};
  read_request what{log_offset{399}, 10, 1 << 20, nullptr,
                    lookup_of(storage::column::id, "e450")};
  std::vector<event_batch> found;
  auto read = [&] {
    return index_reader{index.get(), log, orders.id}.read(what, log_offset{500},
                                                          found, {});
  };
  CHECK(read().error() == ec::offset_trimmed);
  what.from = log_offset{400};
  CHECK(read().value() == log_offset{500});
  CHECK(found.size() == 1);
}

TEST_CASE_METHOD(index_world, "small runs are merged", "[actors][index]") {
  start();
  auto orders = open("orders");
  for (uint64_t i = 0; i < 100; ++i) {
    send(orders, 64 * i, 64);
    pass(250);
  }
  CHECK(index->files.runs(orders.id).size() < 15);
  CHECK(index->files.runs(storage::tables_of(orders.id)).size() <= 3);
  CHECK(stats->index_bytes <= 40 * 6'400);
}

TEST_CASE_METHOD(index_world, "the events of a quiet channel get no file",
                 "[actors][index]") {
  start();
  auto orders = open("orders");
  send(orders, 0, 40);
  pass(70'000);
  CHECK_FALSE(std::filesystem::exists(index_folder()));
  send(orders, 40, 40);
  pass(70'000);
  CHECK(find(orders, "id = 'e7'").size() == 1);
  CHECK(events_read == 1);
}

TEST_CASE_METHOD(index_world, "the index goes with its events",
                 "[actors][index]") {
  start();
  day.retention_events = 150;
  day.is_dedup_window_set = GENERATE(false, true);
  auto orders = open("orders", day);
  for (uint64_t i = 0; i < 5; ++i) {
    send(orders, 100 * i, 100);
    pass(250);
  }
  pass(7'000);
  REQUIRE(status(orders).earliest == log_offset{350});
  CHECK(index->files.runs(orders.id)[0].first == log_offset{300});

  REQUIRE(ask<bool>(indexer, atom::erase_v).value());
  CHECK(index->files.runs(orders.id)[0].first == log_offset{350});
  CHECK(index->files.runs(storage::tables_of(orders.id))[0].first
        == log_offset{350});

  propose(orders.shard, storage::close_channel{orders.id});
  pass(6'000);
  CHECK(std::distance(std::filesystem::directory_iterator{index_folder()}, {})
        == 1);
}

TEST_CASE_METHOD(index_world, "runs of another history of the log are dropped",
                 "[actors][index]") {
  namespace fs = std::filesystem;
  start();
  auto orders = open("orders", day);
  send(orders, 0, 100);
  pass(500);
  stop();
  fs::copy(dir / "data", dir / "before", fs::copy_options::recursive);
  start();
  send(orders, 100, 500);
  pass(500);
  stop();
  fs::rename(index_folder(), dir / "stale");
  fs::remove_all(dir / "data");
  fs::rename(dir / "before", dir / "data");
  pass(5'000);
  start();
  send(orders, 1'100, 500);
  stop();
  fs::remove_all(index_folder());
  fs::rename(dir / "stale", index_folder());
  start();

  auto first_use = GENERATE(0, 1, 2);
  if (first_use == 2)
    CHECK(find(orders, "subject = 's5'")
          == find(orders, "subject = 's5'", false));
  if (first_use == 1)
    CHECK(find(orders, "id = 'e1300'") == std::vector<uint64_t>{300});
  CHECK(send(orders, 1'100, 500) == 0);
  CHECK(send(orders, 0, 600) == 500);
  pass(1'000);
  CHECK(find(orders, "id = 'e1300'") == std::vector<uint64_t>{300});
  CHECK(events_read == 1);
  CHECK(stats->index_damages > 0);
}

TEST_CASE_METHOD(index_world,
                 "a snapshot's state makes each run be checked again",
                 "[actors][index]") {
  start();
  auto orders = open("orders");
  send(orders, 0, 100);
  pass(500);
  auto run = index->files.read_run(orders.id, log_offset{0}).value();
  auto is_stale = GENERATE(false, true);
  if (is_stale)
    run.rows.back().set_times(log_time{1}, log_time{1});
  REQUIRE(index->files.write(orders.id, run));
  index->files.note_checked(orders.id, {run.first, run.end()},
                            index->files.history());
  auto is_believed = [&] {
    storage::channel_reader log{*database, orders.shard, orders.id, "orders"};
    return storage::channel_index{index.get(), log, orders.id}.read(
      log_offset{0}, [](const auto&) { return result<void>{}; });
  };
  CHECK(is_believed());
  index->note_replaced(orders.shard);
  CHECK(is_believed() == !is_stale);
  CHECK(index->files.runs(orders.id).empty() == is_stale);
}

TEST_CASE_METHOD(index_world, "a lookup finds exactly what a scan does",
                 "[actors][index][slow]") {
  auto seed = GENERATE(range(1, 9));
  CAPTURE(seed);
  std::mt19937_64 dice(seed);
  tail_bytes = seed % 3 == 0 ? 1 << 20 : tail_bytes;
  index_tuning->hash_mask = seed % 2 == 0 ? 7 : UINT64_MAX;
  start();
  day.retention_events = 1'500;
  day.is_dedup_window_set = seed % 4 < 2;
  auto orders = open("orders", day);
  uint64_t sent = 0;
  uint64_t skipped = 0;
  for (int step = 0; step < 100; ++step) {
    auto count = dice() % 150;
    send(orders, std::exchange(sent, sent + count), count, 1 + dice() % 60);
    if (auto fate = dice() % 20; fate == 0)
      restart();
    else if (fate == 1)
      REQUIRE(ask<bool>(indexer, atom::erase_v).value());
    else if (fate < 6)
      damage_index(index_folder(), dice());
    pass(static_cast<int64_t>(dice() % 3) * 250);
    auto subject = "subject = 's" + std::to_string(dice() % 100) + "'";
    auto type = "type = 't" + std::to_string(dice() % 7) + "'";
    std::array texts{"id = 'e" + std::to_string(dice() % (sent + 1)) + "'",
                     subject, type, subject + " AND " + type};
    const auto& text = texts[dice() % texts.size()];
    auto scanned = find(orders, text, false);
    skipped += events_read;
    REQUIRE(find(orders, text, true, 1 + dice() % 100) == scanned);
    skipped -= events_read;
  }
  CHECK(skipped > 0);
}
