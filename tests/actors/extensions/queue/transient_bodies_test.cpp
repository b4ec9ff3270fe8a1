// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/transient_bodies.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/extensions/queue/message_line.hpp"
#include "tests/actors/extensions/queue/messages.hpp"

namespace eventd::actors {

TEST_CASE("equal bodies count once, until their last queue is done",
          "[queue]") {
  byte_budget pool{1'000'000};
  transient_bodies node{pool};
  auto account = node.account_of("shop");
  std::vector lines(3, message_line{false, account.get()});
  for (auto& line : lines) {
    line.grow(1);
    line.load(tests::amqp_message(0, std::string(10'000, 'x')), true);
  }
  CHECK(lines[0].find(0)->event.buffer() == lines[2].find(0)->event.buffer());
  CHECK(account->bytes() == lines[0].memory() + 2 * message_overhead_bytes);
  lines[0].purge();
  lines[1].forget_bodies();
  CHECK(node.account_of("shop")->bytes() == lines[2].memory());
  lines[2].take(0);
  lines[2].finish(0);
  CHECK(account->bytes() == 0);
}

TEST_CASE("a namespace leaves memory for others, and for its short queues",
          "[queue]") {
  byte_budget pool{800'000};
  transient_bodies node{pool};
  auto fill = [](auto& account, uint64_t queue_bytes) {
    for (auto event = tests::amqp_message(0); account->admits(queue_bytes);)
      account->add(event);
    return (account->bytes() + 500) / 1'000;
  };
  auto greedy = node.account_of("greedy");
  auto other = node.account_of("other");
  CHECK(fill(greedy, UINT64_MAX) == 600);
  CHECK(fill(greedy, 0) == 700);
  CHECK(fill(other, UINT64_MAX) == 75);
}

} // namespace eventd::actors
