// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/outgoing_batches.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/extensions/queue/messages.hpp"

namespace eventd::actors {

TEST_CASE("a postponed message goes only to targets that lack it", "[queue]") {
  auto target = [](const char* uid) {
    auto queue = std::make_shared<route_target>();
    queue->uid = uid;
    return queue;
  };
  auto full = target("full");
  auto empty = target("empty");
  outgoing_batches portion;
  auto pack = [&] {
    portion.add(log_offset{5}, {full, empty}, tests::amqp_message(0));
    portion.add(log_offset{6}, {empty}, tests::amqp_message(0));
    return portion.take();
  };
  auto first = pack();
  CHECK(first.at("empty").events.size() == 2);
  portion.postpone(first.at("full"));
  CHECK_FALSE(portion.finish());
  auto second = pack();
  CHECK_FALSE(second.contains("empty"));
  CHECK(second.at("full").events.size() == 1);
  CHECK(portion.finish());
  CHECK_FALSE(portion.has_postponed());
}

TEST_CASE("an erased message is neither sent again nor postponed", "[queue]") {
  auto full = std::make_shared<route_target>();
  outgoing_batches portion;
  portion.add(log_offset{5}, {full}, tests::amqp_message(0));
  auto publish = portion.take().at("");
  storage::erased_set erased;
  erased.add(storage::ranges_of_offsets(std::vector<uint64_t>{5}), {});
  portion.withdraw(erased);
  portion.postpone(publish);
  portion.remove_withdrawn(publish);
  CHECK(publish.events.empty());
  portion.finish();
  CHECK_FALSE(portion.has_postponed());
}

} // namespace eventd::actors
