// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/rescue.hpp"

#include <catch2/generators/catch_generators.hpp>

#include "storage/state/lone_shard.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/storage_node.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

TEST_CASE("events move down to close the gaps of a channel",
          "[storage][rescue]") {
  rescued_channel x;
  x.row.end = log_offset{10};
  x.runs
    = {{log_offset{2}, log_offset{5}, {}}, {log_offset{7}, log_offset{9}, {}}};
  std::string moved;
  for (log_offset at; at.value < 11; ++at)
    moved += std::to_string(x.moved(at).value) + (x.has(at) ? "" : "?");
  CHECK(moved == "2?2?2345?5?567?7?");
  CHECK(x.lost({}, x.row.end) == "offsets 0 to 1, offsets 5 to 6, offset 9");
  CHECK(x.lost(log_offset{3}, log_offset{6}) == "offset 5");
  CHECK(x.lost(log_offset{7}, log_offset{9}) == "");
}

TEST_CASE("a rescue keeps trims and deletions, and links the sound tables",
          "[storage][rescue]") {
  auto dir = tests::temp_dir::in_memory();
  const channel_id kept{1};
  const channel_id gone{2};
  auto node = tests::storage_node::open({dir / "old", 1}).value();
  for (auto id : {kept, gone}) {
    REQUIRE(node->commit({}, tests::open_payload(id)));
    REQUIRE(node->append({}, id, {"hidden"}));
  }
  REQUIRE(node->commit({}, encode(trim_channel{kept, log_offset{1}, 0})));
  REQUIRE(node->commit({}, encode(close_channel{gone})));
  for (const auto* text : {"a", "b", "c"}) {
    REQUIRE(node->append({}, kept, {text}));
    REQUIRE(node->db().flush());
  }
  node.reset();
  auto tables = tests::tables_of(dir / "old", "log-0");
  std::filesystem::remove(tables.at(1));
  for (const auto& x : tests::tables_of(dir / "old", GENERATE("idx", "state")))
    std::filesystem::remove(x);

  auto files = remains::open(dir / "old").value();
  auto db = write_rescued(files, {rescue_shard(files, {}, nullptr).value()},
                          dir / "new");
  REQUIRE(db);
  CHECK(std::filesystem::hard_link_count(tables.at(0)) == 2);
  CHECK(std::filesystem::hard_link_count(tables.at(2)) == 1);
  REQUIRE(lone_shard::take_over(**db, {}, 0).value().store());
  REQUIRE(forget_cluster(**db));
  db->reset();
  node = tests::storage_node::open({dir / "new", 1}).value();
  CHECK(node->state({}).channel(gone) == nullptr);
  CHECK(node->append({}, kept, {"d"}).value() == log_offset{3});
  CHECK(node->read_all({}, kept).value()
        == std::vector<std::string>{"a", "c", "d"});
}
