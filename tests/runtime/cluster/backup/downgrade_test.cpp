// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/downgrade.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/subscription/cursor.hpp"
#include "storage/log/records.hpp"
#include "storage/state/shard_state.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;

TEST_CASE("a downgrade removes the timers of unused queues, and no more",
          "[runtime][downgrade]") {
  tests::temp_dir dir;
  auto open = [&dir] {
    return std::move(
      storage::database::open({dir / "data", 1, false, {}}).value());
  };
  actors::cursor stored;
  stored.low = log_offset{5};
  auto without_timer = encode(stored);
  stored.unused = "timer";
  storage::shard_state state;
  std::vector<storage::row_change> rows;
  for (const storage::command& command :
       {storage::command{storage::open_channel{channel_id{1}, {}, "a", "b"}},
        storage::command{
          storage::put_cursors{{{"uid", channel_id{1}, encode(stored)}}}}})
    REQUIRE(state.apply(state.applied() + 1, storage::entry_type::command,
                        encode(command), rows));
  REQUIRE(storage::write_changes(*open(), rows));

  REQUIRE(runtime::prepare_downgrade(dir / "data", "0.13.0"));
  CHECK(
    storage::shard_state::load(*open(), shard_id{0}).value().cursor_of("uid")
    == without_timer);
}
