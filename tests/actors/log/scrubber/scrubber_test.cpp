// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/scrubber/scrubber.hpp"

#include <filesystem>
#include <fstream>

#include <catch2/generators/catch_generators.hpp>

#include "storage/codec/crc32c.hpp"
#include "storage/model/bytes.hpp"
#include "storage/rocks/row_kinds.hpp"
#include "storage/state/schedule_rows.hpp"
#include "storage/state/scrub_mark.hpp"
#include "tests/actors/log/mender/mender_world.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

struct scrubber_world : mender_world {
  ~scrubber_world() {
    caf::anon_send_exit(scrubber, caf::exit_reason::kill);
    run();
  }

  /// Ends the previous scrubber as a crash would.
  void begin() {
    if (scrubber)
      caf::anon_send_exit(scrubber, caf::exit_reason::kill);
    auto note = [this](const std::string& line) { lines.push_back(line); };
    scrubber_wiring wiring{database.get(), mender,
                           stats,          note,
                           dir / "data",   [this] { return wall_ms(); }};
    if (is_large)
      wiring.mark_bytes = wiring.long_pass_bytes = 1;
    scrubber = system.spawn(actors::scrubber, std::move(wiring));
    run();
  }

  bool is_large = false; ///< Whether the few events count as much data.
  scrubber_actor scrubber;
};

} // namespace

