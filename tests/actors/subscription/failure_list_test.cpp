// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/failure_list.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/subscription/subscription_world.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

failed_event refused_at(uint64_t offset, int32_t status = 401) {
  failed_event x;
  x.offset = offset;
  x.id = std::to_string(offset);
  x.cause.runs = {{1, status, "refused"}};
  return x;
}

std::vector<uint64_t> listed_offsets(const failure_list& list) {
  std::vector<uint64_t> found;
  for (const auto& x : list.list(0, UINT64_MAX, failed_events_max))
    found.push_back(x.offset);
  return found;
}

} // namespace

TEST_CASE("a list of failures is the same after it was stored",
          "[actors][subscription]") {
  failure_list list;
  for (uint64_t i = 200; i > 0; --i)
    REQUIRE(list.put(refused_at(i - 1, i % 3 == 0 ? 400 : 401)));
  list.update(5, 7, [](failed_event& x) { x.is_retrying = true; });
  CHECK(list.remove(72, 136).size() == 64); // All of the second page.
  failure_list again;
  for (const auto& [number, bytes] : list.take_changes())
    REQUIRE(again.load(bytes).has_value());
  CHECK(!again.has_changes());
  CHECK(listed_offsets(again) == listed_offsets(list));
  CHECK(again.retrying().size() == 2);
  auto some = again.list(1, 100, 2);
  REQUIRE(some.size() == 2);
  CHECK(some[0].cause == refused_at(1, 401).cause);
  CHECK(some[1].cause == refused_at(2, 400).cause);
}

TEST_CASE("a list of failures rewrites only what has changed",
          "[actors][subscription]") {
  failure_list list;
  for (uint64_t i = 0; i < 65; ++i)
    list.put(refused_at(i));
  list.take_changes();
  list.put(refused_at(3, 500));
  CHECK(list.size() == 65);
  CHECK(list.take_changes().size() == 1);
  list.remove(64, 65);
  CHECK(list.take_changes() == std::vector<row_update>{{1, ""}});
  CHECK(!list.load("damaged").has_value());
}

TEST_CASE_METHOD(subscription_world,
                 "a cursor passes a failed event only when the list has it",
                 "[actors][subscription]") {
  dispatcher->answer = [](const delivery_request&) { return answered(400); };
  start(a_spec());
  replica->fails_failures = true;
  channel->publish(3);
  caf::anon_send(channel->handle, atom::tick_v);
  advance(60'000);
  CHECK(status().failed == 3);
  CHECK(replica->last().low == log_offset{0});
  replica->fails_failures = false;
  advance(60'000);
  CHECK(replica->last().low == log_offset{3});
  restart(a_spec());
  CHECK(status().failed == 3);
  CHECK(status().last_status == 400);
}
