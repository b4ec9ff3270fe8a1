// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/failed_events.hpp"

#include <catch2/generators/catch_generators.hpp>

#include "storage/model/bytes.hpp"
#include "tests/actors/source/source_fixture.hpp"
#include "tests/fixtures/inquiry.hpp"

namespace eventd::tests::source_fakes {

namespace {

outgoing_event refused_event(uint64_t offset, size_t bytes = 0) {
  source_event given{"a", "/test",           "test",
                     {},  data_kind::binary, std::string(bytes, 'x')};
  outgoing_event event{to_batch({&given, 1}, {}, {}), 5};
  event.trouble = std::make_shared<failed_event>();
  event.trouble->offset = offset;
  return event;
}

/// A source whose URL answers `status` to the events "2" and "3".
class refusing_fixture : public source_fixture {
public:
  refusing_fixture() {
    order.channel.clear();
    order.sink_uri = "http://sink/";
    world->status_of = [this](std::string_view id) {
      auto answer = id == "2" || id == "3" ? status : 202;
      if (answer == 202)
        taken.emplace_back(id);
      return answer;
    };
  }

  void wait_seconds(int count) {
    for (int i = 0; i < 10 * count; ++i)
      advance(100);
  }

  auto send(inquiry_request request) {
    auto answer
      = inquire<inquiry_answer>(system, running, atom::inquire_v, request);
    wait_seconds(2);
    return answer;
  }
  inquiry_answer ask_all(inquiry_verb verb) {
    return send({verb, 0, UINT64_MAX, 10}).value();
  }
  inquiry_answer ask_one(inquiry_verb verb, uint64_t offset) {
    return send({verb, offset, offset + 1, 10}).value();
  }
  strings listed(inquiry_verb verb = inquiry_verb::list) {
    strings found;
    for (const auto& event : ask_all(verb).events)
      found.push_back(event.id);
    return found;
  }

  void crash_and_start() {
    caf::anon_send_exit(running, caf::exit_reason::kill);
    running = start(counter_plan(4));
    wait_seconds(2);
  }

  /// Stores a position whose list has no room.
  void fill_list() {
    source_position position;
    keep_failed(position, refused_event(position.take_step(),
                                        limits::source_failed_bytes_max));
    world->cursors[order.uid] = position.next_write(false).text;
  }

