// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/channel_follower.hpp"

#include "tests/runtime/gateway/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using tests::bus_fixture;

namespace {

struct follower_fixture : bus_fixture {
  follower_fixture() {
    follower.on_event
      = [this](feed_page& page, size_t i) { seen += page.event(i).id(); };
    follower.on_gap = [this] { seen += follower.gap(); };
  }

  std::string seen;
  tests::fake_downstream client{context};
  channel_follower follower{bus, "prod/orders", {}, 3};
};

} // namespace

TEST_CASE_METHOD(follower_fixture,
                 "a follower gets old and new events, as room and credit allow",
                 "[bus]") {
  REQUIRE(publish("a"));
  REQUIRE(run(follower.open({}, {})));
  client.room = false;
  auto running = start(follower.run(client));
  run_until([&] { return client.is_waited_for; });
  CHECK(seen == "");
  client.room = true;
  client.changed.notify();
  for (const auto* id : {"b", "c", "d"})
    REQUIRE(publish(id));
  run_until([&] { return seen.size() >= 3; });
  REQUIRE(publish("e"));
  CHECK(seen == "abc");
  follower.add_credit(2);
  run_until([&] { return seen == "abcde"; });
  follower.end();
  CHECK(finish(running));
}

TEST_CASE_METHOD(
  follower_fixture,
  "a follower jumps over a gap, unless it is to stop at failures", "[bus]") {
  for (const auto* id : {"a", "b", "c"})
    REQUIRE(publish(id));
  follower.take_over({"prod/orders", incarnation{6}, log_offset{1}},
                     log_offset{2}, false);
  CHECK(run(follower.run_until_failure(client)).error() == ec::epoch_mismatch);
  CHECK(seen == "");
  CHECK(run(follower.run(client)));
  CHECK(seen == "epochab");
}

TEST_CASE_METHOD(follower_fixture, "a follower moves over holes", "[bus]") {
  log->holes = {0, 2, 4};
  for (const auto* id : {"a", "b", "c", "d", "e"})
    REQUIRE(publish(id));
  follower.on_event = [&](feed_page&, size_t) {
    seen += std::to_string(follower.place().next.value);
  };
  // The second read finds nothing but a hole.
  for (auto from : {log_offset{0}, log_offset{4}}) {
    follower.take_over({"prod/orders", incarnation{7}, from}, log_offset{5},
                       false);
    CHECK(run(follower.run(client)));
    CHECK(follower.place().next == log_offset{5});
  }
  CHECK(seen == "13");
}
