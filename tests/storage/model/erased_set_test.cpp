// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/erased_set.hpp"

#include <algorithm>
#include <random>
#include <set>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"
#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace {

erased_set erased_at(const std::vector<uint64_t>& offsets) {
  erased_set set;
  set.add(ranges_of_offsets(offsets), raft_index{1});
  return set;
}

/// Compares each query for one range with a plain set.
void check_queries(const erased_set& set, const std::set<uint64_t>& model,
                   offset_range range) {
  std::vector<uint64_t> inside{model.lower_bound(range.first.value),
                               model.lower_bound(range.end.value)};
  CHECK(set.count(range) == inside.size());
  std::vector<uint64_t> listed;
  for (auto [first, end] : set.ranges(range))
    for (auto at = first; at < end; ++at)
      listed.push_back(at.value);
  CHECK(listed == inside);
  auto kept = range.first;
  while (model.contains(kept.value))
    ++kept;
  CHECK(set.skip(range.first) == kept);
  auto last = range.end;
  for (auto wanted = 3; wanted > 0 && last > range.first;)
    wanted -= model.contains(--last.value) ? 0 : 1;
  CHECK(set.last_kept(range, 3) == last);
}

} // namespace

TEST_CASE("an erased set agrees with a plain set, also across its pages",
          "[storage][erased_set]") {
  std::mt19937_64 dice{1};
  auto near_a_border = [&] {
    return log_offset{(1 + dice() % 2) * erased_set::page_offsets - 100
                      + dice() % 200};
  };
  erased_set set;
  std::set<uint64_t> model;
  std::map<uint64_t, std::string> stored;
  for (raft_index version{1}; version.value <= 150; ++version) {
    auto first = near_a_border();
    std::array added{offset_range{first, first + 1 + dice() % 6}};
    for (auto page : set.add(added, version))
      stored[page] = set.encode_page(page);
    for (auto at = first; at < added[0].end; ++at)
      model.insert(at.value);
    erased_set loaded;
    REQUIRE(loaded.load(stored));
    CHECK(loaded.version() == set.version());
    auto from = near_a_border();
    for (const auto& each : {set, loaded})
      check_queries(each, model, {from, std::max(from, near_a_border())});
  }
}

TEST_CASE("a change of an erased set leaves its copies alone",
          "[storage][erased_set]") {
  auto set = erased_at({1, 70'000});
  auto copy = set;
  CHECK(set.drop_below(log_offset{69'000}) == std::vector<uint64_t>{0});
  CHECK_FALSE(set.contains(log_offset{1}));
  CHECK(set.contains(log_offset{70'000}));
  CHECK(copy.contains(log_offset{1}));
}

TEST_CASE("the events beside an erased one keep their offsets",
          "[storage][erased_set]") {
  std::string records;
  for (const auto* id : {"a", "b", "c", "d", "e"})
    tests::add_event(records, id);
  std::vector batches{tests::open_events(records, 5)};
  batches[0].first_offset = log_offset{10};
  erased_at({10, 12}).remove_from(batches);
  std::string left;
  for (const auto& batch : batches)
    for (size_t i = 0; i < batch.size(); ++i)
      left += std::to_string(batch.first_offset.value + i)
              + std::string{batch[i].id()};
  CHECK(left == "11b13d14e");
}

TEST_CASE("a malformed page of erased offsets is refused",
          "[storage][erased_set]") {
  for (const auto* page : {"\x01\x05", "\x01\xff\xff\x07\x01", "\x01\x80"})
    CHECK_FALSE(erased_set{}.load({{0, page}}));
}
