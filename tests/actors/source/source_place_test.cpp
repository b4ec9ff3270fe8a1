// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Tests SOURCE with real channels and shards. No channel here drops duplicates.

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <caf/send.hpp>
#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/source/source.hpp"
#include "tests/fixtures/node_fixture.hpp"

namespace eventd::tests {

namespace {

using namespace eventd::actors;

/// Sends the numbers up to `*last`, each with a mark of its own. So a change
/// that gets lost shows as an event that is sent again.
class numbers_reader : public source_reader {
public:
  numbers_reader(source_marks marks, const int* last, size_t ballast)
    : marks_(std::move(marks)), last_(last), ballast_(ballast) {}

  source_step next(int64_t now_ms) override {
    if (marks_.emplace("ballast", "x").second)
      return emit_events{{}, {{"ballast", std::string(ballast_, 'x')}}};
    for (int i = 1; i <= *last_; ++i)
      if (auto n = std::to_string(i); marks_.emplace(n, "sent").second)
        return emit_events{{{n, "/test", "test.number"}}, {{n, "sent"}}};
    return sleep_until{now_ms + 10};
  }
  void take(host_answer) override {}

private:
  source_marks marks_;
  const int* last_;
  size_t ballast_;
};

struct numbers_plan : source_plan {
  numbers_plan() {
    begin = [this](const source_marks& marks, int64_t) {
      return one_reader(
        std::make_unique<numbers_reader>(marks, &last, ballast));
    };
    receive = [](const hook_request& x, const source_marks&, int64_t) {
      return hook_answer{202, {}, {{x.body, "/test", "test.hook"}}};
    };
  }

  int last = 3;
  size_t ballast = 1; ///< Bytes that make the position large.
};

using id_list = std::vector<std::string>;

class place_fixture : public node_fixture {
public:
  place_fixture() {
    settings.dedup_window_ms = 0;
    start();
    one = open("one", settings);
    two = open("two", settings);
  }
  ~place_fixture() { kill_sources(); }

  void spawn(const channel_info& sink, uint64_t generation = 1) {
    source_wiring wiring;
    wiring.directory = directory;
    for (const auto& x : replicas)
      wiring.shards.emplace_back(x);
    wiring.home = wiring.shards.at(1 - one.shard.value);
    wiring.wall_ms = [this] { return wall_ms(); };
    source_order order;
    order.uid = "uid";
    order.namespace_name = sink.namespace_name;
    order.plan = plan;
    order.channel = sink.name;
    order.generation = generation;
    sources.push_back(system.spawn(actors::source, wiring, order));
    advance(20); // Less than the delay before a cursor is written.
  }
  void kill_sources() {
    for (const auto& x : std::exchange(sources, {}))
      caf::anon_send_exit(x, caf::exit_reason::kill);
    run();
  }
  /// Cursors that are not written yet get lost.
  void crash_all() {
    kill_sources();
    restart();
  }
  void send_upto(int last) {
    plan->last = last;
    advance(20);
  }

  channel_settings settings;
  channel_info one;
  channel_info two;
  std::shared_ptr<numbers_plan> plan = std::make_shared<numbers_plan>();
  std::vector<source_actor> sources;
};

} // namespace

TEST_CASE_METHOD(place_fixture,
                 "a position outlasts a crash and the retention of its events",
                 "[actors][source][position]") {
  plan->ballast = GENERATE(size_t{1}, size_t{2} << 20);
  spawn(one);
  REQUIRE(ids(one) == id_list{"1", "2", "3"});
  crash_all();
  settings.retention_age_ms = 1'000;
  configure(one, settings);
  advance(5'000);
  REQUIRE(ids(one).empty());
  plan->last = 4;
  spawn(one);
  CHECK(ids(one) == id_list{"4"});
}

TEST_CASE_METHOD(place_fixture, "a new sink gets only what the old one has not",
                 "[actors][source][position]") {
  plan->ballast = GENERATE(size_t{1}, size_t{100'000});
  spawn(one);
  crash_all();
  SECTION("if the old one runs") {}
  SECTION("if it does not") {
    ask<caf::unit_t>(supervisor, atom::shut_v, one.id);
  }
  plan->last = 5;
  spawn(two, 2);
  CHECK(ids(two) == id_list{"4", "5"});
}

TEST_CASE_METHOD(place_fixture,
                 "a source waits for the batch that its predecessor has sent",
                 "[actors][source][position]") {
  spawn(one);
  advance(1'000);
  hold_writes();
  send_upto(4);
  kill_sources();
  spawn(one);
  release_writes();
  send_upto(5);
  CHECK(ids(one) == id_list{"1", "2", "3", "4", "5"});
}

TEST_CASE_METHOD(place_fixture,
                 "a source that runs twice stores each event once",
                 "[actors][source][position]") {
  spawn(one);
  auto changes_sink = GENERATE(false, true);
  spawn(changes_sink ? two : one, changes_sink ? 2 : 1);
  for (int last : {4, 5, 6})
    send_upto(last);
  advance(3'000);
  auto all = ids(one);
  for (const auto& id : ids(two))
    all.push_back(id);
  CHECK(all == id_list{"1", "2", "3", "4", "5", "6"});
  CHECK(ids(two).size() == (changes_sink ? 3 : 0));
}

TEST_CASE_METHOD(place_fixture,
                 "a request is stored once if its channel starts again",
                 "[actors][source][position]") {
  plan->last = 0;
  spawn(one);
  auto is_on_its_way = GENERATE(false, true);
  if (is_on_its_way)
    hold_writes();
  else
    kill(owner(one));
  auto hook = ask<hook_answer>(sources[0], atom::hook_v, hook_request{{}, "h"});
  if (is_on_its_way) {
    kill(owner(one));
    release_writes();
  }
  advance(3'000);
  CHECK(hook.code() == ec::none);
  CHECK(ids(one) == id_list{"h"});
}

TEST_CASE_METHOD(place_fixture,
                 "a source does not take the request of its double for its own",
                 "[actors][source][position]") {
  plan->last = 0;
  spawn(one);
  spawn(one);
  ask<hook_answer>(sources[1], atom::hook_v, hook_request{{}, "a"});
  ask<hook_answer>(sources[0], atom::hook_v, hook_request{{}, "b"});
  advance(3'000);
  CHECK(ids(one) == id_list{"a", "b"});
}

TEST_CASE_METHOD(place_fixture,
                 "a channel in memory has the position as long as the events",
                 "[actors][source][position]") {
  auto memory = open("memory", settings, true);
  spawn(memory);
  caf::anon_send_exit(sources[0], caf::exit_reason::kill);
  plan->last = 4;
  spawn(memory);
  CHECK(ids(memory) == id_list{"1", "2", "3", "4"});
}

} // namespace eventd::tests
