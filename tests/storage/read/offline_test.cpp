// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/read/offline.hpp"

#include "tests/storage/read/channel_fixture.hpp"

using namespace eventd;
using namespace eventd::storage;
using namespace eventd::tests::channels;

TEST_CASE_METHOD(reader_fixture,
                 "a stopped node's events are read, applied or not",
                 "[storage][offline]") {
  trim(20);
  REQUIRE(node->write_half(
    shard, tests::events_payload(channel, incarnation{1}, log_offset{100},
                                 2'000'000, {"a", "b"})));
  node.reset();
  auto opened = offline_reader::open(dir / "data", "tests", "c1");
  REQUIRE(opened);
  auto& files = **opened;
  CHECK(files.epoch() == incarnation{1});
  CHECK(files.earliest() == log_offset{20});
  CHECK(files.end() == log_offset{102});
  for (uint64_t from : {20, 55, 99, 100, 101}) {
    auto page = files.read(log_offset{from}, 1, 1);
    REQUIRE(page);
    REQUIRE(page->size() == 1);
    REQUIRE(page->front().size() == 1);
    CHECK(page->front()[0].id() == std::to_string(from));
  }
  CHECK(files.read(log_offset{102}, 1, 1)->empty());
  CHECK(files.read(log_offset{19}, 1, 1).error().code == ec::offset_trimmed);
  CHECK(files.read(log_offset{103}, 1, 1).error().code
        == ec::offset_out_of_range);
  CHECK(*files.locate(log_time{1'005'000}) == log_offset{50});
  CHECK(*files.locate(log_time{2'000'000}) == log_offset{100});
  CHECK(*files.locate(log_time{2'000'001}) == log_offset{102});
}

TEST_CASE_METHOD(reader_fixture,
                 "only a channel of a stopped node can be read from its files",
                 "[storage][offline]") {
  auto refusal = [&](const char* folder, const char* name) {
    auto opened = offline_reader::open(dir / folder, "tests", name);
    REQUIRE_FALSE(opened);
    return opened.error().code;
  };
  CHECK(refusal("data", "c1") == ec::data_dir_in_use);
  node.reset();
  CHECK(refusal("data", "c9") == ec::not_found);
  CHECK(refusal("elsewhere", "c1") == ec::not_found);
  auto first = offline_reader::open(dir / "data", "tests", "c1");
  REQUIRE(first);
  CHECK(refusal("data", "c2") == ec::data_dir_in_use);
}

TEST_CASE_METHOD(reader_fixture,
                 "a read of a stopped node skips lost events, and names them",
                 "[storage][offline]") {
  overwrite(index_of(30), std::nullopt);
  node.reset();
  auto files = offline_reader::open(dir / "data", "tests", "c1").value();
  CHECK(files->losses({}, files->end()).empty());
  CHECK(files->read(log_offset{33}, 1, 1).value().at(0)[0].id() == "40");
  CHECK(files->read(log_offset{29}, 1, 1).value().at(0)[0].id() == "29");
  CHECK(*files->locate(log_time{1'005'000}) == log_offset{50});
  CHECK(files->losses({}, files->end()).back()
        == "cannot read offsets 30 to 39 of tests/c1");
}
