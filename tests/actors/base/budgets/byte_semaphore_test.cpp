// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/budgets/byte_semaphore.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a semaphore grants any size while its key has room", "[protocol]") {
  byte_semaphore memory{10};
  int wakes = 0;
  auto wake = [&] { ++wakes; };
  auto large = memory.acquire({50}, wake);
  auto cancelled = memory.acquire({1}, wake);
  auto next = memory.acquire({1}, wake);
  CHECK(large->is_granted());
  CHECK(memory.acquire({1, "other"}, wake)->is_granted());
  cancelled = nullptr;
  large->resize(10);
  CHECK_FALSE(next->is_granted());
  CHECK(large->is_contended());
  large->resize(9);
  CHECK_FALSE(large->is_contended());
  CHECK(next->is_granted());
  CHECK(wakes == 1);
}

TEST_CASE("short jobs overtake a long one, but do not starve it",
          "[protocol]") {
  byte_semaphore memory{1};
  std::string order;
  std::map<char, permit_ptr> permits;
  auto ask = [&](char name, uint64_t bytes, uint64_t backlog) {
    permits[name]
      = memory.acquire({bytes, "", backlog}, [&order, name] { order += name; });
  };
  ask('-', 1, 0);
  ask('A', 10, 0);
  ask('B', 10, 10);
  ask('a', 4, 0);
  permits.erase('-');
  while (order.back() != 'B') {
    auto done = order.back();
    if (done != 'A')
      ask(static_cast<char>(done + 1), 4, 0);
    permits.erase(done);
  }
  CHECK(order == "abAcdB");
}

} // namespace eventd::actors
