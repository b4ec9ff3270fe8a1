// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/id_table.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::eventctl {

TEST_CASE("a table of ids keeps its entries while it grows into a file",
          "[eventctl][import]") {
  constexpr uint64_t count = 40'000;
  // Pairs of keys want the same slot, and some the last one.
  auto key_of = [](uint64_t i) {
    return id_entry::hash{i < 20 ? UINT64_MAX : i / 2 * 0x9e3779b97f4a7c15, i};
  };
  id_table table;
  uint64_t wrong = 0;
  for (uint64_t i = 1; i <= count; ++i) {
    auto entry = table.find(key_of(i)).value();
    wrong += std::exchange(entry.index, i) == 0 && table.store(entry) ? 0 : 1;
  }
  for (uint64_t i = 1; i <= count; ++i)
    wrong += table.find(key_of(i)).value().index == i ? 0 : 1;
  CHECK(wrong == 0);
}

} // namespace eventd::eventctl
