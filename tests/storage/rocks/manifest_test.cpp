// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/manifest.hpp"

#include "storage/rocks/database.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

TEST_CASE("the MANIFEST tells which tables are in use, or that it is damaged",
          "[storage][manifest]") {
  auto dir = tests::temp_dir::in_memory();
  CHECK_FALSE(read_manifest(dir.path()).is_sound);
  auto db = database::open({dir.path(), 1, false, {}}).value();
  for (const auto* key : {"a", "b"}) {
    write_batch batch{*db};
    batch.put(idx_family, key, "x");
    batch.put(idx_family, "m", "x");
    REQUIRE(db->write(batch, true));
    REQUIRE(db->flush());
  }
  REQUIRE(db->compact(idx_family, "", "z"));
  db.reset();
  auto x = read_manifest(dir.path());
  CHECK(x.is_sound);
  CHECK(x.last_sequence == 4);
  CHECK(x.removed_tables.size() >= 2);
  REQUIRE(x.tables.size() == 1);
  auto table = *x.tables.begin();
  CHECK(
    std::filesystem::exists(numbered_file(dir.path(), table.first, ".sst")));
  CHECK(table.second.family == idx_family_id);
  CHECK(table.second.first_key + table.second.last_key == "am");

  std::filesystem::rename(dir / "CURRENT", dir / "away");
  CHECK_FALSE(read_manifest(dir.path()).is_sound);
  CHECK(read_manifest(dir.path()).tables.size() == 1);
  std::filesystem::rename(dir / "away", dir / "CURRENT");

  tests::flip_bit(tests::files_like(dir.path(), "MANIFEST", "").back(), 10);
  x = read_manifest(dir.path());
  CHECK_FALSE(x.is_sound);
  CHECK(x.tables.size() == 1);
}
