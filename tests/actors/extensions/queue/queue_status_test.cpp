// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/queue_status.hpp"

#include "tests/actors/extensions/queue/queue_world.hpp"

namespace eventd::actors {

TEST_CASE("a queue reports why its oldest message waits", "[queue]") {
  queue_world x{{.dead_letter_exchange = "d"}};
  auto check = [&](std::string_view reason, message_state state) {
    CHECK(x.core.report().reason == reason);
    CHECK(x.core.report().since_ms == (reason.empty() ? 0 : 1'000));
    CHECK(x.core.state_of(0) == state);
  };
  x.publish(1);
  check("NoConsumers", message_state::ready);
  x.consume(1, 0);
  check("ConsumersBusy", message_state::ready);
  x.consume(1, 1);
  x.take(1);
  check("Unacknowledged", message_state::open);
  x.consume(1, 1, {.rejected = {0}});
  check("DeadLettering", message_state::dying);
  x.route_dead_letters();
  check("", message_state::done);
}

TEST_CASE("a queue's status says in a word what is wrong", "[queue]") {
  struct row {
    std::string_view word;
    result<queue_report> own;
    queue_report exchange = {};
  };
  using report = queue_report;
  for (const auto& x : std::vector<row>{
         {"OK", report{}},
         {"OK", report{.reason = "Unacknowledged", .since_ms = 40'001}},
         {"Waiting for an ack",
          report{.reason = "Unacknowledged", .since_ms = 40'000}},
         {"Behind", report{.reason = "ConsumersBusy", .since_ms = 1}},
         {"No consumers", report{.reason = "NoConsumers"}},
         {"Dead letters wait", report{.reason = "DeadLetterFails"}},
         {"OK", report{.lost_ms = 40'000}},
         {"Dropping messages", report{.lost_ms = 40'001}},
         {"Publishers wait", report{}, {.reason = "PublishFails"}},
         {"Exchange is stuck", report{}, {.reason = "RoutingFails"}},
         {"Unavailable", failure{ec::timeout, "no answer"}}}) {
    auto statistics = queue_statistics(x.own, &x.exchange, 100'000);
    CHECK(string_at(statistics, "delivery") == x.word);
    CHECK(string_at(statistics, "oldestWaiting.reason")
          == (x.own ? x.own->reason : ""));
  }
}

} // namespace eventd::actors
