// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include <caf/typed_event_based_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/source/source.hpp"
#include "tests/fixtures/actor_fixture.hpp"

/// Other tests use the same short names, so these have their own namespace.
namespace eventd::actors::reports {

namespace {

/// The steps of a source's readers, and the reports of that source.
struct script {
  std::deque<source_step> steps; ///< After the last one, a reader sleeps.
  bool recovers = false;
  source_report report;
};
using script_ptr = std::shared_ptr<script>;

class scripted_reader : public source_reader {
public:
  explicit scripted_reader(script_ptr x) : script_(std::move(x)) {}

  source_step next(int64_t) override {
    if (script_->steps.empty())
      return sleep_until{INT64_MAX / 2};
    auto step = std::move(script_->steps.front());
    script_->steps.pop_front();
    return step;
  }
  void take(host_answer) override {}
  bool recover(const failure& why, int64_t) override {
    if (script_->recovers)
      warn(why.detail);
    return script_->recovers;
  }

private:
  script_ptr script_;
};

replica_actor::behavior_type empty_home(replica_actor::pointer) {
  return {
    [](atom::propose, const shared_bytes&) { return proposed{}; },
    [](atom::commit, const cursor_commit&) { return caf::unit; },
    [](atom::cursor, const std::string&) { return std::string{}; },
    [](atom::confirm) { return raft_index{}; },
  };
}

host_actor::behavior_type cut_host(host_actor::pointer) {
  return {
    [](atom::call, const std::string&,
       const host_request&) -> caf::result<host_answer> {
      return to_caf(failure{ec::unreachable, "it was cut"});
    },
    [](atom::stop, const std::string&) {},
  };
}

source_watcher_actor::behavior_type watcher(source_watcher_actor::pointer,
                                            script_ptr x) {
  return {
    [x](atom::report, const source_report& report) { x->report = report; }};
}

class scripted_source : public tests::actor_fixture {
public:
  ~scripted_source() {
    caf::anon_send_exit(actor_, caf::exit_reason::user_shutdown);
    advance(10'000);
  }

  void start(std::deque<source_step> steps) {
    world->steps = std::move(steps);
    source_wiring wiring;
    wiring.home = system.spawn(empty_home);
    wiring.host = system.spawn(cut_host);
    wiring.watcher = system.spawn(watcher, world);
    wiring.wall_ms = [this] { return 1'000'000 + now_ms(); };
    source_order order;
    order.uid = "1";
    order.sink_uri = "http://sink.example/";
    auto plan = std::make_shared<source_plan>();
    plan->begin = [x = world](const source_marks&, int64_t) {
      return one_reader(std::make_unique<scripted_reader>(x));
    };
    order.plan = plan;
    actor_ = system.spawn(actors::source, wiring, order);
  }

  script_ptr world = std::make_shared<script>();

private:
  source_actor actor_;
};

} // namespace

TEST_CASE_METHOD(scripted_source,
                 "a source is Ready again although its origin stays quiet",
                 "[actors][source][reports]") {
  const give_up refused{"Forbidden", "not yet"};
  start({refused, refused, refused});
  advance(16'000); // The fourth attempt began at 7 s, and is on trial.
  CHECK(world->report.standing == source_standing::failing);
  advance(3'000);
  CHECK(world->report.standing == source_standing::running);
}

TEST_CASE_METHOD(scripted_source, "a source waits as long as its origin asks",
                 "[actors][source][reports]") {
  start({give_up{"RateLimited", "slow down", false, 200'000}});
  advance(199'000);
  CHECK(world->report.reason == "RateLimited");
  advance(3'000);
  CHECK(world->report.standing == source_standing::running);
}

TEST_CASE_METHOD(scripted_source,
                 "a reader that recovers stays Ready, and its warnings show",
                 "[actors][source][reports]") {
  world->recovers = true;
  const source_step call = host_request{http_call{}};
  start({call, call, call});
  advance(2'000);
  CHECK(world->report.standing == source_standing::running);
  CHECK(number_at(world->report.statistics, "warnings") == 3);
  CHECK(std::string{string_at(world->report.statistics, "lastError")}
        == "it was cut");
}

} // namespace eventd::actors::reports
