// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <catch2/catch_test_macros.hpp>

#include "actors/extensions/queue/queue_core.hpp"
#include "actors/extensions/queue/seal.hpp"
#include "tests/actors/extensions/queue/messages.hpp"
#include "tests/fixtures/print.hpp"

namespace eventd::actors {

/// Does for a `queue_core` what its actor does.
struct queue_world {
  /// So few that the levels of a short queue have tails.
  static constexpr size_t ranges_max = 6;

  explicit queue_world(const queue_rules& given = {}, bool has_log = true)
    : rules(given), core(given, has_log, nullptr, ranges_max) {}

  void step() {
    due_ms = core.step(now_ms);
    while (auto from = core.missing()) {
      REQUIRE(*from < log.size());
      auto end = std::min(*from + read_size, log.size());
      read_result read;
      read.batches = {log.begin() + *from, log.begin() + end};
      read.next = log_offset{end};
      erased.remove_from(read.batches);
      core.load(*from, read);
      ++reads;
      due_ms = core.step(now_ms);
    }
  }

  void publish(size_t count, std::string_view body = "body",
               const std::string& properties = tests::amqp_properties({})) {
    for (; count > 0; --count)
      core.add(
        log.emplace_back(tests::amqp_message(log.size(), body, properties)));
    step();
  }

  /// @returns how many of the messages receivers had
  uint64_t erase(const std::vector<uint64_t>& offsets) {
    erased.add(storage::ranges_of_offsets(offsets), erased.version() + 1);
    auto open = core.erase(erased);
    step();
    return open;
  }

  /// The receiver attaches in its first request to each core.
  result<void> sync(uint64_t id, receiver_sync x) {
    x.id = id;
    x.attaches |= !attached.contains(id);
    auto done = core.sync(x);
    if (done)
      attached.insert(id);
    step();
    return done;
  }

  void consume(uint64_t id, uint64_t limit, receiver_sync x = {}) {
    x.demand = receiver_demand::messages;
    x.limit = limit;
    x.is_consumer = true;
    REQUIRE(sync(id, x));
  }

  void leave(uint64_t id) {
    REQUIRE(sync(id, {.demand = receiver_demand::leave}));
    attached.erase(id);
  }

  void hand_over() {
    core.recall();
    fail_over(encode_seal(core.seen(), {}));
  }

  void fail_over(std::string seal = {}) {
    auto at = core.line().position();
    at.history = std::move(seal);
    restore(at);
  }

  void restore(const cursor& at) {
    auto stored = decode_cursor(encode(at)).value();
    core = {rules, true, nullptr, ranges_max};
    core.restore(stored, 0, log.size());
    attached.clear();
  }

  /// Returns "0r 1" for the offsets 0 and 1, if 0 is redelivered.
  std::string take(uint64_t id) {
    std::string made;
    for (const auto& x : core.take(id))
      made += (made.empty() ? "" : " ") + std::to_string(x.offset)
              + (x.is_redelivered ? "r" : "");
    return made;
  }

  /// Returns all dead letters, as in "0 expired;".
  std::string route_dead_letters() {
    std::string made;
    for (auto all = core.take_dead(); !all.empty(); all = core.take_dead()) {
      for (const auto& x : all)
        made += std::to_string(x.event.first_offset.value) + ' '
                + std::string{word_of(x.why)} + ';';
      core.on_dead_lettered(0);
      step();
    }
    return made;
  }

  queue_rules rules;
  queue_core core;
  std::vector<event_batch> log;
  storage::erased_set erased;
  std::set<uint64_t> attached;
  size_t read_size = 1;
  size_t reads = 0;
  int64_t now_ms = 1'000;
  std::optional<int64_t> due_ms;
};

} // namespace eventd::actors
