// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/selection.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;

TEST_CASE("a start that could be a time of day is refused", "[tools][client]") {
  for (auto text : {"09:30", "04:00", "4:15", "23:59", "0930", "09:30:00"})
    CHECK(tools::parse_start(text).error().detail.find("time of day")
          != std::string::npos);
  for (auto text : {"4:5", "4:030", "4:60", "25:30", "930", "earliest"})
    CHECK(tools::start_text(tools::parse_start(text).value()) == text);
  CHECK(tools::parse_start("4:030").value().from == "30");
}

TEST_CASE("a filter that is refused names its flag", "[tools][client]") {
  CHECK(tools::filter_sql("type=order.paid").value() == "type = 'order.paid'");
  auto why = tools::filter_sql("type=a.*", "--conflict-filter").error();
  CHECK(why.field == "--conflict-filter");
  CHECK(why.detail.starts_with("KEY=VALUE has no wildcards"));
}
