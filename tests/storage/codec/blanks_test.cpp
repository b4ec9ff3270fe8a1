// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/codec/blanks.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/storage_node.hpp"

using namespace eventd;
using namespace eventd::storage;

TEST_CASE("a blanked entry keeps its size and its other events",
          "[storage][erase]") {
  auto payload = tests::events_payload(
    channel_id{1}, incarnation{1}, log_offset{10}, 5, {"one", "two", "six"});
  auto record
    = encode_record_header({entry_type::command, raft_term{2}}, payload)
      + payload;
  auto header = decode_events_header(payload).value();
  erased_set erased;
  erased.add(ranges_of_offsets(std::vector<uint64_t>{9, 11}), raft_index{1});

  auto blanked = blank_erased(record, header, erased).value();
  CHECK(blanked.size() == record.size());
  CHECK(decode_record(blanked).has_value());
  for (const auto* data : {"one", "two", "six"})
    CHECK((blanked.find(data) == blanked.npos) == (data == std::string{"two"}));
  auto after = blanked.substr(record_header_bytes);
  CHECK(count_blanks(after, decode_events_header(after).value()) == 1);
  CHECK_FALSE(blank_erased(blanked, header, erased));

  record.back() ^= 1;
  CHECK_FALSE(blank_erased(record, header, erased));
}
