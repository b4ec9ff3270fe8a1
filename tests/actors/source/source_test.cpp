// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

#include <caf/typed_event_based_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/protocol/error.hpp"
#include "actors/source/event_text.hpp"
#include "tests/fixtures/actor_fixture.hpp"

namespace eventd::tests {

namespace {

using namespace eventd::actors;

/// What the fakes around SOURCE have received, and how they answer.
struct source_world {
  std::vector<event_batch> stored; ///< In the channel.
  log_offset end;
  std::vector<ec> refusals;      ///< The errors for the next appends.
  bool store_and_forget = false; ///< Stores the next append, without an answer.
  std::map<std::string, std::string> cursors;
  bool refuses_cursors = false;
  std::vector<std::string> asked;     ///< URLs that were called.
  std::vector<delivery_request> sent; ///< The deliveries to a URL.
  std::vector<int32_t> statuses;      ///< For the next deliveries, then 202.
  source_report report;
  int64_t now_ms = 1'000'000;
};
using world_ptr = std::shared_ptr<source_world>;

event_batch placed(event_batch x, log_offset at) {
  x.first_offset = at;
  return x;
}

channel_actor::behavior_type fake_channel(channel_actor::pointer, world_ptr w) {
  return {
    [w](atom::append, event_batch& x) -> caf::result<append_result> {
      if (!w->refusals.empty()) {
        auto why = w->refusals.front();
        w->refusals.erase(w->refusals.begin());
        return to_caf(failure{why, "as the test wants it"});
      }
      append_result made{w->end, static_cast<uint32_t>(x.size()), 0};
      w->stored.push_back(placed(x, w->end));
      w->end = w->end + x.size();
      if (std::exchange(w->store_and_forget, false))
        return to_caf(failure{ec::timeout, "nobody knows"});
      return made;
    },
    [](atom::append, const joined_append&) {
      return std::vector<append_result>{};
    },
    [w](atom::read, const read_request& x) {
      read_result made;
      for (const auto& batch : w->stored)
        if (batch.first_offset >= x.from)
          made.batches.push_back(batch);
      made.next = made.end = w->end;
      return made;
    },
    [](atom::locate, log_time) { return log_offset{}; },
    [w](atom::await, const await_request&) { return w->end; },
    [w](atom::status) {
      channel_status made;
      made.info.epoch = incarnation{7};
      made.end = w->end;
      return made;
    },
    [](atom::configure, const channel_settings&) {},
  };
}

directory_actor::behavior_type fake_directory(directory_actor::pointer,
                                              channel_actor channel) {
  return {
    [channel](atom::lookup, const std::string&) { return channel; },
    [](atom::watch, const route_watcher_actor&) {},
    [](atom::place, const channel_info&, bool) {},
    [](atom::shut, const std::string&) {},
    [](atom::confirm, const caf::actor&) {},
    [](atom::route, const std::string&, const channel_actor&) {},
    [](atom::unroute, const std::string&) {},
  };
}

replica_actor::behavior_type fake_home(replica_actor::pointer, world_ptr w) {
  return {
    [](atom::propose, const shared_bytes&) { return proposed{}; },
    [w](atom::commit, const cursor_commit& x) -> caf::result<caf::unit_t> {
      if (w->refuses_cursors)
        return to_caf(failure{ec::overloaded, "as the test wants it"});
      w->cursors[x.subscription_uid] = x.cursor;
      return caf::unit;
    },
    [w](atom::cursor, const std::string& row) { return w->cursors[row]; },
    [](atom::confirm) { return raft_index{}; },
  };
}

dispatcher_actor::behavior_type fake_sink(dispatcher_actor::pointer,
                                          world_ptr w) {
  return {[w](atom::deliver, const delivery_request& x) {
    w->sent.push_back(x);
    delivery_outcome made;
    made.status = 202;
    if (!w->statuses.empty()) {
      made.status = w->statuses.front();
      w->statuses.erase(w->statuses.begin());
      made.error = "HTTP status " + std::to_string(made.status);
    }
    return made;
  }};
}

/// Answers with the number that follows the last one of the URL, or not at all.
host_actor::behavior_type fake_host(host_actor::pointer, world_ptr w) {
  return {
    [w](atom::call, const std::string&,
        const host_request& x) -> caf::result<host_answer> {
      const auto& url = std::get<http_call>(x).url;
      w->asked.push_back(url);
      if (url == "http://away/")
        return to_caf(failure{ec::unreachable, "no connection to away:80"});
      return host_answer{http_reply{200, {}, url, true}};
    },
    [](atom::stop, const std::string&) {},
  };
}

source_watcher_actor::behavior_type fake_watcher(source_watcher_actor::pointer,
                                                 world_ptr w) {
  return {[w](atom::report, const std::string&, const std::string& text) {
    w->report = *decode_source_report(text);
  }};
}

/// Asks HOST for the next number and sends it as an event, up to a last number.
class counter : public source_lane {
public:
  counter(int from, int upto, std::string url)
    : next_(from), upto_(upto), url_(std::move(url)) {}