TEST_CASE_METHOD(scrubber_world, "all is looked at after the start, and again",
                 "[actors][scrubber]") {
  begin();
  advance(limits::scrub_first_ms - 1);
  CHECK(stats->scrubbed_bytes == 0);
  advance(3'000);
  CHECK(stats->scrub_passes == 1);
  auto bytes = stats->scrubbed_bytes.load();
  CHECK(bytes > 0);
  advance(limits::scrub_pause_ms - 10'000);
  CHECK(stats->scrub_passes == 1);
  advance(20'000);
  CHECK(stats->scrub_passes == 2);
  CHECK(stats->scrubbed_bytes >= 2 * bytes); // The shard has stored its time.
  CHECK(stats->corrupt_records == 0);
  CHECK(peers->calls.empty());
  CHECK(lines.empty());
}

TEST_CASE_METHOD(scrubber_world, "a scrub continues after each restart",
                 "[actors][scrubber]") {
  is_large = true;
  auto record = damage_record(6);
  damage_row(4);
  for (int i = 0; i < 20 && stats->scrub_passes == 0; ++i) {
    begin();
    advance(limits::scrub_first_ms + 250);
  }
  CHECK(stats->scrub_passes == 1);
  CHECK(is_whole(record));
  CHECK(record_at(4).count == 2);
  CHECK(stats->corrupt_records == 2);
}

TEST_CASE_METHOD(scrubber_world,
                 "the pause after a long scrub outlasts restarts",
                 "[actors][scrubber]") {
  is_large = true;
  begin();
  advance(limits::scrub_pause_ms / 2);
  SECTION("and ends on time") {
    begin();
    advance(limits::scrub_pause_ms / 2);
    CHECK(stats->scrub_passes == 1);
  }
  SECTION("unless its file is damaged") {
    std::ofstream{dir / "data/SCRUBBED", std::ios::in} << "damage";
    begin();
  }
  SECTION("unless the clock was far ahead") {
    wall_ahead_ms = -10 * limits::scrub_pause_ms;
    begin();
  }
  advance(10'000);
  CHECK(stats->scrub_passes == 2);
}

TEST_CASE_METHOD(scrubber_world,
                 "a short scrub writes nothing, and each start repeats it",
                 "[actors][scrubber]") {
  for (uint64_t passes : {1, 2}) {
    begin();
    advance(10'000);
    CHECK(stats->scrub_passes == passes);
  }
  CHECK_FALSE(std::filesystem::exists(dir / "data/SCRUBBED"));
}

TEST_CASE("a scrub's mark keeps its bytes, and counts only for its database",
          "[actors][scrubber][golden]") {
  temp_dir dir;
  storage::store_scrub_mark(
    dir / ".", "a",
    {1, 2, 3, 4, raft_index{5}, raft_index{6}, channel_id{7}, log_offset{8}});
  std::string expected;
  for (uint64_t number = 1; number <= 8; ++number)
    storage::put_fixed(expected, number);
  storage::put_fixed(expected, storage::crc32c(expected + "a"));
  std::ifstream file{dir / "SCRUBBED"};
  CHECK(std::string(std::istreambuf_iterator{file}, {}) == expected);
  CHECK(storage::load_scrub_mark(dir / ".", "a").offset == log_offset{8});
  CHECK(storage::load_scrub_mark(dir / ".", "b").offset == log_offset{0});
}

TEST_CASE_METHOD(scrubber_world, "damage that nobody reads is mended",
                 "[actors][scrubber]") {
  auto record = damage_record(2);
  auto other = damage_record(6);
  damage_row(4);
  begin();
  advance(limits::scrub_first_ms + 5'000);
  CHECK(stats->scrub_passes == 1);
  CHECK(is_whole(record));
  CHECK(is_whole(other));
  CHECK(record_at(4).count == 2);
  CHECK(stats->corrupt_records == 3);
  CHECK(stats->mended_records == 4);
  CHECK(ids(orders).size() == 8);
}

TEST_CASE_METHOD(scrubber_world, "neighbouring records are repaired at once",
                 "[actors][scrubber]") {
  auto first = damage_record(2);
  auto second = damage_record(4);
  REQUIRE(second.index == first.index + 1);
  // The repair of the first waits, because its peers may answer later.
  peers->answers[2] = peers->answers[3]
    = [&](const damaged_place& x) -> result<log_chunk> {
    if (x.index == second.index)
      return give(x);
    return failure{ec::unreachable, "away"};
  };
  begin();
  advance(limits::scrub_first_ms + 2'000);
  CHECK(stats->scrub_passes == 0);
  CHECK(is_whole(second));
}

TEST_CASE_METHOD(scrubber_world,
                 "what no node has whole is passed by, and tried again in the "
                 "next pass",
                 "[actors][scrubber]") {
  auto first = damage_record(2);
  auto second = damage_record(6);
  damage_row(4);
  auto whole = false;
  peers->answers[2] = peers->answers[3]
    = [&](const damaged_place& x) -> result<log_chunk> {
    if (whole || x.index == second.index)
      return give(x);
    return failure{ec::corrupt_record, "damaged, too"};
  };
  begin();
  advance(limits::scrub_first_ms + 5'000);
  CHECK(stats->scrub_passes == 1);
  CHECK_FALSE(is_whole(first));
  CHECK(is_whole(second));
  CHECK(damage_map->is_damaged(orders.shard));
  whole = true;
  advance(limits::scrub_pause_ms + 10'000);
  CHECK(stats->scrub_passes == 2);
  CHECK(is_whole(first));
  CHECK_FALSE(damage_map->is_damaged(orders.shard));
  CHECK(record_at(4).count == 2);
}

TEST_CASE_METHOD(scrubber_world,
                 "damage that cannot be repaired is reported once for each "
                 "kind in each pass",
                 "[actors][scrubber]") {
  std::vector<std::string> expected;
  for (const auto& kind : storage::row_kinds) {
    if (kind.is_repairable() || kind.owner == storage::row_owner::schedule)
      continue;
    for (const auto* rest : {"x", "y"})
      overwrite(family_of(kind.owner),
                state_key(kind.letter, orders.shard, rest), "damaged");
    expected.push_back(std::string{"damage: the rows of "} + kind.name);
  }
  begin();
  advance(limits::scrub_first_ms + 5'000);
  REQUIRE(lines.size() == expected.size());
  for (size_t i = 0; i < lines.size(); ++i)
    CHECK(lines[i].starts_with(expected[i]));
  CHECK(peers->calls.empty());
  CHECK(damage_map->is_damaged(orders.shard));
  advance(limits::scrub_pause_ms + 10'000);
  CHECK(stats->corrupt_records == 2 * expected.size());
}

TEST_CASE_METHOD(scrubber_world,
                 "a damaged waiting event is found behind many sound ones, and "
                 "the log is still repaired",
                 "[actors][scrubber]") {
  std::vector<storage::row_change> rows;
  storage::schedule_rows waiting{orders.shard, orders.id, rows};
  for (int64_t due_ms = 10'000; due_ms > 0; --due_ms)
    waiting.put(scheduled_event{{due_ms}, {}, "event"});
  rows.front().value.back() = '?';
  REQUIRE(write_changes(*database, rows));
  auto record = damage_record(2);
  begin();
  advance(limits::scrub_first_ms + 5'000);
  CHECK(lines.at(0).starts_with("damage: the rows of delayed events cannot"));
  CHECK(stats->corrupt_records == 2);
  CHECK(is_whole(record));
}

TEST_CASE_METHOD(
  scrubber_world,
  "a scrub has waiting events repaired, and goes on however that ends",
  "[actors][scrubber]") {
  auto delayed = ask<schedule_answer>(
    caf::actor_cast<schedule_actor>(owner(orders)), atom::schedule_v,
    events({"a"}),
    schedule_request{schedule_verb::publish, {limits::delay_ms_max, true}});
  REQUIRE(delayed.code() == ec::none);
  advance(100);
  auto has_copy = GENERATE(true, false);
  if (has_copy)
    peers->states[2] = read_state(*database, orders.shard).value();
  auto walk = database->walk_schedule("\xff");
  walk.seek(state_key(storage::state_row::by_time, orders.shard));
  overwrite(storage::schedule_family, std::string{walk.key()}, "damaged");
  begin();
  auto has_ended = std::make_shared<bool>(false);
  scrubber->attach_functor([has_ended] { *has_ended = true; });
  mender->attach_functor([has_ended] { *has_ended = true; });
  advance(3 * limits::mend_patience_ms);
  CHECK(damage_map->is_damaged(orders.shard) == !has_copy);
  CHECK_FALSE(*has_ended);
}
