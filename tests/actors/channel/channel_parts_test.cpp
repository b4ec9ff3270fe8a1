// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/channel/append_pipeline.hpp"
#include "actors/channel/wall_stamps.hpp"
#include "tests/fixtures/actor_fixture.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

/// Each letter is the id of one event.
pending_append append_of(std::string_view ids, size_t data_bytes = 0) {
  std::string records;
  for (auto id : ids)
    add_event(records, {&id, 1}, std::string(data_bytes, 'x'));
  return pending_append{open_events(std::move(records), ids.size())};
}

/// The only actor is `self`, which gets the answers.
struct pipeline_world : actor_fixture {
  void push(pending_append x) {
    auto to = caf::actor_cast<caf::strong_actor_ptr>(self);
    x.reply.promise = {to, to, {}, caf::make_message_id()};
    x.place(appends.next_offset(), window, log_time{1});
    appends.push(std::move(x));
  }

  /// Returns the number of events in the entry.
  uint32_t propose() {
    return storage::decode_events_header(*appends.next_entry({})).value().count;
  }

  /// Returns the offset of each new answer, or "!" for a refusal.
  std::string answers() {
    std::string text;
    while (!self->mailbox().empty())
      self->receive(
        [&](const append_result& x) { text += std::to_string(x.first.value); },
        [&](const caf::error&) { text += '!'; });
    return text;
  }

  dedup_window window{1'000, 100};
  append_pipeline appends;
};

} // namespace

