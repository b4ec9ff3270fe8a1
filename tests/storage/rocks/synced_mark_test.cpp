// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/synced_mark.hpp"

#include <filesystem>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "storage/codec/crc32c.hpp"
#include "storage/model/bytes.hpp"
#include "storage/rocks/database.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace fs = std::filesystem;

namespace {

/// A database with two synced writes, and one more that is not synced.
struct marked_database {
  tests::temp_dir dir = tests::temp_dir::in_memory();
  std::unique_ptr<database> db = open().value();
  fs::path log = tests::files_like(dir.path(), "", ".log").back();
  uintmax_t synced = 0;

  marked_database() {
    put(idx_family, true);
    put(state_family, true);
    synced = fs::file_size(log);
    put(state_family, false);
  }

  void put(family where, bool sync) const {
    write_batch batch{*db};
    batch.put(where, "key", std::string(1'000, 'x'));
    REQUIRE(db->write(batch, sync));
  }

  result<std::unique_ptr<database>> open() const {
    return database::open({dir.path(), 1, false, {}});
  }
};

} // namespace

TEST_CASE("a mark is read as it was noted, and not where it is damaged",
          "[storage][synced_mark]") {
  tests::temp_dir dir;
  auto read = [&] { return read_synced_mark(dir.path()); };
  synced_mark mark{dir.path(), {}};
  CHECK(read().sequence == 0);
  mark.note(9, (uint64_t{5} << 32) + 3);
  mark.note(7, 1);
  CHECK(read().is_exact);
  CHECK(read().log == 5);
  CHECK(read().frames == 3);
  auto bytes = tests::bytes_of(dir / "SYNCED");
  CHECK(bytes.substr(16, 12)
        == std::string_view("\3\0\0\0\5\0\0\0\0\0\0\0", 12));
  for (size_t i = 0; i < bytes.size(); ++i) {
    tests::flip_bit(dir / "SYNCED", i);
    CHECK(read().sequence == (i < 12 ? 0U : 9U));
    CHECK(read().frames == 0);
    tests::flip_bit(dir / "SYNCED", i);
  }
  std::string older; // What an older version writes over it.
  put_fixed(older, uint64_t{20});
  put_fixed(older, crc32c(older));
  std::ofstream{dir / "SYNCED", std::ios::in} << older;
  CHECK(read().sequence == 20);
  CHECK_FALSE(read().is_exact);
}

TEST_CASE_METHOD(marked_database,
                 "a log that lacks a synced write is refused until it is back",
                 "[storage][synced_mark]") {
  // Then the MANIFEST knows later changes than the mark does.
  auto is_closed = GENERATE(false, true);
  if (is_closed)
    REQUIRE(db->flush(state_family));
  db.reset();
  auto good = tests::bytes_of(log);
  auto is_refused = [&] {
    auto x = open();
    return !x && x.error() == ec::corrupt_store;
  };
  for (auto size : {synced - 512, good.size(), size_t{0}, good.size()}) {
    fs::resize_file(log, size);
    CHECK(is_refused());
  }
  fs::remove(log);
  CHECK(is_refused());
  std::ofstream{log} << (is_closed ? good : good.substr(0, synced + 10));
  CHECK(open());
}

TEST_CASE_METHOD(marked_database, "a log may go once the tables have it all",
                 "[storage][synced_mark]") {
  REQUIRE(db->flush());
  db.reset();
  for (const auto& x : tests::files_like(dir.path(), "", ".log"))
    fs::remove(x);
  CHECK(open());
}

TEST_CASE_METHOD(marked_database,
                 "damage after the last sync passes only if the mark is exact",
                 "[storage][synced_mark]") {
  db.reset();
  auto is_exact = GENERATE(false, true);
  auto is_after = GENERATE(false, true);
  tests::flip_bit(log, is_after ? synced + 100 : synced - 100);
  if (!is_exact)
    fs::resize_file(dir / "SYNCED", 12);
  CHECK(open().has_value() == (is_exact && is_after));
}

TEST_CASE_METHOD(
  marked_database,
  "a MANIFEST that has lost its end is refused, and costs no table",
  "[storage][synced_mark]") {
  REQUIRE(db->flush());
  db.reset();
  if (GENERATE(false, true)) // Then a start has written all of it.
    REQUIRE(open());
  auto file = tests::files_like(dir.path(), "MANIFEST", "").back();
  auto tables = tests::files_like(dir.path(), "", ".sst");
  auto good = tests::bytes_of(file);
  for (auto size = good.size(); size-- > 0;) {
    fs::resize_file(file, size);
    REQUIRE_FALSE(open());
  }
  CHECK(tests::files_like(dir.path(), "", ".sst") == tables);
  std::ofstream{file} << good << "cut";
  CHECK(open());
}

TEST_CASE_METHOD(marked_database,
                 "a last change without an effect is not taken for a loss",
                 "[storage][synced_mark]") {
  {
    write_batch batch{*db};
    if (const auto* end = GENERATE("", "a", "b"); *end != 0)
      batch.remove_range(idx_family, "a", end);
    else
      batch.remove(idx_family, "a");
    REQUIRE(db->write(batch, true));
  }
  db.reset();
  // The first start moves the log into tables.
  CHECK(open().has_value());
  CHECK(open().has_value());
}
