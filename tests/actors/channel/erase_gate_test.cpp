// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/erase_gate.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/channel/event_hasher.hpp"
#include "tests/fixtures/node_fixture.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

struct erasing_node : node_fixture {
  using id_list = std::vector<std::string>;

  erasing_node() { start(); }

  ec erase(const channel_info& channel, erase_request request) {
    auto answer
      = ask<erase_answer>(caf::actor_cast<erasing_actor>(owner(channel)),
                          atom::erase_v, std::move(request));
    // The channel measures the events, once their rows are on the disk.
    for (int i = 0; i < 10 && !answer.answered(); ++i)
      advance(rows_written_ms);
    return answer.code();
  }
};

} // namespace

TEST_CASE_METHOD(erasing_node,
                 "a channel hides its erased events, and no other",
                 "[actors][channel][erase]") {
  auto in_memory = GENERATE(false, true);
  auto orders = open("orders", {}, in_memory);
  publish(orders, {"a", "b", "c"});
  publish(orders, {"d"});
  for (auto repeats = 0; repeats < 2; ++repeats)
    REQUIRE(erase(orders, {status(orders).info.epoch, {1, 3}}) == ec::none);
  if (!in_memory)
    restart();
  auto page = read(orders, 1).value();
  REQUIRE(page.batches.size() == 1);
  CHECK(page.batches[0].first_offset == log_offset{2});
  CHECK(page.batches[0].size() == 1);
  CHECK(page.batches[0][0].id() == "c");
  CHECK(page.next == log_offset{4});
  CHECK(status(orders).erased.count == 2);
  CHECK(publish(orders, {"e"}).first == log_offset{4});
}

TEST_CASE_METHOD(erasing_node, "an erase that does not fit changes nothing",
                 "[actors][channel][erase]") {
  auto orders = open("orders");
  publish(orders, {"a", "b"});
  CHECK(erase(orders, {incarnation{orders.epoch.value + 1}, {0}})
        == ec::epoch_mismatch);
  for (const auto& offsets : {std::vector<uint64_t>{0, 2}, {1, 0}, {0, 0}})
    CHECK(erase(orders, {orders.epoch, offsets}) == ec::invalid_request);
  CHECK(ids(orders) == id_list{"a", "b"});
}

TEST_CASE("the key of an erased event lasts as long as the dedup window",
          "[actors][channel][erase]") {
  auto at = [](uint64_t ms) {
    return storage::channel_time{log_time{ms}, log_time{ms}};
  };
  auto event = one_event("private-id");
  erased_keys added;
  added.add(dedup_keys_of(event[0]).at(0), log_offset{7}, at(1'000));
  CHECK(added.encode().find("private-id") == std::string::npos);
  erased_keys keys{added.encode()};
  CHECK(keys.find(event[0], at(1'400), 500) == log_offset{7});
  CHECK_FALSE(keys.find(one_event("other")[0], at(1'400), 500));
  CHECK_FALSE(keys.find(event[0], at(1'600), 500));
  CHECK_FALSE(keys.expire(at(1'400), 500));
  CHECK(keys.expire(at(1'600), 500));
  CHECK(keys.encode().empty());
}

TEST_CASE("a channel forgets the keys of erased events beyond their limit",
          "[actors][channel][erase]") {
  erased_keys keys;
  for (uint64_t i = 0; i < erased_keys::keys_max + 3; ++i)
    keys.add(std::to_string(i), log_offset{i}, {log_time{i}, log_time{i}});
  CHECK(keys.limit() == 3);
  CHECK(keys.limit() == 0);
}

TEST_CASE("an erase rewrites only one page of the earlier keys",
          "[actors][channel][erase]") {
  erased_keys keys;
  for (uint64_t i = 0; i < erased_keys::keys_max - 1; ++i)
    keys.add(std::to_string(i), log_offset{i}, {log_time{i}, log_time{i}});
  std::string joined;
  for (const auto& row : keys.take_changes(channel_id{1}, true).rows)
    joined += row.cursor;
  CHECK(erased_keys{joined}.encode() == keys.encode());
  keys.add("last", log_offset{1}, {log_time{1}, log_time{1}});
  auto changes = keys.take_changes(channel_id{1}, true).rows;
  REQUIRE(changes.size() == 2); // The secret, and the page.
  CHECK(changes[1].cursor.size() < joined.size() / 20);
  CHECK(keys.take_changes(channel_id{1}, false).rows[0].cursor
        == keys.encode());
}
