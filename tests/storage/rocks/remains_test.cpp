// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/remains.hpp"

#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/rocks/database.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

TEST_CASE("the remains have the newest intact version of each entry",
          "[storage][remains]") {
  auto dir = tests::temp_dir::in_memory();
  auto db = database::open({dir.path(), 2, false, {}}).value();
  auto put = [&](uint64_t index, char letter) {
    std::string text(40'000, letter);
    write_batch batch{*db};
    batch.put(log_family({}), log_key(raft_index{index}),
              encode_record_header({}, text), text);
    REQUIRE(db->write(batch, true));
  };
  put(1, 'a');
  put(2, '?');
  REQUIRE(db->flush());
  put(2, 'b');
  REQUIRE(db->flush());
  for (auto letter : {'c', 'd', 'e'})
    put(letter - 'a' + 1, letter);
  db.reset();
  auto letters = [&](size_t findings) {
    auto files = remains::open(dir.path()).value();
    remains::walk log{files, {}};
    std::string out;
    raft_index index;
    for (std::string record; log.next(index, record).value();)
      out += record.back();
    CHECK(files.findings().size() == findings);
    return out;
  };
  CHECK(letters(0) == "abcde");
  auto wal = tests::files_like(dir.path(), "", ".log").back();
  tests::flip_bit(wal, tests::bytes_of(wal).find("dddd"));
  CHECK(letters(1) == "abce");
  std::filesystem::remove(tests::tables_of(dir.path(), "log-0").at(0));
  CHECK(letters(2) == "bce");
  std::filesystem::remove(dir / "CURRENT");
  CHECK(letters(2) == "bce"); // The MANIFEST still names the lost table.
  CHECK(remains::open(dir.path(), [] { return true; }).error()
        == ec::shutting_down);
}
