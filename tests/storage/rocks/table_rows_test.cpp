// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/table_rows.hpp"

#include "storage/codec/entry.hpp"
#include "storage/rocks/database.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

TEST_CASE("damage to a table costs at most its block, and invents no row",
          "[storage][table_rows]") {
  auto dir = tests::temp_dir::in_memory();
  auto db = database::open({dir.path(), 1, false, {}}).value();
  auto value_of = [](const std::string& key) {
    return seal_row('<' + key + std::string(400, '>'));
  };
  write_batch batch{*db};
  for (int i = 100; i < 300; ++i) // About 40 fill a block.
    batch.put(state_family, std::to_string(i), value_of(std::to_string(i)));
  REQUIRE(db->write(batch, false));
  REQUIRE(db->flush());
  const auto good
    = tests::bytes_of(tests::tables_of(dir.path(), "state").at(0));
  auto count = [&](const std::string& bytes) {
    auto n = 0;
    each_table_row(bytes, false, [&](const table_row& x) {
      if (x.value != value_of(x.key))
        FAIL("a wrong row: " << x.key);
      ++n;
    });
    return n;
  };
  auto flipped_at = [&](size_t at) {
    auto bad = good;
    tests::flip(bad[at]);
    return bad;
  };
  CHECK(count(good) == 200);
  CHECK(count(flipped_at(good.size() - 1)) == 200);
  CHECK(count(flipped_at(good.find("<150>"))) == 199);
  CHECK(count(good.substr(0, good.size() / 2)) >= 60);
  CHECK(count(std::string{good}.replace(0, 4'096, 4'096, '\0')) >= 160);
  for (size_t at = 0; at < good.size(); at += at < 1'000 ? 1 : 97)
    REQUIRE(count(flipped_at(at)) >= 160);
}
