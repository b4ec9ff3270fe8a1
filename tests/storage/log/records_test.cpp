// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/log/records.hpp"

#include "tests/storage/read/channel_fixture.hpp"

namespace eventd::tests::channels {

TEST_CASE_METHOD(reader_fixture,
                 "a record is read by its index, unless it is damaged or gone",
                 "[storage][records]") {
  const auto& db = node->db();
  auto index = index_of(30);
  auto whole = read_record(db, shard, index);
  REQUIRE(whole);
  REQUIRE(whole->has_value());
  CHECK(*read_records(db, shard, index, index)->front().payload
        == (*whole)->substr(record_header_bytes));

  overwrite(index, **whole + 'x');
  auto damaged = read_record(db, shard, index);
  REQUIRE_FALSE(damaged);
  CHECK(damaged.error().code == ec::corrupt_record);
  CHECK(damaged.error().damage == damaged_place{shard, index, {}, {}, 0});

  overwrite(index, std::nullopt);
  CHECK_FALSE(read_record(db, shard, index)->has_value());
  auto range = read_records(db, shard, index, index + 1);
  REQUIRE_FALSE(range);
  CHECK(range.error().code == ec::corrupt_store);
}

TEST_CASE_METHOD(reader_fixture, "a stored index is 0 until its row is written",
                 "[storage][records]") {
  CHECK(*load_index(node->db(), state_row::copied, shard) == raft_index{});
  CHECK(*load_index(node->db(), state_row::applied, shard)
        == node->state(shard).applied());
}

} // namespace eventd::tests::channels
