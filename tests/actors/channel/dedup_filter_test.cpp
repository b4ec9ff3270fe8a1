// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/dedup_filter.hpp"

#include <algorithm>
#include <random>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/base/budgets/fair_shares.hpp"
#include "actors/channel/event_hasher.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

struct filled_filter {
  void add(size_t groups) {
    for (; groups > 0; --groups) {
      for (size_t i = 0; i < group_events; ++i, ++next)
        events.push_back({dice() & mask, next});
      filter.add(std::span{events}.last(group_events), log_time{next.value});
    }
  }

  bool finds(const dedup_filter::entry& event) {
    std::vector<storage::offset_range> pages;
    filter.find(event.hash, pages);
    return std::ranges::any_of(pages, [&](storage::offset_range page) {
      return page.first <= event.at && event.at < page.end;
    });
  }

  size_t group_events = 1'000;
  uint64_t mask = UINT64_MAX;
  log_offset next;
  std::mt19937_64 dice{1};
  std::vector<dedup_filter::entry> events;
  dedup_filter filter;
};

} // namespace

TEST_CASE_METHOD(filled_filter, "a dedup filter finds all events that it holds",
                 "[actors][dedup_filter]") {
  // The page numbers in its slots wrap around after 2^29 offsets.
  next = log_offset{GENERATE(uint64_t{0}, (uint64_t{1} << 29) - 3'000)};
  mask = GENERATE(UINT64_MAX, uint64_t{0xff}, uint64_t{0xfff0000001});
  // With reserved memory, no table is sorted before it is searched.
  filter = dedup_filter{GENERATE(size_t{0}, size_t{100'000})};
  group_events = 100;
  for (int round = 0; round < 30; ++round) {
    add(3);
    filter.drop_oldest();
    filter.compact();
  }
  CHECK(filter.size() == 6'000);
  CHECK(std::ranges::count_if(events, [this](auto x) { return finds(x); })
        == 6'000);
  CHECK(finds(events[3'000]));
}

TEST_CASE_METHOD(filled_filter,
                 "a dedup filter takes 9 bytes an event, and gives them back",
                 "[actors][dedup_filter][slow]") {
  constexpr size_t empty_bytes = 600'000;
  add(1'000);
  CHECK(filter.bytes() < 9 * 1'000'000 + empty_bytes);
  std::vector<storage::offset_range> wrong;
  for (int i = 0; i < 1'000'000; ++i)
    filter.find(dice(), wrong);
  CHECK(wrong.size() < 10);
  while (filter.size() > 100'000)
    filter.drop_oldest();
  filter.compact();
  filter.compact();
  CHECK(filter.bytes() < 9 * 100'000 + empty_bytes);
  CHECK(finds(events[900'000]));
}

TEST_CASE("the large users of a pool share what the small ones leave",
          "[actors][fair_shares]") {
  byte_budget pool{1'000};
  fair_shares shares{pool};
  std::array<char, 3> users{};
  pool.force(100 + 800);
  CHECK(shares.allowance(users.data(), 800) == 800);
  pool.force(50);
  CHECK(shares.allowance(&users[1], 50) == 400);
  CHECK(shares.allowance(users.data(), 800) == 750);
  pool.force(500);
  CHECK(shares.allowance(&users[2], 500) == 375);
  shares.leave(users.data());
  pool.give_back(800);
  CHECK(shares.allowance(&users[2], 500) == 750);
}
