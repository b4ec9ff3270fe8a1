// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/history.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;

TEST_CASE("counters become rates, also after a restart", "[history]") {
  traffic_meter meter;
  auto interval = [&](uint64_t published, uint64_t delivered) {
    meter.add("log", {"shop", published});
    meter.add("reader", {"shop", 0, delivered, 0, 7});
    meter.add("quiet", {"idle"});
    auto all = meter.finish(10'000);
    REQUIRE(all.size() == 1);
    CHECK(all[0].lag == 7);
    return std::pair{all[0].published / 1'000, all[0].delivered / 1'000};
  };
  using rates = std::pair<uint64_t, uint64_t>;
  CHECK(interval(100, 50) == rates{10, 5});
  CHECK(interval(300, 50) == rates{20, 0});
  CHECK(interval(30, 60) == rates{3, 1});
  CHECK(interval(30, 55) == rates{0, 0});
}

TEST_CASE("quiet namespaces beyond the limit count in the sum", "[history]") {
  traffic_meter meter;
  for (uint64_t i = 1; i <= 1'000; ++i)
    meter.add(std::to_string(i), {std::to_string(i), i});
  auto traffic = meter.finish(1'000'000);
  CHECK(traffic.size() == limits::history_namespaces_max + 1);
  node_history history;
  history.add({1, traffic});
  auto published = [&](std::string_view space) {
    return history.samples(space).at(0).traffic.at(0).published;
  };
  CHECK(published("") == 500'500);
  CHECK(published("1000") == 1'000);
  CHECK(published("1") == 0);
}

TEST_CASE("the history keeps one hour, in the order of time", "[history]") {
  node_history history;
  for (int64_t time_s = 0; time_s < 7'200; time_s += 10)
    history.add({time_s, {}});
  CHECK(history.samples("").size() == 360);
  CHECK(history.samples("").front().time_s == 3'600);
  history.add({3'605, {}});
  CHECK(history.samples("").size() == 2);
}
