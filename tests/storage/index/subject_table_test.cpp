// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/index/subject_table.hpp"

#include <filesystem>
#include <fstream>
#include <random>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "storage/codec/crc32c.hpp"
#include "storage/index/recent_subjects.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace {

struct table_world {
  static constexpr uint32_t seed = 5;

  subject_table store(offset_range range, auto make) {
    path = dir / std::to_string(++files);
    bytes.clear();
    REQUIRE(make([this](std::string_view more) -> result<void> {
      bytes += more;
      return {};
    }));
    std::ofstream{path} << bytes;
    return subject_table::open(path, range, seed).value();
  }

  subject_table table_of(uint64_t first, uint64_t end) {
    index_run run{log_offset{first}, {}, 100 * (end - first)};
    for (auto at = first; at < end; ++at)
      run.rows.emplace_back()[column::subject] = subjects[at];
    return store({run.first, run.end()}, [&](const byte_sink& out) {
      return subject_table::write(run, seed, out);
    });
  }

  tests::temp_dir dir;
  std::vector<uint32_t> subjects; ///< By offset.
  std::string path;               ///< Of the last table.
  std::string bytes;
  int files = 0;
};

} // namespace

TEST_CASE_METHOD(table_world, "a merged table finds what a scan does",
                 "[storage][index]") {
  auto count = GENERATE(as<uint64_t>{}, 4, 510, 30'000);
  auto kinds = GENERATE(as<uint64_t>{}, 1, 3, 5'000);
  auto start = GENERATE_COPY(as<uint64_t>{}, 0, count / 4);
  CAPTURE(count, kinds, start);
  std::mt19937 dice{7};
  std::vector<uint32_t> hashes{0, UINT32_MAX, 1};
  while (hashes.size() < kinds)
    hashes.push_back(dice());
  for (uint64_t i = 0; i < count; ++i) // Half of all events have one of three.
    subjects.push_back(hashes[dice() % (i % 2 ? kinds : std::min(kinds, 3UL))]);
  auto older = table_of(0, count / 2);
  auto newer = table_of(count / 2, count);
  offset_range whole{log_offset{start}, log_offset{count}};
  auto merged = store(whole, [&](const byte_sink& out) {
    return subject_table::merge(
      std::array{&std::as_const(older), &std::as_const(newer)}, whole, seed,
      out);
  });
  CHECK(bytes.size() < 9 * count + 50);
  for (int round = 0; round < 100; ++round) {
    std::vector<uint32_t> wanted{hashes[1 + dice() % (hashes.size() - 1)], 2};
    auto from = whole.first + dice() % whole.size();
    auto hits = merged.find(wanted, {from, whole.end}, 20).value();
    std::vector<log_offset> expected;
    for (auto at = from; at < hits.end; at = at + 1)
      if (subjects[at.value] == wanted[0])
        expected.push_back(at);
    REQUIRE(hits.offsets == expected);
    REQUIRE((hits.end == whole.end || expected.size() == 20));
  }
}

TEST_CASE_METHOD(table_world, "any damage to a table is noticed",
                 "[storage][index]") {
  subjects.assign(300, 9);
  auto range = table_of(0, 300).range();
  CHECK(bytes.size() == 302 * 8 + 36);
  CHECK(bytes.substr(8, 8) == std::string{"\1\0\0\0\11\0\0\0", 8});
  auto is_readable = [&](const std::string& content) {
    std::ofstream{path} << content;
    auto table = subject_table::open(path, range, seed);
    return table && table->find(std::array{9U}, range, 1'000);
  };
  REQUIRE(is_readable(bytes));
  for (size_t at = 0; at < bytes.size(); at += 4) {
    auto flipped = bytes;
    flipped[at] ^= 1;
    REQUIRE_FALSE(is_readable(flipped));
    REQUIRE_FALSE(is_readable(bytes.substr(0, at)));
  }
}

TEST_CASE("recent subjects follow the last run, and one history",
          "[storage][index]") {
  recent_subjects recent{1'024};
  constexpr channel_id orders{1};
  auto find = [&](uint64_t from) {
    return recent.find(orders, std::array{7U},
                       {log_offset{from}, log_offset{99}});
  };
  CHECK(recent.begin_at(orders, log_offset{10}, 1) == log_offset{10});
  recent.add(orders, log_offset{10}, std::array{7U, 8U, 7U}, 1);
  recent.add(orders, log_offset{14}, std::array{7U}, 1);
  CHECK(find(10).offsets == std::vector{log_offset{10}, log_offset{12}});
  CHECK(recent.begin_at(orders, log_offset{11}, 1) == log_offset{13});
  CHECK(find(10).end == log_offset{10});
  CHECK(find(11).offsets == std::vector{log_offset{12}});
  CHECK(recent.begin_at(orders, log_offset{11}, 2) == log_offset{11});
  recent.add(orders, log_offset{11}, std::array{7U}, 1);
  CHECK(find(11).offsets.empty());
}
