// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/message_line.hpp"

#include <random>
#include <set>

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/extensions/queue/messages.hpp"

namespace eventd::actors {

TEST_CASE("a set of offsets has one range for each run", "[queue]") {
  std::mt19937_64 dice{1};
  offset_set real;
  std::set<uint64_t> model;
  for (int i = 0; i < 2'000; ++i) {
    auto x = dice() % 20;
    REQUIRE(real.contains(x) == model.contains(x));
    if (model.insert(x).second) {
      real.add(x, x + 1);
    } else {
      model.erase(x);
      real.remove(x, x + 1);
    }
    auto ends_run = [&](uint64_t y) { return !model.contains(y + 1); };
    REQUIRE(real.size() == model.size());
    REQUIRE(std::ssize(real.ranges())
            == std::ranges::count_if(model, ends_run));
  }
}

TEST_CASE("a line restores what the log has and the cursor has not done",
          "[queue]") {
  cursor at;
  at.low = log_offset{2};
  at.done = {{log_offset{3}, log_offset{5}}, {log_offset{7}, log_offset{8}}};
  for (auto [start, end, wanted] : {std::tuple{0, 10, "25689"},
                                    {0, 8, "256"},
                                    {4, 9, "568"},
                                    {6, 9, "68"},
                                    {0, 4, "2"},
                                    {0, 1, ""},
                                    {9, 9, ""}}) {
    message_line line{true};
    line.restore(at, start, end);
    std::string ready;
    for (auto x = line.ready().first(); x; x = line.ready().first(*x + 1))
      ready += std::to_string(*x);
    CHECK(ready == wanted);
    if (start == 0 && end >= 8)
      CHECK(encode(line.position()) == encode(at));
  }
}

TEST_CASE("only a line without a log keeps all bodies in memory", "[queue]") {
  for (auto has_log : {true, false}) {
    message_line line{has_log};
    for (uint64_t i = 0; i < 200; ++i) {
      line.grow(i + 1);
      line.load(tests::amqp_message(i, std::string(10'000, 'x')), true);
    }
    CHECK((line.memory() < 1'000'000) == has_log);
    line.evict_bodies();
    CHECK(line.ready_bytes() == 2'000'000);
    CHECK(line.find(0));
    CHECK(line.has_event(0) != has_log);
    CHECK((line.memory() == 0) == has_log);
    CHECK((line.find(1) == nullptr) == has_log);
    line.purge();
    CHECK(line.memory() == 0);
  }
}

} // namespace eventd::actors
