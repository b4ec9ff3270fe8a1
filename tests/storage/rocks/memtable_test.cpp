// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/memtable.hpp"

#include <map>
#include <random>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "storage/codec/key.hpp"
#include "storage/rocks/database.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace {

/// Makes the same changes to a family and to a map.
struct mirrored_family {
  explicit mirrored_family(family x) : where(x) { restart(); }

  void restart() {
    db.reset();
    db = std::move(database::open({dir / "data", 1, false, {}}).value());
  }

  void put(const std::string& key, const std::string& value) {
    write_batch batch{*db};
    batch.put(where, key, value);
    REQUIRE(db->write(batch, false));
    model[key] = value;
  }

  void remove(const std::string& key) {
    write_batch batch{*db};
    batch.remove(where, key);
    REQUIRE(db->write(batch, false));
    model.erase(key);
  }

  void remove_range(const std::string& first, const std::string& end) {
    write_batch batch{*db};
    batch.remove_range(where, first, end);
    REQUIRE(db->write(batch, false));
    model.erase(model.lower_bound(first), model.lower_bound(end));
  }

  void compare() const {
    auto rows = db->walk(where);
    auto wanted = model.begin();
    for (rows.seek(""); rows.valid(); rows.next()) {
      // A walk also shows what was removed by range, but `get` does not.
      auto value = db->get(where, rows.key()).value();
      if (!value)
        continue;
      REQUIRE(wanted != model.end());
      REQUIRE(rows.key() == wanted->first);
      REQUIRE(rows.value() == wanted->second);
      REQUIRE(*value == wanted->second);
      ++wanted;
    }
    REQUIRE(wanted == model.end());
  }

  family where;
  tests::temp_dir dir;
  std::unique_ptr<database> db;
  std::map<std::string, std::string> model;
};

} // namespace

TEST_CASE("a memtable sorts keys by their bytes, and the newest change wins",
          "[storage][memtable]") {
  // From 120 bytes on, the length of a key takes a second byte.
  std::string prefix(GENERATE(0, 5, 13, 117, 300), 'k');
  std::minstd_rand dice{1};
  mirrored_family rows{state_family};
  for (int i = 0; i < 3'000; ++i) {
    auto key = prefix;
    for (auto n = dice() % 6; n > 0; --n)
      key += "\x00\x7f\x80\xff"[dice() % 4];
    if (dice() % 4 == 0)
      rows.remove(key);
    else
      rows.put(key, std::to_string(i));
  }
  rows.compare();
  rows.restart();
  rows.compare();
}

TEST_CASE("idx loses no row when channels are trimmed between their events",
          "[storage][memtable]") {
  std::minstd_rand dice{1};
  mirrored_family rows{idx_family};
  std::map<channel_id, uint64_t> ends;
  for (int i = 1; i <= 4'000; ++i) {
    channel_id channel{static_cast<uint32_t>(dice() % 8)};
    auto earlier = idx_key(channel, log_offset{dice() % (ends[channel] + 1)});
    if (dice() % 10 == 0)
      rows.remove_range(idx_key(channel, log_offset{0}), earlier);
    else if (dice() % 10 == 0)
      rows.remove_range(earlier + '\0',
                        idx_key(channel, log_offset{ends[channel] + 1}));
    else if (dice() % 10 == 0)
      rows.put(earlier, "repaired");
    else
      rows.put(idx_key(channel, log_offset{ends[channel]++}), "new");
    if (i % 100 == 0)
      rows.compare();
    if (i % 1'500 == 0)
      rows.restart();
  }
}

TEST_CASE("the end of a log stays right while the rows around it change",
          "[storage][memtable]") {
  std::minstd_rand dice{1};
  mirrored_family rows{state_family};
  for (int i = 1; i <= 4'000; ++i) {
    shard_id shard{static_cast<uint32_t>(dice() % 4)};
    auto end = state_key(state_row::log_end, shard);
    auto other = state_key(
      dice() % 2 == 0 ? state_row::applied : state_row::cursor, shard);
    if (dice() % 100 == 0)
      rows.remove_range("", "\xff");
    else if (dice() % 10 == 0)
      rows.remove_range(other, other + "\xff");
    else if (dice() % 20 == 0)
      rows.remove(end);
    else
      rows.put(dice() % 3 == 0 ? other : end, std::to_string(i));
    if (i % 20 == 0)
      rows.compare();
    if (i % 1'500 == 0)
      rows.restart();
  }
}
