// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source_outbox.hpp"

#include <random>

#include <catch2/generators/catch_generators.hpp>

#include "tests/actors/source/source_fixture.hpp"

namespace eventd::tests::source_fakes {

namespace {

outgoing_event outgoing(const std::string& id, size_t bytes = 0) {
  source_event event{id, "/test",           "test",
                     {}, data_kind::binary, std::string(bytes, 'x')};
  return {to_batch({&event, 1}, {}, {}), 5};
}

/// Ends all attempts that are due like this.
void answer_all(source_outbox& outbox, int32_t status, int64_t now_ms) {
  delivery_outcome outcome;
  outcome.status = status;
  outcome.hints.is_unreachable = status == 0;
  for (auto step = outbox.next(now_ms); step.what == delivery_step::kind::send;
       step = outbox.next(now_ms))
    outbox.on_outcome(step, outcome, now_ms);
}

struct leaving_reader : counter {
  leaving_reader() : counter(1, 0, "") {}
  bool can_leave() const override { return true; }
};

/// Emits the events "1" and "2" as one batch.
struct pair_reader : leaving_reader {
  source_step next(int64_t) override {
    if (std::exchange(has_emitted, true))
      return sleep_until{INT64_MAX};
    return emit_events{{{"1", "/test", "test"}, {"2", "/test", "test"}},
                       {{"n", std::string(mark_bytes, 'x')}}};
  }
  size_t mark_bytes = 1;
  bool has_emitted = false;
};

/// A source whose URL fails on the event "2".
class bad_event_fixture : public source_fixture {
public:
  bad_event_fixture() {
    order.channel.clear();
    order.sink_uri = "http://sink/";
    world->status_of = [this](std::string_view id) {
      auto status = id == "2" ? bad_status : 202;
      if (status == 202)
        taken.emplace_back(id);
      return status;
    };
  }

  void pass_seconds(int count) {
    for (int i = 0; i < 10 * count; ++i)
      advance(100);
  }
  std::string figure(std::string_view path) const {
    return std::string{string_at(world->report.statistics, path)};
  }

