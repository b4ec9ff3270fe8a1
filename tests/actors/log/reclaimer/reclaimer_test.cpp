// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/reclaimer/reclaimer.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "storage/codec/key.hpp"
#include "storage/model/limits.hpp"
#include "storage/rocks/reclaim.hpp"
#include "tests/fixtures/node_fixture.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

TEST_CASE_METHOD(node_fixture,
                 "a reclaimer removes what is hidden below the index, and "
                 "nothing else",
                 "[actors][reclaimer]") {
  start();
  auto orders = open("orders");
  auto others = open("others");
  auto more = open("more");
  REQUIRE(orders.shard == more.shard);
  auto big = random_letters(100'000);
  for (int i = 0; i < 10; ++i) {
    append(orders, events({std::to_string(i)}, big));
    append(more, events({std::to_string(i)}, big));
    append(others, events({std::to_string(i)}, big));
  }
  advance(rows_written_ms);
  REQUIRE(database->flush());
  auto log = storage::log_family(orders.shard);
  auto before = database->disk_bytes(log);
  REQUIRE(propose(orders.shard, storage::trim_channel{orders.id, log_offset{9},
                                                      9 * big.size()})
            .code()
          == ec::none);
  auto index = propose(orders.shard, storage::put_cursors{}).value().index;
  auto reclaim = [&] {
    caf::anon_send(reclaimer, atom::reclaim_v, orders.shard, index);
    run();
    return database->disk_bytes(log);
  };
  SECTION("not what Raft may need") {
    CHECK(reclaim() > before - big.size());
  }
  SECTION("but what it does not need") {
    database->rules().set_raft_start(orders.shard, index);
    auto after = reclaim();
    CHECK(after < before - 8 * big.size());
    CHECK(after > 10 * big.size());
  }
  tail->drop(orders.id);
  tail->drop(more.id);
  CHECK(read(orders, 9)->batches.size() == 1);
  CHECK(ids(more).size() == 10);
  CHECK(ids(others).size() == 10);
}

namespace {

/// Two channels of one shard with 1 MB each, on a disk whose free space is the
/// test's to say.
struct full_disk_world : node_fixture {
  full_disk_world() {
    reserve = std::make_shared<storage::disk_reserve>(
      "", limits::disk_reserve_bytes,
      [this](const std::string&) { return free; });
    start();
    orders = open("orders");
    open("others");
    more = open("more");
    REQUIRE(orders.shard == more.shard);
    for (int i = 0; i < 10; ++i) {
      append(orders, events({std::to_string(i)}, big));
      append(more, events({std::to_string(i)}, big));
    }
    advance(rows_written_ms);
    REQUIRE(database->flush());
  }

  void trim(const channel_info& x) {
    REQUIRE(propose(x.shard,
                    storage::trim_channel{x.id, log_offset{9}, 9 * big.size()})
              .code()
            == ec::none);
    advance(1'000);
  }

  uint64_t disk() {
    return database->disk_bytes(storage::log_family(orders.shard));
  }

  bool warned_of(const std::string& text) const {
    return std::any_of(warnings.begin(), warnings.end(), [&](const auto& x) {
      return x.find(text) != std::string::npos;
    });
  }

  uint64_t free = UINT64_MAX;
  std::string big = random_letters(100'000);
  channel_info orders;
  channel_info more;
};

} // namespace

TEST_CASE_METHOD(full_disk_world,
                 "little that is hidden is given back on a full disk only",
                 "[actors][reclaimer]") {
  auto before = disk();
  trim(orders);
  CHECK(disk() == before);
  CHECK(warnings.empty());
  free = limits::disk_reserve_bytes - 1;
  advance(2'000);
  CHECK(disk() < before - 8 * big.size());
  CHECK(warned_of("the disk is full: 135 MiB free, 136 MiB needed"));
  CHECK(read(orders, 9)->batches.size() == 1);
  free = 2 * limits::disk_reserve_bytes;
  advance(1'000);
  CHECK(warned_of("the disk has space again: 272 MiB free"));
}

TEST_CASE_METHOD(full_disk_world,
                 "what does not fit on the disk waits, says so, and is done "
                 "later",
                 "[actors][reclaimer]") {
  free = 0;
  auto before = disk();
  trim(orders);
  advance(6'000);
  CHECK(disk() == before);
  // The smallest step is that for the commands of the other shard.
  CHECK(reserve->describe().find("giving space back waits for 32 MiB")
        != std::string::npos);
  free = limits::disk_reserve_bytes - 1;
  advance(6'000);
  CHECK(disk() < before - 8 * big.size());
  CHECK(reserve->describe().find("lower the retention") != std::string::npos);
}

TEST_CASE_METHOD(full_disk_world,
                 "the tiny files of a shard that hides nothing are merged",
                 "[actors][reclaimer]") {
  for (int i = 0; i < 8; ++i) {
    publish(orders, {"tiny" + std::to_string(i)});
    REQUIRE(database->flush(storage::log_family(orders.shard)));
  }
  CHECK(database->log_files(orders.shard).size() > 4);
  advance(11'000);
  CHECK(database->log_files(orders.shard).size() <= 4);
  tail->drop(orders.id);
  CHECK(ids(orders).size() == 18);
}
