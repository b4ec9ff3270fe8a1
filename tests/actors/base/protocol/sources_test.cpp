// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/sources.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a readable report has only UTF-8", "[protocol][source]") {
  source_report x;
  x.message = "cannot read b\xfcro.txt";
  x.statistics = {{"file", "b\xfcro.txt"}, {"events", 7}};
  x.status = {{"file", "b\xc3\xbcro.txt"}};
  auto made = readable(x);
  CHECK(made.message == "cannot read b?ro.txt");
  CHECK(string_at(made.statistics, "file") == "b?ro.txt");
  CHECK(number_at(made.statistics, "events") == 7);
  CHECK(string_at(made.status, "file") == "b\xc3\xbcro.txt");
}

} // namespace eventd::actors