  member_versions old_members = std::exchange(wiring.members, {});
  int32_t bad_status = 500;
  strings taken;
};

} // namespace

TEST_CASE("a failed event is stuck after its grace, unless the sink is down or "
          "order is promised",
          "[source][outbox]") {
  auto status = GENERATE(500, 0);
  auto is_ordered = GENERATE(false, true);
  source_outbox outbox{"http://sink/", "", {}};
  auto event = outgoing("a");
  if (is_ordered)
    event.stream = 1;
  outbox.add(event, 0);
  answer_all(outbox, status, 0);
  CHECK_FALSE(outbox.is_stuck(source_outbox::grace_ms - 1));
  CHECK(outbox.is_stuck(source_outbox::grace_ms)
        == (status == 500 && !is_ordered));
}

TEST_CASE("an outbox sets only so many events and bytes aside",
          "[source][outbox]") {
  auto is_large = GENERATE(false, true);
  source_outbox outbox{"http://sink/", "", {}};
  auto event = outgoing("a", is_large ? 1 << 20 : 0);
  source_marks marks;
  for (outbox.add(event, 0); outbox.has_room(0, 0); outbox.add(event, 0))
    outbox.park(marks, marks.size());
  CHECK(stored_events(marks).size() == (is_large ? 8 : 10'000));
}

TEST_CASE("a position holds an event in these bytes, and hides it from readers",
          "[source][outbox]") {
  source_outbox outbox{"http://sink/", "", {}};
  auto event = outgoing("a");
  outbox.add(event, 0);
  source_marks marks{{"n", "1"}};
  outbox.park(marks, 0x102);
  source_position position;
  position.advance(marks);
  source_position changed;
  changed.catch_up(position.changes_with({}));
  const source_marks parked{{std::string{"\0\0\0\0\0\1\2\0\0", 9},
                             "\5" + std::string{event.record.records()}}};
  for (const auto& read :
       {changed, source_position{position.next_write(false).text}}) {
    CHECK(read.marks() == source_marks{{"n", "1"}});
    CHECK(read.parked() == parked);
  }
}

TEST_CASE("an outbox delivers each event once, however its sink fails",
          "[source][outbox]") {
  std::mt19937 random{GENERATE(1U, 2U, 3U)};
  source_outbox outbox{"http://sink/", "", {}};
  source_marks marks;
  size_t added = 0;
  for (int64_t now = 0; now < 120'000; now += 200) {
    if (outbox.is_stuck(now))
      outbox.park(marks, added);
    for (auto n = outbox.has_batch() ? 0 : random() % 50; n > 0; --n)
      outbox.add(outgoing(std::to_string(added++)), now);
    auto dice = random() % 50;
    answer_all(outbox, dice == 0 ? 202 : dice < 10 ? 0 : 500, now);
    outbox.window().check_invariants();
    REQUIRE(outbox.window().pending(log_offset{added}) == outbox.size());
  }
  answer_all(outbox, 202, 200'000);
  CHECK_FALSE(marks.empty());
  CHECK(outbox.size() == 0);
  CHECK(outbox.window().totals().delivered == added);
}

TEST_CASE_METHOD(
  bad_event_fixture,
  "an event that fails or hangs stops no other, and outlasts a crash",
  "[source][outbox]") {
  bad_status = GENERATE(500, 0);
  auto first = start(counter_plan(4));
  pass_seconds(20);
  CHECK(taken == strings{"1", "3", "4"});
  CHECK(world->report.standing == source_standing::running);
  CHECK(number_at(world->report.statistics, "pending") == 1);
  CHECK(figure("oldestWaiting.reason")
        == (bad_status == 0 ? "InLine" : "Retrying"));
  caf::anon_send_exit(first, caf::exit_reason::kill);
  bad_status = 202;
  SECTION("with the same sink") {
    end(start(counter_plan(4)));
    end(start(counter_plan(5)));
    CHECK(taken == strings{"1", "3", "4", "2", "5"});
  }
  SECTION("with a channel as its new sink") {
    order.channel = "orders";
    wiring.members = old_members; // The fake channel knows no claims.
    world->store_and_forget = true;
    end(start(counter_plan(4)));
    end(start(counter_plan(5)));
    CHECK(ids() == strings{"2", "5"});
  }
}

TEST_CASE_METHOD(bad_event_fixture,
                 "a source sets nothing aside until all nodes can read it",
                 "[source][outbox]") {
  node_view other;
  other.member = true;
  other.protocol = feature::parked_events - 1;
  wiring.members = member_versions{[&] { return std::vector{other}; }};
  auto source = start(counter_plan(3));
  pass_seconds(5);
  CHECK(taken == strings{"1"});
  CHECK(figure("oldestWaiting.blocks") == "Limit");
  other.protocol = feature::parked_events;
  pass_seconds(2);
  CHECK(taken == strings{"1", "3"});
  end(source);
}

TEST_CASE_METHOD(bad_event_fixture,
                 "a 410 refuses one event, and an idle source does not wake",
                 "[source][outbox]") {
  bad_status = 410;
  auto source = start(counter_plan(3));
  pass_seconds(4);
  CHECK(taken == strings{"1", "3"});
  CHECK(figure("delivery") == "OK");
  CHECK(advance(3'600'000) == 0);
  end(source);
}

TEST_CASE_METHOD(bad_event_fixture,
                 "a webhook is answered when its event is set aside",
                 "[source][outbox]") {
  world->status_of = [](std::string_view) { return 500; };
  auto source = start(counter_plan(0));
  auto hook
    = self->request(source, caf::infinite, atom::hook_v, hook_request{{}, "x"});
  pass_seconds(4);
  CHECK(world->report.reason == "SinkFailed");
  CHECK(source_position{world->cursors[order.uid]}.parked().size() == 1);
  end(source);
  hook.receive([](const hook_answer& answer) { CHECK(answer.status == 202); },
               [](const caf::error& why) { FAIL(from_caf(why).detail); });
}

TEST_CASE_METHOD(source_fixture, "a source shows what waits for a full channel",
                 "[source][outbox]") {
  world->refusals.assign(10, ec::no_space);
  auto source = start(counter_plan(2));
  advance(3'000);
  CHECK(number_at(world->report.statistics, "pending") == 1);
  CHECK(std::string{string_at(world->report.statistics, "oldestWaiting.reason")}
        == "Unavailable");
  end(source);
}

TEST_CASE("remembered messages take the room of failed ones, but not forever",
          "[source][outbox]") {
  source_outbox outbox{"http://sink/", "", {}};
  auto event = outgoing("a");
  event.settler = std::make_shared<leaving_reader>();
  outbox.add(event, 0);
  CHECK(outbox.has_room(999, 5'000));
  CHECK_FALSE(outbox.has_room(1'000, 5'000));
  CHECK(outbox.has_room(1'000, 60'000));
}

TEST_CASE("an event of a source fails when it has killed three members",
          "[source][outbox]") {
  source_outbox outbox{"http://sink/", "", {}};
  outbox.add(outgoing("a"), 0);
  const failure lost{ec::no_responders, "gone", because{"member"}};
  for (int64_t now : {0, 1'000, 2'000})
    CHECK(outbox.on_obstacle(outbox.next(now), lost, now).has_value()
          == (now == 2'000));
}

TEST_CASE("a hash that comes during a write needs another",
          "[source][outbox]") {
  source_position position;
  auto write = position.next_write(true);
  position.remember({1});
  position.stored(write.step);
  CHECK(position.needs_whole());
  position.stored(position.next_write(true).step);
  CHECK_FALSE(position.needs_whole());
}

TEST_CASE_METHOD(
  bad_event_fixture,
  "a source that stops stores each answer, and ends even if it cannot",
  "[source][outbox]") {
  world->status_of = [](std::string_view) { return 0; };
  auto plan = std::make_shared<source_plan>();
  plan->begin = [](const source_marks&, int64_t) {
    auto reader = std::make_unique<pair_reader>();
    reader->mark_bytes = limits::position_bytes_max;
    return one_reader(std::move(reader));
  };
  auto source = start(plan);
  caf::anon_send(source, atom::stop_v);
  run();
  // Only its own actor may deliver a promise, so a request wakes the sink.
  auto accept = [this](size_t i) {
    world->status_of = [this, i](std::string_view) {
      delivery_outcome accepted;
      accepted.status = 202;
      world->hanging.at(i).deliver(accepted);
      return 202;
    };
    caf::anon_send(wiring.router.http, atom::deliver_v, world->sent.at(i));
    run();
  };
  accept(0);
  CHECK(source_position{world->cursors[order.uid]}.remembered() == 1);
  accept(1);
  advance(10);
  CHECK(sched.clock().schedule().empty());
}

} // namespace eventd::tests::source_fakes
