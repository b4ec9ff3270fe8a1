// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/bus/channel_feed.hpp"

#include "tests/runtime/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using tests::bus_fixture;

TEST_CASE_METHOD(bus_fixture, "readers at the same place share one page",
                 "[bus]") {
  feed_place at{"prod/orders", incarnation{7}, log_offset{0}};
  wakeup first{context};
  wakeup second{context};
  auto one = start(bus.feed().next(at, first));
  auto other = start(bus.feed().next(at, second));
  REQUIRE(publish("a"));
  auto page = finish(one).value();
  CHECK(page == finish(other).value());
  REQUIRE(page->size() == 1);
  CHECK(page->json(0).find(R"("eventdoffset":"0")") != std::string::npos);
  at.epoch = incarnation{6};
  CHECK(run(bus.feed().next(at, first)).error() == ec::epoch_mismatch);
}
