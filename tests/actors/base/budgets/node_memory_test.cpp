// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/budgets/node_memory.hpp"

#include <list>

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("the pools grow with the node, and leave a quarter of it free",
          "[memory]") {
  for (uint64_t mib : {512, 513, 1'024, 6'144, 6'145, 49'152, 1'000'000}) {
    uint64_t sum = 0;
    for (const auto& share : memory_shares) {
      REQUIRE(&share == &memory_shares.at(static_cast<size_t>(share.pool)));
      CHECK(share_of(share.pool, mib << 20) >= share_of(share.pool, mib << 19));
      sum += share_of(share.pool, mib << 20);
    }
    CHECK(sum <= (mib << 20) / 4 * 3);
  }
  auto requests_mib = [](uint64_t mib) {
    return share_of(memory_pool::requests, mib << 20) >> 20;
  };
  CHECK(requests_mib(100) == 24);
  CHECK(requests_mib(3'328) == 44);
  CHECK(requests_mib(6'144) == 64);
  CHECK(requests_mib(1'000'000) == 256);
}

TEST_CASE("pools shrink while the heap nears the node's memory", "[memory]") {
  node_memory memory{small_node_bytes};
  for (auto [percent, mib] :
       {std::pair{69U, 24U}, {71U, 6U}, {61U, 6U}, {59U, 24U}, {69U, 24U}}) {
    memory.observe(small_node_bytes / 100 * percent);
    CHECK(memory[memory_pool::requests].bytes_max() == mib << 20);
    CHECK(memory[memory_pool::memory_channels].bytes_max() == 32U << 20);
  }
}

TEST_CASE("each owner of a budget leaves half of the rest to the others",
          "[memory]") {
  byte_budget budget{64};
  std::list<byte_budget::charge> held;
  auto take_all = [&](const char* owner, size_t bytes) {
    int count = 0;
    while (held.emplace_back(budget, owner).add_fairly(bytes))
      ++count;
    return count;
  };
  CHECK(take_all("a", 1) == 32);
  CHECK(take_all("b", 1) == 16);
  CHECK(take_all("a", 1) == 0);
  CHECK(take_all("c", 65) == 0);
  held.clear();
  CHECK(take_all("a", 65) == 1);
}

} // namespace eventd::actors
