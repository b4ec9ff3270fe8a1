// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/subscription_filter.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/filter/filter.hpp"
#include "tests/actors/subscription/subscription_world.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

TEST_CASE("events that are trimmed during a filter's job are still delivered",
          "[subscription]") {
  tests::subscription_world world;
  world.compute = [&world](size_t, size_t, const auto& job) {
    world.channel->earliest = world.channel->end();
    job();
    return true;
  };
  world.channel->publish_one("z");
  world.channel->publish_one(std::string(900'000, 'a') + 'z');
  auto spec = tests::a_spec();
  spec.filter = std::make_shared<event_filter>(
    *event_filter::parse("UPPER(data) LIKE '%Z%'"));
  world.start(spec);
  world.advance(10);
  CHECK(world.channel->earliest == log_offset{2});
  CHECK(world.dispatcher->offsets() == tests::up_to(2));
}

TEST_CASE("a cursor passes unwanted events, but no open one",
          "[subscription]") {
  std::string records;
  for (const auto* key : {"b", "a", "", "a", "b", "a", "b"})
    tests::add_event(records, "1", "", key);
  auto log = tests::open_events(records, 7);
  subscription_filter filter;
  filter.configure(
    std::make_shared<event_filter>(*event_filter::parse("partitionkey = 'a'")));
  delivery_window window{{}, {}, 0};
  // Sends all that matches; only the event at `answered` gets an answer.
  auto run = [&](uint64_t answered) {
    event_buffer buffer;
    // After a restart, a read ends where the cursor has finished events.
    for (auto plan = window.wants_more(); plan && plan->from < log.end_offset();
         plan = window.wants_more()) {
      read_result read;
      read.batches = {log.slice(plan->from.value, log.size())};
      read.next = log.end_offset();
      filter.take(*plan, read, window, buffer);
    }
    std::string sent;
    delivery_outcome taken;
    taken.status = 200;
    for (auto x = window.next(0); x.what == delivery_step::kind::send;
         x = window.next(0)) {
      CHECK(buffer.find(x.offset).size() == 1);
      sent += std::to_string(x.offset.value);
      if (x.offset.value == answered)
        window.on_outcome(x, taken, 0, 0);
    }
    window.check_invariants();
    window = {{}, *decode_cursor(encode(window.to_cursor(0))), 0}; // A restart.
    return sent + " low " + std::to_string(window.low().value);
  };
  CHECK(run(3) == "135 low 1");
  CHECK(run(1) == "15 low 5");
  CHECK(run(5) == "5 low 7");
  subscription_status statistics;
  filter.add_figures(statistics);
  CHECK(statistics.filter_errors == 0);
}

} // namespace eventd::actors
