// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/supervisor/supervision.hpp"

#include <caf/event_based_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/actor_fixture.hpp"

namespace eventd::actors {

namespace {

/// A parent with one running child, whose id is 1.
struct supervision_world : tests::actor_fixture {
  supervision_world() {
    parent = system.spawn([this](caf::event_based_actor* me) -> caf::behavior {
      wiring.parent = me;
      me->set_down_handler([this](caf::down_msg& x) { children.down(x); });
      children.start(1);
      return {[](atom::tick) {}};
    });
    run();
  }

  ~supervision_world() {
    children.stop_all();
    caf::anon_send_exit(parent, caf::exit_reason::kill);
    run();
  }

  spawned_child spawn() {
    auto idle = []() -> caf::behavior { return {[](atom::tick) {}}; };
    return {system.spawn(idle), "queue a", call_target::queue, "a"};
  }

  void end_with(ec code) {
    self->send_exit(children.find(1), to_caf(failure{code, "why"}));
    run();
  }

  bool runs() const {
    return wiring.locals->find({.kind = call_target::queue, .name = "a"})
           != nullptr;
  }

  std::string line;
  int surprises = 0;
  supervision_wiring wiring{nullptr, std::make_shared<node_stats>(),
                            std::make_shared<local_actors>(),
                            [this](const std::string& x) { line = x; }};
  supervision<int> children{
    wiring, [this](int) { return spawn(); },
    [this](int, const auto& why) { surprises += why ? 1 : 0; }};
  caf::actor parent;
};

} // namespace

TEST_CASE_METHOD(supervision_world,
                 "a child that keeps crashing waits longer each time",
                 "[actors][supervisor]") {
  end_with(ec::internal);
  REQUIRE(runs());
  for (auto wait_ms : {50, 100, 200}) {
    end_with(ec::internal);
    advance(wait_ms - 1);
    children.start(1);
    CHECK_FALSE(runs());
    advance(1);
    REQUIRE(runs());
  }
  CHECK(line == "queue a died (why), restarting in 200 ms");
  CHECK(wiring.stats->actor_restarts.load() == 4);
  CHECK(surprises == 4);
}

TEST_CASE_METHOD(supervision_world, "a lost lead is logged, but is no crash",
                 "[actors][supervisor]") {
  end_with(ec::not_leader);
  CHECK(runs());
  CHECK(line == "queue a stopped (why), restarting in 0 ms");
  CHECK(wiring.stats->actor_restarts.load() == 0);
}

TEST_CASE_METHOD(
  supervision_world,
  "a child that was asked to end comes back only if it is wanted",
  "[actors][supervisor]") {
  CHECK(children.expect_end(1));
  CHECK_FALSE(children.expect_end(1));
  children.delay(1, 2'000);
  end_with(ec::internal);
  advance(1'999);
  CHECK_FALSE(runs());
  auto is_wanted = false;
  SECTION("wanted") {
    is_wanted = true;
  }
  SECTION("stopped") {
    children.stop(1);
  }
  SECTION("the node stops") {
    children.close();
  }
  advance(1);
  CHECK(runs() == is_wanted);
  CHECK(line.empty());
  CHECK(surprises == 0);
}

} // namespace eventd::actors
