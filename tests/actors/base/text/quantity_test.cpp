// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/quantity.hpp"

#include <utility>

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

TEST_CASE("quantities are read as Kubernetes reads them", "[text][quantity]") {
  const std::pair<const char*, uint64_t> cases[]{
    {"0", 0},
    {"+12", 12},
    {"1k", 1'000},
    {"1Ki", 1'024},
    {"1.5Gi", 3ULL << 29},
    {"0.3G", 300'000'000},
    {".5", 1},
    {"1500m", 2},
    {"2000m", 2},
    {"1e3", 1'000},
    {"1.2E+1", 12},
    {"5E-1", 1},
    {"1E", 1'000'000'000'000'000'000},
    {"99Ei", INT64_MAX}};
  for (const auto& x : cases) {
    INFO(x.first);
    CHECK(parse_quantity(x.first) == x.second);
  }
  for (const auto* x : {"", ".", "Gi", "-1", "1GB", "1K", "1ki", "1 ", "1.2.3",
                        "1e", "1e+", "1e999"}) {
    INFO(x);
    CHECK(!parse_quantity(x));
  }
}

TEST_CASE("bytes are written exactly while they are few", "[text][quantity]") {
  CHECK(quantity_of(0) == "0");
  CHECK(quantity_of(1'500) == "1500");
  CHECK(quantity_of(2'048) == "2Ki");
  CHECK(quantity_of((1 << 20) + 1) == "1025Ki");
  CHECK(quantity_of((1 << 30) + 1) == "1025Mi");
  CHECK(quantity_of(uint64_t{5} << 30) == "5Gi");
}
