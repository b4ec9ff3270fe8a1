// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <random>

#include "tests/actors/extensions/queue/queue_world.hpp"

namespace eventd::actors {

TEST_CASE("a queue drops erased messages, ready or not", "[actors][queue]") {
  queue_world queue;
  queue.publish(5);
  queue.consume(1, 2);
  CHECK(queue.take(1) == "0 1");
  CHECK(queue.erase({1, 3}) == 1);
  queue.leave(1);
  CHECK(queue.core.ready() == 3);
  queue.consume(2, 9);
  CHECK(queue.take(2) == "0r 2 4");
}

TEST_CASE("a queue with priorities delivers exactly what was not erased",
          "[actors][queue]") {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 dice{seed};
    queue_world queue{{.priority_max = 3}};
    queue.read_size = 1 + seed % 5;
    std::set<std::pair<int, uint64_t>> kept;
    std::vector<uint64_t> erased;
    for (uint64_t offset = 0; offset < 60; ++offset) {
      auto priority = static_cast<char>(dice() % 4);
      queue.publish(1, "body",
                    tests::amqp_properties({{property::priority, {priority}}}));
      if (dice() % (2 + seed % 4) == 0)
        erased.push_back(offset);
      else
        kept.insert({-priority, offset});
    }
    if (seed % 2 == 0)
      queue.hand_over();
    queue.erase(erased);
    if (seed % 3 == 0)
      queue.hand_over();
    std::string expected;
    for (auto [priority, offset] : kept)
      expected += (expected.empty() ? "" : " ") + std::to_string(offset);
    queue.consume(1, 100);
    CHECK(queue.take(1) == expected);
    CHECK(queue.core.ready() == 0);
  }
}

} // namespace eventd::actors