TEST_CASE("an append keeps its new events, and answers each request for itself",
          "[actors][channel]") {
  dedup_window window{1'000, 100};
  append_of("a").place(log_offset{4}, window, log_time{1});
  auto x = append_of("bawwcb");
  x.sizes = {1, 1, 1, 3};
  x.waits = {false, false, true, true, false, false};
  x.place(log_offset{5}, window, log_time{1});
  CHECK(x.records() == append_of("bc").records());
  CHECK(x.reply.durable_at == log_offset{7});
  const auto& parts = x.reply.parts;
  REQUIRE(parts.size() == 4);
  CHECK(parts[0].first == log_offset{5});
  CHECK(parts[1].first == log_offset{4});
  CHECK_FALSE(parts[2].has_offset);
  CHECK(parts[3].has_offset);
  CHECK(parts[3].first == log_offset{6});
  CHECK(parts[3].stored == 1);
  CHECK(parts[3].duplicates == 2);
}

TEST_CASE("a publish that reuses an id gives its offsets to the next request",
          "[actors][channel]") {
  dedup_window window{1'000, 100};
  std::string records;
  for (std::string_view event : {"a1", "b1", "b1", "a2", "c1", "c2", "b3"})
    add_event(records, event.substr(0, 1), std::string{event.substr(1)});
  pending_append x{open_events(std::move(records), 7)};
  x.sizes = {1, 3, 2, 1};
  x.is_publish = true;
  x.place(log_offset{5}, window, log_time{1});
  const auto& parts = x.reply.parts;
  REQUIRE((parts[1].refusal && parts[2].refusal));
  CHECK(parts[1].refusal->offset == 5U);
  CHECK(parts[1].refusal->field == "[2].id");
  CHECK_FALSE(parts[2].refusal->offset.has_value());
  CHECK(parts[3].first == log_offset{6});
  CHECK(x.stored_events()[1].data() == "3");
  CHECK(x.duplicates() == 0);
  CHECK(x.reply.durable_at == log_offset{7});
  CHECK(window.size() == 2);
}

TEST_CASE_METHOD(pipeline_world, "a pipeline finds its uncommitted events",
                 "[actors][channel]") {
  push(append_of("ab"));
  CHECK(propose() == 2);
  push(append_of("c"));
  push(append_of("ade"));
  std::string found;
  for (log_offset at; at < log_offset{6}; ++at)
    if (auto events = appends.events_around(at); !events.empty())
      found += events[at - events.first_offset].id();
  CHECK(found == "abcde");
}

TEST_CASE("an append that only finds leaves the dedup window as it is",
          "[actors][channel]") {
  dedup_window window{1'000, 100};
  append_of("a").place(log_offset{4}, window, log_time{1});
  auto x = append_of("ba");
  x.only_finds = true;
  x.place(log_offset{9}, window, log_time{1});
  CHECK(x.stored() == 0);
  CHECK(x.duplicates() == 1);
  CHECK(x.reply.durable_at == log_offset{5});
  CHECK(window.size() == 1);
}

TEST_CASE(
  "the sums of a counted queue follow its items, also if they are moved out",
  "[actors][channel]") {
  counted_queue<pending_append> queue;
  auto joined = append_of("bc");
  joined.sizes = {1, 1};
  queue.push_back(append_of("a"));
  queue.push_back(append_of("def"));
  queue.push_front(std::move(joined));
  CHECK(queue.requests() == 4);
  auto take = [](pending_append& x) { auto taken = std::move(x); };
  queue.pop_front(take);
  queue.remove_if([](const auto& x) { return x.batch.size() == 1; }, take);
  CHECK(queue.requests() == 1);
  CHECK(queue.bytes() == append_of("def").bytes());
}

TEST_CASE_METHOD(pipeline_world,
                 "a small entry does not follow a larger one that is in flight",
                 "[actors][channel]") {
  push(append_of("a"));
  push(append_of("b"));
  CHECK(propose() == 2);
  push(append_of("c"));
  CHECK_FALSE(appends.should_propose());
  SECTION("until it has as many requests") {
    push(append_of("d"));
  }
  SECTION("until the other is settled") {
    appends.settle_entry(0);
  }
  CHECK(appends.should_propose());
}

TEST_CASE_METHOD(pipeline_world,
                 "bytes limit the entries in flight while the shard wants more",
                 "[actors][channel]") {
  auto [wants_more, data_bytes, most]
    = GENERATE(table<bool, size_t, size_t>({{false, 1, 4},
                                            {true, 1, 128},
                                            {true, 256 << 10, 16},
                                            {true, 2 << 20, 4}}));
  CAPTURE(wants_more, data_bytes);
  auto offer = [&] {
    window.forget_from(log_offset{0});
    push(append_of("a", data_bytes));
    return appends.should_propose();
  };
  REQUIRE(offer());
  auto bytes = appends.next_entry({})->size();
  appends.settle_entry(bytes, wants_more);
  size_t entries = 0;
  for (; entries <= most && offer(); ++entries)
    propose();
  CHECK(entries == most);
  CHECK(appends.expected_bytes() - appends.waiting_bytes()
        == (wants_more ? most * bytes : 0));
  appends.settle_entry(bytes, wants_more);
  CHECK(appends.should_propose());
}

TEST_CASE_METHOD(pipeline_world,
                 "an entry ends after a command, or when it is full",
                 "[actors][channel]") {
  auto due = append_of("b");
  due.command = std::make_shared<const std::string>("command");
  push(append_of("a"));
  push(std::move(due));
  push(append_of("cde", limits::entry_bytes_max / 4));
  push(append_of("f", limits::entry_bytes_max / 4));
  CHECK(propose() == 2);
  CHECK(propose() == 3);
  CHECK(propose() == 1);
  CHECK(appends.waiting_bytes() == 0);
}

TEST_CASE_METHOD(
  pipeline_world,
  "a refusal leaves the earlier appends, their copies and the parked ones",
  "[actors][channel]") {
  for (const auto* id : {"a", "b"}) {
    push(append_of(id));
    push(append_of(id));
    CHECK(propose() == 1);
  }
  push(append_of("c"));
  appends.parked().push_back(append_of("de"));
  appends.refuse_from(log_offset{1}, to_caf(failure{ec::no_space, "full"}));
  CHECK(answers() == "!!!");
  CHECK(appends.waiting_bytes() == append_of("de").bytes());
  appends.answer_below(log_offset{0});
  CHECK(answers() == "");
  appends.answer_below(log_offset{1});
  CHECK(answers() == "00");
}

TEST_CASE_METHOD(pipeline_world,
                 "an append takes room in the channel until it is proposed",
                 "[actors][channel]") {
  auto large = append_of("z");
  large.sizes.resize(limits::channel_queue_requests_max - 2);
  push(append_of("a"));
  push(append_of("a"));
  appends.parked().push_back(append_of("b"));
  CHECK_FALSE(appends.has_room_for(large));
  propose();
  CHECK(appends.has_room_for(large));
}

TEST_CASE("wall stamps hide a small step back, and note a large one",
          "[actors][channel]") {
  auto [wall_ms, stamp, is_step]
    = GENERATE(table<int64_t, uint64_t, bool>({{90'000, 90'000, false},
                                               {49'000, 50'000, false},
                                               {48'999, 48'999, true}}));
  wall_stamps stamps{log_time{50'000}, {}, 0};
  CHECK(stamps.advance(log_offset{1}, wall_ms, 10) == is_step);
  CHECK(stamps.last() == log_time{stamp});
  CHECK(stamps.steps().empty() != is_step);
}
