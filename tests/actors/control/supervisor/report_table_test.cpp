// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/supervisor/report_table.hpp"

#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a table of reports returns only those that are asked for",
          "[actors][supervisor]") {
  using list = std::vector<int>;
  report_table<int> table;
  table.start_at(1'000);
  table.put(report_prefix("a", "x"), 1);
  table.put(report_prefix("a", "xy"), 2);
  table.put(report_prefix("ab", "x"), 3);
  CHECK(table.with_prefix(report_prefix("a", "x")) == list{1});
  CHECK(table.with_prefix(report_prefix("a", "")) == list{1, 2});
  CHECK(table.with_prefix(report_prefix("", "x")) == list{1, 2, 3});
  auto seen = table.last();
  CHECK(table.after(seen).empty());
  table.put(report_prefix("a", "x"), 4);
  table.put(report_prefix("a", "x"), 5);
  CHECK(table.after(seen) == list{5});
  table.erase(report_prefix("a", "xy"));
  // Numbers from before a restart, also if the clock has gone back.
  CHECK(table.after(7) == list{3, 5});
  CHECK(table.after(table.last() + 1) == list{3, 5});
}

} // namespace eventd::actors