  member_versions old_members = std::exchange(wiring.members, {});
  source_actor running;
  int32_t status = 422;
  strings taken;
};

} // namespace

TEST_CASE("a position holds a failed event in these bytes, which 0.14 keeps "
          "without sending it",
          "[source][failed]") {
  auto event = refused_event(0x102);
  source_position position;
  keep_failed(position, event);
  auto value = "\5\xff\xff\xff\xff\x0b\6offset\003258"
               + std::string{event.record.records()};
  source_position read{position.next_write(false).text};
  CHECK(read.marks().empty());
  CHECK(read.parked()
        == source_marks{{std::string{"\0\0\0\0\0\1\2\xff\xff", 9}, value}});
  CHECK(read.failed() == 1);
  CHECK(stored_events(read.parked()).at(0).record[0].id() == "a");
  // 0.14 takes each such mark for a parked event.
  CHECK_FALSE(stored_event(parked_mark(0x102, 0), value).has_value());
}

TEST_CASE("a position has room for only so many failed events and bytes",
          "[source][failed]") {
  auto is_large = GENERATE(false, true);
  source_position position;
  while (position.has_room_for_failed())
    keep_failed(position,
                refused_event(position.take_step(), is_large ? 1 << 20 : 0));
  CHECK(position.failed() == (is_large ? 8 : 10'000));
  CHECK(forget_failed(position, {inquiry_verb::drop, 1, 2}) == 1);
  CHECK(position.has_room_for_failed());
}

TEST_CASE_METHOD(refusing_fixture,
                 "refused events outlast a crash, and can be sent again",
                 "[source][failed]") {
  running = start(counter_plan(4));
  crash_and_start();
  CHECK(taken == strings{"1", "4"});
  CHECK(number_at(world->report.statistics, "failed") == 2);
  auto first = ask_all(inquiry_verb::list).events.at(0);
  CHECK(first.id == "2");
  CHECK(first.cause.runs.at(0).status == 422);
  SECTION("one that is refused again stays, with its offset") {
    CHECK(ask_one(inquiry_verb::retry, first.offset).changed == 1);
    auto again = ask_one(inquiry_verb::list, first.offset);
    CHECK(again.total == 2);
    CHECK(again.events.at(0).cause.attempts == 2);
    CHECK_FALSE(again.events.at(0).is_retrying);
  }
  SECTION("a resend outlasts a crash, too") {
    status = 503;
    CHECK(ask_all(inquiry_verb::retry).changed == 2);
    status = 202;
    crash_and_start();
    CHECK(taken == strings{"1", "4", "2", "3"});
    CHECK(listed().empty());
  }
  SECTION("a forgotten one is not sent, even during its resend") {
    status = 503;
    ask_all(inquiry_verb::retry);
    CHECK(ask_one(inquiry_verb::drop, first.offset).changed == 1);
    status = 202;
    wait_seconds(30);
    CHECK(number_at(world->report.statistics, "pending") == 0);
    crash_and_start();
    CHECK(taken == strings{"1", "4", "3"});
  }
  SECTION("a period selects by the time of the failure") {
    inquiry_request later{inquiry_verb::retry_period, 0, UINT64_MAX};
    later.since_ms = first.at_ms + 1'000;
    later.until_ms = INT64_MAX;
    CHECK(send(later).value().changed == 0);
  }
  end(running);
}

TEST_CASE_METHOD(refusing_fixture,
                 "a channel that becomes the sink gets failed events only on "
                 "request",
                 "[source][failed]") {
  running = start(counter_plan(4));
  order.channel = "orders";
  wiring.members = old_members; // The fake channel knows no claims.
  crash_and_start();
  CHECK(ids().empty());
  SECTION("it gets each one once") {
    world->store_and_forget = true;
    CHECK(ask_all(inquiry_verb::retry).changed == 2);
    crash_and_start();
    CHECK(ids() == strings{"2", "3"});
    CHECK(listed().empty());
  }
  SECTION("a source that stops begins no resend between its last webhooks") {
    caf::anon_send(running, atom::hook_v, hook_request{{}, "x"});
    caf::anon_send(running, atom::inquire_v,
                   inquiry_request{inquiry_verb::retry, 0, UINT64_MAX});
    caf::anon_send(running, atom::hook_v, hook_request{{}, "y"});
    caf::anon_send(running, atom::stop_v);
    wait_seconds(1);
    crash_and_start();
    CHECK(ids() == strings{"hook", "hook"});
    CHECK(listed() == strings{"2", "3"});
  }
  end(running);
}

TEST_CASE_METHOD(refusing_fixture,
                 "a parked event becomes a failed one if it is refused or "
                 "given up",
                 "[source][failed]") {
  status = 500;
  running = start(counter_plan(4));
  wait_seconds(5);
  CHECK(listed(inquiry_verb::list_waiting) == strings{"2", "3"});
  auto offset = ask_all(inquiry_verb::list_waiting).events.at(0).offset;
  status = GENERATE(500, 0); // With 0, an attempt is open.
  ask_one(inquiry_verb::retry, offset);
  CHECK(ask_one(inquiry_verb::drop, offset).state == event_state::retrying);
  CHECK(ask_one(inquiry_verb::list, offset).events.at(0).id == "2");
  status = 400;
  crash_and_start();
  CHECK(listed() == strings{"2", "3"});
  CHECK(listed(inquiry_verb::list_waiting).empty());
  end(running);
}

TEST_CASE_METHOD(refusing_fixture,
                 "with a full list, a source retries what is refused, and says "
                 "why",
                 "[source][failed]") {
  fill_list();
  running = start(counter_plan(4));
  wait_seconds(20);
  CHECK(taken == strings{"1", "4"});
  CHECK(world->sent.size() < 15);
  CHECK(world->report.reason == "FailedListFull");
  auto retrying = ask_all(inquiry_verb::list_waiting).events;
  REQUIRE(retrying.size() == 2);
  CHECK(send({inquiry_verb::drop, retrying[0].offset, retrying[0].offset + 1})
          .code()
        == ec::conflict);
  SECTION("until there is room") {
    CHECK(ask_all(inquiry_verb::drop).changed == 1);
    CHECK(listed() == strings{"2", "3"});
  }
  SECTION("or the sink accepts them") {
    status = 202;
    crash_and_start();
    CHECK(taken == strings{"1", "4", "2", "3"});
  }
  CHECK(world->report.reason != "FailedListFull");
  end(running);
}

TEST_CASE_METHOD(refusing_fixture, "a source can be told to drop such events",
                 "[source][failed]") {
  order.keeps_failed = false;
  running = start(counter_plan(4));
  CHECK(listed().empty());
  CHECK(number_at(world->report.statistics, "refused") == 2);
  end(running);
}

TEST_CASE_METHOD(refusing_fixture,
                 "a refused webhook is kept before it is answered, unless its "
                 "sender retries",
                 "[source][failed]") {
  order.senders_retry = GENERATE(false, true);
  world->status_of = [](std::string_view) { return 400; };
  running = start(counter_plan(0));
  world->refuses_cursors = true;
  auto hook = inquire<hook_answer>(system, running, atom::hook_v,
                                   hook_request{{}, "x"});
  wait_seconds(2);
  CHECK(hook.answered() == order.senders_retry);
  world->refuses_cursors = false;
  CHECK(listed().size() == (order.senders_retry ? 0 : 1));
  CHECK(hook.value().status == (order.senders_retry ? 503 : 202));
  end(running);
}

} // namespace eventd::tests::source_fakes
