// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/mender/schedule_repair.hpp"

#include <catch2/generators/catch_generators.hpp>

#include "actors/channel/reader/reader.hpp"
#include "storage/state/schedule_rows.hpp"
#include "tests/actors/log/mender/mender_world.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

/// The events a, b and c wait for an hour.
struct repair_world : mender_world {
  static constexpr int64_t wait_ms = 3'600'000;

  repair_world() {
    for (const auto* id : {"a", "b", "c"})
      delay(id);
  }

  void change(schedule_request what, event_batch batch = {}) {
    auto answer = ask<schedule_answer>(
      caf::actor_cast<schedule_actor>(owner(later)), atom::schedule_v,
      std::move(batch), std::move(what));
    REQUIRE(answer.code() == ec::none);
    advance(100);
  }
  void delay(const std::string& id) {
    change({schedule_verb::publish, {wait_ms, true}}, events({id}));
  }
  void cancel(const std::string& id) {
    change({schedule_verb::cancel, {}, {}, 0, "/tests", id});
  }

  void copy_to(uint64_t node) {
    peers->states[node] = read_state(*database, later.shard).value();
  }

  void damage_second(storage::state_row letter = storage::state_row::by_time) {
    auto walk = database->walk_schedule("\xff");
    walk.seek(state_key(letter, later.shard));
    walk.next();
    overwrite(storage::schedule_family, std::string{walk.key()}, "damaged");
  }

  inquiry<uint64_t> repair() {
    return ask<uint64_t>(mender, atom::mend_v, later.shard);
  }
  bool is_damaged() const { return damage_map->is_damaged(later.shard); }

  /// Lets all events become due, and returns the ids of those that enter.
  std::string entering() {
    wall_ahead_ms = wait_ms;
    advance(5'000);
    std::string all;
    for (const auto& id : ids(later))
      all += id;
    return all;
  }

  channel_info later = open("later", {});
};

} // namespace

TEST_CASE_METHOD(repair_world,
                 "a repair keeps the cancels and publishes that its copy lacks",
                 "[actors][mender]") {
  copy_to(GENERATE(2U, 3U));
  damage_second();
  auto answer = repair();
  cancel("a");
  delay("d");
  CHECK(is_damaged());
  advance(1'000);
  CHECK(answer.code() == ec::none);
  CHECK_FALSE(is_damaged());
  CHECK(entering() == "bcd");
}

TEST_CASE_METHOD(repair_world,
                 "a repair waits for a copy that is neither too old nor ahead",
                 "[actors][mender]") {
  copy_to(2);
  cancel("c");
  auto current = read_state(*database, later.shard).value();
  damage_second();
  auto answer = repair();
  advance(2 * limits::mend_patience_ms);
  CHECK(answer.code() == ec::timeout);
  CHECK(lines.back().find("no other node gives") != std::string::npos);
  ++current.applied;
  peers->states[3] = current;
  advance(2 * limits::mend_patience_ms);
  CHECK(lines.back().ends_with("this node is behind the others"));
  CHECK(is_damaged());
  delay("d");
  advance(2 * limits::mend_patience_ms);
  CHECK_FALSE(is_damaged());
  CHECK(entering() == "abd");
}

TEST_CASE_METHOD(repair_world, "a repair fetches only the page that is damaged",
                 "[actors][mender]") {
  auto key = storage::first_page_key(later.shard);
  peers->states[2] = read_page(*database, later.shard, key, {}, 1).value();
  auto page = storage::open_page(later.shard, key, peers->states[2].bytes);
  overwrite(storage::schedule_family, page->rows.back().key, "damaged");
  auto answer = repair();
  advance(1'000);
  CHECK(answer.value() == 2);
  CHECK(entering() == "abc");
}

TEST_CASE_METHOD(
  repair_world,
  "a repair waits for room in half of the reserve, and for a snapshot",
  "[actors][mender]") {
  damage_second(storage::state_row::by_hash);
  auto waits_because = [&](const char* reason) {
    auto answer = repair();
    advance(2 * limits::mend_patience_ms);
    CHECK(lines.back().ends_with(reason));
    CHECK(is_damaged());
  };
  SECTION("room") {
    mender_free_bytes = limits::disk_reserve_bytes / 2;
    waits_because("the disk is nearly full");
    mender_free_bytes += 4'096;
  }
  SECTION("a snapshot") {
    auto row
      = storage::put_index(state_key(storage::state_row::ahead, later.shard),
                           load_ahead(*database, later.shard).value() + 1);
    overwrite(row.where, row.key, row.value);
    waits_because("this node is receiving a snapshot");
  }
  delay("d");
  advance(2 * limits::mend_patience_ms);
  CHECK_FALSE(is_damaged());
  CHECK(entering() == "abcd");
}

TEST_CASE_METHOD(repair_world,
                 "a damaged hash is repaired without another node",
                 "[actors][mender]") {
  damage_second(storage::state_row::by_hash);
  CHECK(repair().value() == 0);
  for (const auto* id : {"a", "b", "c"})
    cancel(id);
  CHECK(entering().empty());
}

TEST_CASE_METHOD(repair_world,
                 "events before the damage enter, and a read of the others "
                 "waits for the repair",
                 "[actors][mender]") {
  auto walk = database->walk_schedule("\xff");
  walk.seek(state_key(storage::state_row::by_time, later.shard));
  walk.next();
  std::string key{walk.key()};
  std::string value{walk.value()};
  damage_second();
  CHECK(entering() == "a");
  overwrite(storage::schedule_family, key, value);
  copy_to(2);
  overwrite(storage::schedule_family, key, "damaged");
  auto in_cluster = system.spawn(
    actors::reader, database.get(), stats, mender, log_writer,
    std::make_shared<storage::entry_cache>(1 << 20), storage::index_ptr{},
    std::shared_ptr<storage::tail_cache>{});
  auto page = ask<schedule_page>(in_cluster, atom::read_v,
                                 schedule_query{.events_max = 9,
                                                .bytes_max = 9'999,
                                                .total = 2,
                                                .shard = later.shard,
                                                .channel = later.id});
  CHECK(entering() == "abc");
  CHECK(page.code() == ec::none);
}

TEST_CASE_METHOD(repair_world,
                 "a copy counts as damaged until the damaged data is gone",
                 "[actors][mender]") {
  auto key = state_key(storage::state_row::cursor, orders.shard, "x");
  SECTION("a row of the state") {
    overwrite(storage::state_family, key, "damaged");
    caf::anon_send(mender, atom::report_v, orders.shard);
    run();
  }
  SECTION("an entry") {
    peers->answers.clear();
    mend(damage_record(2));
  }
  advance(100'000);
  CHECK(damage_map->is_damaged(orders.shard));
  REQUIRE(write_changes(*database, {storage::remove_row(key)}));
  peers->answers[2] = peers->answers[3]
    = [](const damaged_place&) { return failure{ec::not_found}; };
  advance(60'000);
  CHECK_FALSE(damage_map->is_damaged(orders.shard));
}