  source_step next(int64_t) override {
    if (next_ > upto_)
      return sleep_until{INT64_MAX / 2};
    if (!asked_) {
      http_call call;
      call.url = url_;
      return host_request{call};
    }
    asked_ = false;
    auto n = std::to_string(next_++);
    return emit_events{{{n, "/test", "test.count", {{"subject", n}}}},
                       {{"n", n}}};
  }
  void take(host_answer) override { asked_ = true; }

private:
  int next_;
  int upto_;
  std::string url_;
  bool asked_ = false;
};

class counter_plan : public source_plan {
public:
  explicit counter_plan(int upto, std::string url = "http://origin/")
    : upto_(upto), url_(std::move(url)) {}

  std::vector<std::unique_ptr<source_lane>> begin(const source_marks& marks,
                                                  int64_t) const override {
    auto found = marks.find("n");
    auto from = found == marks.end() ? 1 : std::stoi(found->second) + 1;
    std::vector<std::unique_ptr<source_lane>> made;
    made.push_back(std::make_unique<counter>(from, upto_, url_));
    return made;
  }

  hook_answer receive(const hook_request& x, const source_marks&,
                      int64_t) const override {
    if (x.body.empty())
      return {400, "a body is needed", {}};
    return {202, {}, {{"hook", "/test", "test.hook"}}};
  }

private:
  int upto_;
  std::string url_;
};

class source_fixture : public actor_fixture {
public:
  source_fixture() {
    auto channel = system.spawn(fake_channel, world);
    wiring.directory = system.spawn(fake_directory, channel);
    wiring.home = system.spawn(fake_home, world);
    wiring.dispatcher = system.spawn(fake_sink, world);
    wiring.host = system.spawn(fake_host, world);
    wiring.watcher = system.spawn(fake_watcher, world);
    wiring.wall_ms = [this] { return world->now_ms + now_ms(); };
    // As during an upgrade. source_place_test.cpp has channels with claims.
    wiring.members = member_versions{[] {
      node_view old;
      old.member = true;
      old.protocol = 3;
      return std::vector{old};
    }};
    order.uid = "11111111-2222-3333-4444-555555555555";
    order.namespace_name = "default";
    order.name = "count";
    order.kind = "TestSource";
    order.channel = "orders";
  }

  source_actor start(std::shared_ptr<const source_plan> plan) {
    order.plan = std::move(plan);
    auto made = system.spawn(actors::source, wiring, order);
    run();
    advance(100);
    return made;
  }
  void end(const source_actor& x) {
    caf::anon_send_exit(x, caf::exit_reason::user_shutdown);
    run();
  }

  /// Returns the ids of all events in the channel, in order.
  std::vector<std::string> ids() const {
    std::vector<std::string> made;
    for (const auto& batch : world->stored)
      for (size_t i = 0; i < batch.size(); ++i)
        made.emplace_back(batch[i].id());
    return made;
  }

