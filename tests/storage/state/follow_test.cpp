// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/follow.hpp"

#include "storage/state/mend.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/storage/read/channel_fixture.hpp"

namespace eventd::tests::channels {

namespace {

/// The channel of ten rows, some of which are damaged.
struct follow_fixture : reader_fixture {
  std::string row_at(uint64_t first) {
    return **node->db().get(idx_family, idx_key(channel, log_offset{first}));
  }

  void damage_row(uint64_t first) {
    write_batch batch{node->db()};
    batch.put(idx_family, idx_key(channel, log_offset{first}), "damaged");
    REQUIRE(node->db().write(batch, false));
  }

  result<followed_rows> follow(uint64_t upto) {
    return follow_rows(node->db(), shard, row(), node->state(shard).applied(),
                       log_offset{upto});
  }

  static constexpr uint64_t all = ~uint64_t{0};
};

} // namespace

TEST_CASE_METHOD(follow_fixture, "whole rows are followed to the one asked for",
                 "[storage][follow]") {
  for (uint64_t upto : {0, 9, 10, 55, 99}) {
    auto x = follow(upto);
    REQUIRE(x);
    CHECK(x->rows.empty());
    REQUIRE(x->last);
    CHECK(x->last->first.value == upto / 10 * 10);
  }
  CHECK(follow(all)->last->end() == log_offset{100});
  trim(100);
  CHECK_FALSE(follow(all)->last);
}

TEST_CASE_METHOD(follow_fixture, "damaged rows are rebuilt as they were",
                 "[storage][follow]") {
  for (uint64_t start : {0, 20}) {
    if (start > 0)
      trim(start);
    std::vector<std::string> good;
    for (auto first = start; first < 100; first += 10)
      good.push_back(row_at(first));
    for (auto first = start; first < 100; first += 10)
      damage_row(first);
    auto x = follow(all);
    REQUIRE(x);
    CHECK(x->last->end() == log_offset{100});
    REQUIRE(x->rows.size() == good.size());
    write_batch batch{node->db()};
    for (size_t i = 0; i < good.size(); ++i) {
      CHECK(x->rows[i].key == idx_key(channel, log_offset{start + 10 * i}));
      CHECK(x->rows[i].value == good[i]);
      batch.put(idx_family, x->rows[i].key, x->rows[i].value);
    }
    REQUIRE(node->db().write(batch, false));
  }
}

TEST_CASE_METHOD(follow_fixture,
                 "a channel whose last row is damaged keeps its end, or is "
                 "refused where the log is damaged, too",
                 "[storage][follow][shard_state]") {
  damage_row(90);
  auto state = shard_state::load(node->db(), shard);
  REQUIRE(state);
  CHECK(state->channel(channel)->end == log_offset{100});
  CHECK(state->channel(channel)->bytes_end == row().bytes_end);
  auto given
    = rows_from_own_log(node->db(), {{}, {}, channel, log_offset{95}, 0});
  REQUIRE(given);
  REQUIRE(given->size() == 1);
  auto index = decode_idx_row(given->front().value)->index;
  overwrite(index, "damaged");
  CHECK_FALSE(shard_state::load(node->db(), shard));
  // Otherwise the channel would seem to end before that entry.
  overwrite(index, std::nullopt);
  CHECK_FALSE(shard_state::load(node->db(), shard));
  CHECK(rows_from_own_log(node->db(), {shard, index, channel, {}, 0}).error()
        == ec::corrupt_record);
}

TEST_CASE("the log is read once for all channels that end in an unreadable "
          "block",
          "[storage][follow][shard_state]") {
  using tests::channels::shard;
  tests::temp_dir dir;
  auto open = [&] {
    return std::move(
      tests::storage_node::open({dir / "data", 1, false, {}}).value());
  };
  auto overwrite = [](database& db, channel_id id, const auto& change) {
    auto row = db.get(idx_family, idx_key(id, log_offset{0}));
    auto key = log_key(decode_idx_row(**row)->index);
    auto record = **db.get(log_family(shard), key);
    change(record);
    write_batch batch{db};
    batch.put(log_family(shard), key, record);
    REQUIRE(db.write(batch, false));
  };
  constexpr channel_id last{50};
  constexpr channel_id other{60};
  {
    auto node = open();
    for (channel_id id{1}; id <= last; id = id + 1) {
      REQUIRE(node->commit(shard, tests::open_payload(id)));
      REQUIRE(node->append(shard, id, {"a", "b"}));
    }
    REQUIRE(node->db().flush());
    // Its row is in another block, and shows which channel the damaged record
    // belongs to.
    REQUIRE(node->commit(shard, tests::open_payload(other)));
    REQUIRE(node->append(shard, other, {"a", "b"}));
    overwrite(node->db(), other, [](auto& x) { tests::flip(x.back()); });
  }
  auto tables = tests::tables_of(dir / "data", "idx");
  REQUIRE(tables.size() == 1);
  // In the first key, after three lengths.
  tests::flip_bit(tables[0], 3 + idx_key_bytes - 1);
  {
    auto node = open();
    for (const auto& [id, row] : node->state(shard).channels())
      CHECK(row.end == log_offset{2});
    // The log is not needed again.
    overwrite(node->db(), last, [](auto& x) { x = "damaged"; });
  }
  auto node = open();
  CHECK(node->state(shard).channels().size() == 51);
  for (auto id : {channel_id{1}, last, other})
    CHECK(node->append(shard, id, {"c"}).value() == log_offset{2});
}

} // namespace eventd::tests::channels
