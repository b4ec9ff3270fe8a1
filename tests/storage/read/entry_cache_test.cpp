// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/read/entry_cache.hpp"

#include "tests/storage/read/channel_fixture.hpp"

namespace eventd::tests::channels {

TEST_CASE("the entry cache evicts the least recently used records",
          "[storage][entry_cache]") {
  entry_cache cache{20};
  auto add = [&](uint64_t index, size_t bytes) {
    cache.add({shard, raft_index{index}},
              std::make_shared<const std::string>(bytes, 'x'));
  };
  auto find
    = [&](uint64_t index) { return cache.find({shard, raft_index{index}}); };
  add(1, 10);
  add(2, 10);
  add(2, 10);
  CHECK(find(1));
  CHECK_FALSE(cache.find({shard_id{1}, raft_index{1}}));
  add(3, 10);
  CHECK_FALSE(find(2));
  SECTION("the newest stays, however large") {
    add(4, 100);
    CHECK(find(4));
    CHECK_FALSE(find(3));
  }
  SECTION("an evicted record is found while it is in use") {
    auto used = find(1);
    REQUIRE(used);
    for (uint64_t index = 4; index < 100; ++index)
      add(index, 10);
    CHECK(used.use_count() == 1);
    CHECK(find(1) == used);
  }
}

TEST_CASE_METHOD(reader_fixture,
                 "a cached entry is served only while its channel has it",
                 "[storage][entry_cache]") {
  REQUIRE(node->append(shard, channel, {std::string(5'000, 'x'), "second"}));
  auto index = index_of(100);
  entry_cache cache{1 << 20};
  auto data_at = [&](uint64_t offset, std::optional<raft_index> applied = {}) {
    std::vector<event_batch> out;
    storage::channel_reader from{node->db(), shard, channel, "c1", &cache};
    auto done
      = from.read(log_offset{offset}, log_offset{102}, 1, 1, out, applied);
    return std::string{!done         ? "error"
                       : out.empty() ? "none"
                                     : out[0][0].data()};
  };
  auto record = node->db().get(log_family(shard), log_key(index)).value();
  overwrite(index, "damaged");
  CHECK(data_at(100) == "error");
  overwrite(index, record);
  CHECK(data_at(100).size() == 5'000);
  overwrite(index, std::nullopt);
  CHECK(data_at(101) == "second");
  CHECK(data_at(101, index_of(90)) == "none");
  REQUIRE(node->commit(
    shard, encode(trim_channel{channel, log_offset{102}, row().bytes_end})));
  CHECK(data_at(101) == "error");
}

TEST_CASE_METHOD(reader_fixture,
                 "a replay caches only the entries that it may need again",
                 "[storage][entry_cache]") {
  REQUIRE(node->append(shard, channel, {std::string(5'000, 'x'), "second"}));
  auto is_cached_after = [&](uint32_t events, uint64_t entry_bytes_max) {
    entry_cache cache{1 << 20};
    storage::channel_reader from{node->db(), shard, channel, "c1", &cache};
    from.expect_one_pass(entry_bytes_max);
    std::vector<event_batch> out;
    REQUIRE(from.read(log_offset{100}, log_offset{102}, events, 1, out));
    REQUIRE(out.at(0).size() == events);
    return cache.find({shard, index_of(100)}) != nullptr;
  };
  CHECK_FALSE(is_cached_after(2, 10'000));
  CHECK(is_cached_after(1, 10'000));
  CHECK(is_cached_after(2, 4'000)); // All readers share one that is so large.
}

} // namespace eventd::tests::channels