  world_ptr world = std::make_shared<source_world>();
  source_wiring wiring;
  source_order order;
};

using strings = std::vector<std::string>;

} // namespace

TEST_CASE_METHOD(source_fixture,
                 "a source goes on behind its last stored event, even if its "
                 "position was not stored since",
                 "[actors][source]") {
  end(start(std::make_shared<counter_plan>(0)));
  auto before = world->cursors;
  auto first = start(std::make_shared<counter_plan>(3));
  CHECK(ids() == strings{"1", "2", "3"});
  end(first);
  // Reset the cursors, as if a crash had come before their next write.
  world->cursors = before;
  auto second = start(std::make_shared<counter_plan>(5));
  CHECK(ids() == strings{"1", "2", "3", "4", "5"});
  end(second);
}

TEST_CASE_METHOD(
  source_fixture,
  "an event whose fate is unknown is neither lost nor sent twice",
  "[actors][source]") {
  world->store_and_forget = true;
  auto x = start(std::make_shared<counter_plan>(2));
  advance(5'000);
  CHECK(ids() == strings{"1", "2"});
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a full channel slows its source down, and loses nothing",
                 "[actors][source]") {
  world->refusals = {ec::overloaded, ec::no_space};
  auto x = start(std::make_shared<counter_plan>(2));
  CHECK(ids().empty());
  CHECK(world->asked.size() == 1);
  advance(5'000);
  CHECK(ids() == strings{"1", "2"});
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a source whose origin is away says so, and tries again ever "
                 "more slowly",
                 "[actors][source]") {
  auto x = start(std::make_shared<counter_plan>(1, "http://away/"));
  advance(2'000);
  CHECK(world->report.standing == source_standing::failing);
  CHECK(world->report.reason == "Unreachable");
  CHECK(world->report.message == "no connection to away:80");
  advance(60'000);
  auto tries = world->asked.size();
  CHECK(tries >= 5);
  CHECK(tries <= 8);
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a request to a source is answered when its event is stored",
                 "[actors][source]") {
  auto x = start(std::make_shared<counter_plan>(0));
  auto good
    = self->request(x, caf::infinite, atom::hook_v, hook_request{{}, "hello"});
  auto bad = self->request(x, caf::infinite, atom::hook_v, hook_request{});
  run();
  good.receive(
    [&](const hook_answer& answer) {
      CHECK(answer.status == 202);
      CHECK(ids() == strings{"hook"});
    },
    [](const caf::error& why) { FAIL(from_caf(why).detail); });
  bad.receive([](const hook_answer& answer) { CHECK(answer.status == 400); },
              [](const caf::error& why) { FAIL(from_caf(why).detail); });
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a URL gets each event again until it takes it, but not one "
                 "that it refuses",
                 "[actors][source]") {
  order.channel.clear();
  order.sink_uri = "https://shop.example/";
  order.ca = std::make_shared<const std::string>("ours");
  order.overrides = {{"region", "eu"}, {"subject", "mine"}};
  world->statuses = {503, 202, 400};
  auto x = start(std::make_shared<counter_plan>(3));
  advance(5'000);
  strings sent;
  for (const auto& request : world->sent) {
    auto event = request.event[0];
    sent.emplace_back(event.id());
    CHECK(request.ca == order.ca);
    CHECK(event.find("region")->value == "eu");
    CHECK(event.find("subject")->value == "mine");
  }
  CHECK(sent == strings{"1", "1", "2", "3"});
  CHECK(world->report.figures.at("refused").to_number<int>() == 1);
  CHECK(world->report.figures.at("events").to_number<int>() == 2);
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a source is not Ready while its sink refuses all events",
                 "[actors][source]") {
  order.channel.clear();
  world->statuses = {401, 401, 401};
  auto x = start(std::make_shared<counter_plan>(3));
  advance(2'000);
  CHECK(world->report.reason == "SinkRefuses");
  CHECK(world->report.message == "the sink refused an event: HTTP status 401");
  auto y = self->request(x, caf::infinite, atom::hook_v, hook_request{{}, "x"});
  advance(2'000);
  y.receive([](const hook_answer&) {}, [](const caf::error&) { FAIL(); });
  CHECK(world->report.standing == source_standing::running);
  end(x);
}

TEST_CASE_METHOD(source_fixture,
                 "a source says so if it cannot store its position, and waits",
                 "[actors][source]") {
  world->refuses_cursors = true;
  auto x = start(std::make_shared<counter_plan>(1));
  advance(4'000);
  CHECK(world->report.reason == "PositionNotStored");
  CHECK(ids().empty());
  world->refuses_cursors = false;
  advance(3'000);
  CHECK(world->report.standing == source_standing::running);
  CHECK(ids() == strings{"1"});
  // An idle source does not wake, and one that has ended leaves no timer.
  CHECK(advance(3'600'000) == 0);
  end(x);
  CHECK(sched.clock().schedule().empty());
}

} // namespace eventd::tests
