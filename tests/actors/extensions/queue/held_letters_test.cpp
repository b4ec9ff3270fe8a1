// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/held_letters.hpp"

#include "actors/extensions/queue/outgoing_batches.hpp"
#include "tests/actors/extensions/queue/queue_world.hpp"

namespace eventd::actors {

namespace {

/// Each message expires at once, and goes to all targets in `space`.
struct holding_world : queue_world {
  holding_world()
    : queue_world({.ttl_ms = 0,
                   .length_max = 4,
                   .bytes_max = 20,
                   .overflow = queue_overflow::reject,
                   .dead_letter_exchange = "d",
                   .holds_dead_letters = true}) {}

  /// Lets a second pass. Returns "a0 " if target a has taken offset 0.
  std::string send() {
    now_ms += 1'000;
    std::string taken;
    for (;;) {
      core.retry_held(now_ms, space.size());
      step();
      if (!core.has_dead())
        return taken;
      for (const auto& [uid, sent] : pack()) {
        queue_answer answer;
        for (size_t i = 0; i < sent.events.size(); ++i)
          if (space[uid]-- > 0)
            taken
              += uid + std::to_string(sent.events[i].first_offset.value) + ' ';
          else
            answer.refused.push_back(i);
        core.held().note_answer(sent, answer, now_ms);
      }
      core.hold_or_finish_dead();
    }
  }

  std::map<std::string, queue_request> pack() {
    held_letters::targets all;
    for (const auto& entry : space) {
      auto to = std::make_shared<route_target>();
      to->uid = to->log_key = entry.first;
      all.push_back(to);
    }
    outgoing_batches portion;
    for (const auto& [event, why] : core.take_dead()) {
      ++tries;
      portion.add(
        event.first_offset,
        core.held().route(event.first_offset.value, why, all, !all.empty()),
        event);
    }
    return portion.take();
  }

  std::map<std::string, int> space;
  size_t tries = 0;
};

} // namespace

TEST_CASE_METHOD(holding_world,
                 "held letters reach each target once, and in order",
                 "[queue]") {
  space = {{"a", 9}, {"b", 1}, {"c", 0}};
  publish(3);
  CHECK(send() == "a0 a1 a2 b0 ");
  CHECK(core.report().message.ends_with("b is full"));
  space["b"] = 9;
  publish(1);
  CHECK(send() == "a3 b1 b2 b3 ");
  space.erase("c");
  CHECK(send().empty());
  CHECK(core.report().dead_lettered == 4);
  CHECK(core.held().encode().empty());
}

TEST_CASE_METHOD(
  holding_world,
  "held letters cost at most one try, and no write, while they wait",
  "[queue]") {
  publish(4);
  send();
  send();
  CHECK(tries == 4);
  CHECK(core.take_change());
  space["a"] = 0;
  send();
  CHECK(tries == 8);
  send();
  CHECK(tries == 9);
  CHECK_FALSE(core.take_change());
}

TEST_CASE_METHOD(holding_world,
                 "held letters count for the limits until a purge", "[queue]") {
  publish(3);
  send();
  CHECK(core.admits(1, 8));
  CHECK_FALSE(core.admits(1, 9));
  CHECK_FALSE(core.admits(2, 0));
  publish(1);
  pack(); // One is on its way.
  core.purge();
  core.hold_or_finish_dead();
  CHECK(core.admits(4, 20));
  space["a"] = 9;
  CHECK(send().empty());
}

TEST_CASE_METHOD(holding_world,
                 "held letters are stored with the targets that have them",
                 "[queue]") {
  space = {{"a", 2}, {"b", 0}};
  publish(3);
  send();
  auto at = core.line().position();
  at.letters = core.held().encode();
  CHECK(at.letters == std::string{0, 1, 0, 3, 0, 0, 1, 'a', 1, 0, 2});
  restore(at);
  CHECK(core.ready() == 0);
  space = {{"a", 9}, {"b", 9}};
  CHECK(send() == "b0 b1 a2 b2 ");
}

} // namespace eventd::actors
