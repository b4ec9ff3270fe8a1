// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/source_rows.hpp"

#include <string>
#include <string_view>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "storage/codec/entry.hpp"
#include "storage/state/shard_state.hpp"
#include "tests/fixtures/storage_node.hpp"

namespace eventd::tests {

namespace {

/// Returns the first entry of channel 1, with one event for each position.
std::string entry_with_positions(const std::vector<std::string>& positions) {
  storage::events_header header;
  header.channel = channel_id{1};
  header.epoch = incarnation{1};
  header.count = static_cast<uint32_t>(positions.size());
  std::string out;
  storage::put_events_header(out, header);
  for (const auto& x : positions) {
    event_writer writer{out, spec_version::v1_0, data_kind::none, 4};
    for (std::string_view name : {"id", "source", "type"})
      writer.attribute({name, "x", attribute_type::string, {}});
    writer.attribute({storage::position_header, x, attribute_type::header, {}});
    writer.data({});
  }
  return out;
}

} // namespace

TEST_CASE("only an entry that is marked has positions",
          "[storage][source_rows]") {
  auto entry = entry_with_positions({"a one", "no-blank", "b two words"});
  CHECK(storage::positions_in(entry).rows.empty());
  storage::flag_positions(entry);
  CHECK(entry.substr(0, 4) == std::string{"\1\0\1\0", 4});
  auto rows = storage::positions_in(entry).rows;
  REQUIRE(rows.size() == 2);
  CHECK(rows[1].subscription_uid == "position/b");
  CHECK(rows[1].cursor == "two words");
  entry.pop_back();
  CHECK(storage::positions_in(entry).rows.size() == 1);
}

TEST_CASE("the newest position outlives its events and their channel",
          "[storage][source_rows]") {
  auto entry = entry_with_positions({"a one", "a two"});
  storage::flag_positions(entry);
  storage::shard_state state;
  std::vector<storage::row_change> rows;
  for (const auto& payload :
       {open_payload(channel_id{1}), entry,
        storage::encode(storage::trim_channel{channel_id{1}, log_offset{2}, 0}),
        storage::encode(storage::close_channel{channel_id{1}})})
    REQUIRE(
      state
        .apply(state.applied() + 1, storage::entry_type::command, payload, rows)
        .has_value());
  CHECK(state.cursor_of(storage::position_row("a")) == "two");
}

} // namespace eventd::tests
