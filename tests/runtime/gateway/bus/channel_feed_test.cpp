// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/channel_feed.hpp"

#include "tests/runtime/gateway/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using tests::bus_fixture;

TEST_CASE_METHOD(bus_fixture, "readers at the same place share one page",
                 "[bus]") {
  feed_place at{"prod/orders", incarnation{7}, log_offset{0}};
  wakeup first{context};
  wakeup second{context};
  auto take_one = [](feed_page&) { return false; };
  auto one = start(bus.feed().follow(at, first, take_one));
  auto other = start(bus.feed().follow(at, second, take_one));
  REQUIRE(publish("a"));
  auto page = finish(one).value();
  CHECK(page == finish(other).value());
  REQUIRE(page->size() == 1);
  CHECK(page->json(0).find(R"("eventdoffset":"0")") != std::string::npos);
  page->encoded(0, "frame", 0) = "bytes";
  CHECK(page->encoded(0, "frame", 1).empty());
  CHECK(page->encoded(0, "line", 0).empty());
  CHECK(page->encoded(0, "frame", 0) == "bytes");
  at.epoch = incarnation{6};
  CHECK(run(bus.feed().follow(at, first, take_one)).error()
        == ec::epoch_mismatch);
}

TEST_CASE_METHOD(bus_fixture, "a reader gets pages until it is woken",
                 "[bus]") {
  feed_place at{"prod/orders", incarnation{7}, log_offset{0}};
  wakeup wake{context};
  std::string seen;
  auto reading = start(bus.feed().follow(at, wake, [&](feed_page& page) {
    for (size_t i = 0; i < page.size(); ++i)
      seen += page.event(i).id();
    return true;
  }));
  for (const auto* id : {"a", "b", "c"})
    REQUIRE(publish(id));
  run_until([&] { return seen == "abc"; });
  wake.notify();
  CHECK(finish(reading).value() == nullptr);
}
