// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/event_portions.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

/// Adds `n` events of `bytes` each, with the versions 1 to n.
event_portions portions_of(int n, size_t bytes) {
  watch_position at{"lane", false, {}};
  event_portions made;
  for (int i = 1; i <= n; ++i) {
    source_event event;
    event.id = std::to_string(i);
    event.data.assign(bytes, 'x');
    made.prepare(event, at);
    at.skip_to(event.id, 0);
    made.add(std::move(event));
  }
  made.end(at);
  return made;
}

} // namespace

TEST_CASE(
  "a portion has at most what SOURCE takes, and the version of its last "
  "event",
  "[source][apiserver][portions]") {
  struct row {
    int events;
    size_t bytes;
    std::vector<size_t> portions;
  };
  for (const auto& [n, bytes, sizes] : std::vector<row>{
         {0, 1, {}},
         {3, 1, {3}},
         {2'500, 1, {1'000, 1'000, 500}},
         {5, emitted_bytes_max / 2 - 100, {2, 2, 1}},
         {3, emitted_bytes_max * 2, {1, 1, 1}},
       }) {
    INFO(n << " events of " << bytes);
    auto all = portions_of(n, bytes);
    for (auto size : sizes) {
      auto x = all.take();
      REQUIRE(x);
      CHECK(x->events.size() == size);
      CHECK(x->marks.at("lane") == x->events.back().id + " 0");
    }
    CHECK_FALSE(all.take());
  }
}

TEST_CASE("a position is stored without events only on request",
          "[source][apiserver][portions]") {
  watch_position at{"lane", false, {}};
  event_portions all;
  at.skip_to("7", 0);
  all.end(at);
  CHECK_FALSE(all.take());
  all.end(at, true);
  auto x = all.take();
  REQUIRE(x);
  CHECK(x->events.empty());
  CHECK(x->marks == source_marks{{"lane", "7 0"}});
}

} // namespace eventd::actors
