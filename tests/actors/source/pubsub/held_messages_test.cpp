// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/held_messages.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors::holds {

namespace {

std::vector<pulled_message> messages(size_t count, uint64_t attempt = 0) {
  std::vector<pulled_message> made(count);
  for (size_t i = 0; i < count; ++i) {
    made[i].ack_id = made[i].event.id = std::to_string(i);
    made[i].attempt = attempt;
  }
  return made;
}

/// Describes all steps up to the next pull. The sink refuses the message 1.
std::string work(held_messages& held, int64_t sink_ms = 0) {
  std::string text;
  for (int64_t now_ms = 0;; text += "; ") {
    if (auto receipt = held.receipt(now_ms)) {
      text += receipt->deadline_s ? "nack" : "ack";
      for (const auto& id : receipt->ack_ids)
        text.append(" ").append(id);
      held.end_receipt(true);
    } else if (auto step = held.emit(now_ms)) {
      for (const auto& x : step->events)
        held.settle(x.ticket.value(), x.id != "1");
      text += (step->events.empty() ? "mark [" : "emit [")
              + step->marks["messages"] + "]";
      now_ms += sink_ms;
    } else {
      return text;
    }
  }
}

} // namespace

TEST_CASE("a refused or skipped message goes back only to a dead letter policy",
          "[source][pubsub]") {
  struct row {
    uint64_t attempt;
    bool sink_is_log;
    const char* steps;
  };
  for (const auto& x :
       {row{0, false, "ack 2; emit [0 1]; ack 0 1; "},
        {1, false, "nack 2; emit []; mark [0]; ack 0; nack 1; "},
        {1, true, "nack 2; emit [0 1]; mark [0]; ack 0; nack 1; "},
        {111, false, "ack 2; emit [0 1]; ack 0 1; "}}) {
    held_messages held{{}, x.sink_is_log};
    auto all = messages(3, x.attempt);
    all[2].problem = "it is too deep";
    held.take(all, 100);
    CHECK(work(held) == x.steps);
  }
}

TEST_CASE("a pull fits the speed of the sink and the size of the messages",
          "[source][pubsub]") {
  struct row {
    size_t count;
    size_t bytes;
    int64_t sink_ms;
    uint64_t deadline_s;
    size_t next;
  };
  for (const auto& x : {row{8, 100, 1, 0, 16},
                        {64, 100, 1, 0, 100},
                        {40, 100, 40'000, 0, 30},
                        {8, 100, 8'000, 10, 5},
                        {1, 100, 20'000, 0, 2},
                        {8, 100, 900'000, 0, 1},
                        {8, 8 << 20, 1, 0, 4}}) {
    held_messages held{{}, false};
    held.set_deadline(x.deadline_s);
    held.take(messages(x.count), x.bytes);
    work(held, x.sink_ms);
    CHECK(held.pull_size(x.sink_ms) == x.next);
  }
}

TEST_CASE("a message that was acknowledged too late is still recognised",
          "[source][pubsub]") {
  held_messages held{{}, false};
  held.take(messages(1), 100);
  work(held, 3'600'000);
  held.take({messages(3)[2]}, 100);
  work(held);
  held.take(messages(1), 100);
  CHECK(work(held) == "ack 0; ");
}

} // namespace eventd::actors::holds
