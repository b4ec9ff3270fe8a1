// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/log_contents.hpp"

#include <catch2/catch_test_macros.hpp>

#include <rocksdb/table_properties.h>

#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "tests/fixtures/storage_node.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace {

/// Returns the contents that a file would list for these consecutive records.
log_contents noted(const std::vector<std::string>& records) {
  std::unique_ptr<rocksdb::TablePropertiesCollector> collector{
    log_contents_noted()->CreateTablePropertiesCollector({})};
  raft_index index{1};
  for (const auto& record : records) {
    REQUIRE(
      collector->AddUserKey(log_key(index), record, rocksdb::kEntryPut, 0, 0)
        .ok());
    ++index;
  }
  rocksdb::UserCollectedProperties out;
  REQUIRE(collector->Finish(&out).ok());
  auto found = log_contents::decode(out.at(log_contents_name));
  REQUIRE(found);
  return *found;
}

std::string record_of(const std::string& payload,
                      entry_type type = entry_type::command) {
  return encode_record_header({type, raft_term{1}}, payload) + payload;
}

std::string events(uint64_t channel, uint64_t first, size_t count) {
  return record_of(tests::events_payload(channel_id{channel}, incarnation{1},
                                         log_offset{first}, 1,
                                         std::vector<std::string>(count, "x")));
}

} // namespace

TEST_CASE("a file of a log notes where each channel's entries end in it",
          "[storage][log_contents]") {
  auto found = noted({events(7, 10, 5), events(9, 0, 1), events(7, 15, 2),
                      events(7, 17, 3), record_of(tests::open_payload({}))});
  REQUIRE(found.channels.size() == 2);
  CHECK(found.channels[0].id == channel_id{7});
  CHECK(found.channels[0].first_end == log_offset{15});
  CHECK(found.channels[0].end == log_offset{20});
  CHECK(found.channels[0].bytes > found.channels[1].bytes);
  CHECK(found.channels[1].first_end == log_offset{1});
  CHECK(found.channels[1].end == log_offset{1});
  CHECK(found.unlisted_bytes == 0);
  CHECK(found.other_bytes > 0);
}

TEST_CASE("what only looks like events is not counted as events",
          "[storage][log_contents]") {
  // A change of the servers, a barrier, and the end of a removed range.
  auto found = noted({record_of("\x01 servers", entry_type::change),
                      record_of("", entry_type::barrier), "short"});
  CHECK(found.channels.empty());
  CHECK(found.unlisted_bytes == 0);
  CHECK(found.other_bytes > 0);
}

TEST_CASE("channels past the bound are counted together",
          "[storage][log_contents]") {
  std::vector<std::string> records;
  records.reserve(listed_channels_max + 2);
  for (uint64_t i = 0; i < listed_channels_max + 2; ++i)
    records.push_back(events(1 + i, 0, 1));
  auto found = noted(records);
  CHECK(found.channels.size() == listed_channels_max);
  CHECK(found.unlisted_bytes == 2 * found.channels[0].bytes);
}

TEST_CASE(
  "contents of another version, or of the wrong length, are not decoded",
  "[storage][log_contents]") {
  log_contents x;
  x.channels.push_back({channel_id{1}, log_offset{2}, log_offset{300}, 4'000});
  auto text = x.encode();
  REQUIRE(log_contents::decode(text));
  CHECK(log_contents::decode(text)->channels[0].end == log_offset{300});
  CHECK_FALSE(log_contents::decode(text + "x"));
  CHECK_FALSE(log_contents::decode(text.substr(0, text.size() - 1)));
  CHECK_FALSE(log_contents::decode(""));
  text[0] = static_cast<char>(text[0] + 1);
  CHECK_FALSE(log_contents::decode(text));
}
