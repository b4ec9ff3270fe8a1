// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

namespace {

/// The session "a" has a `take` to which jobs are pushed.
struct push_stage : group_stage {
  push_stage() {
    ask(group_verb::join{session_named("a")});
    taken = take(0);
    pushes.clear(); // The first one tells the fence.
  }

  later<group_answer> take(uint64_t after, int64_t wait_ms = 2'000) {
    auto x = of<group_verb::take>("a");
    x.life = life;
    x.after = after;
    x.wait_ms = wait_ms;
    return ask(x, true, [this](result<group_answer> pushed) {
      life = pushed->life;
      pushes.push_back(std::move(*pushed));
    });
  }

  void call(const std::string& id, size_t bytes = 0, bool syncs = true) {
    auto x = of<group_verb::call>("", id);
    x.body.bytes.resize(bytes);
    ask(x, syncs);
  }

  std::string life;
  std::vector<group_answer> pushes;
  later<group_answer> taken;
};

} // namespace

TEST_CASE_METHOD(push_stage,
                 "each job is pushed once, with the others of its turn",
                 "[group]") {
  call("1");
  call("2", 0, false);
  call("3");
  REQUIRE(pushes.size() == 2);
  CHECK(pushes[0].jobs.size() == 1);
  CHECK(pushes[1].jobs.size() == 2);
  CHECK(taken->error() == ec::none);

  SECTION("the next take gets again what the session has dropped") {
    take(pushes[0].after);
    CHECK(taken->error() == ec::timeout);
    REQUIRE(pushes.size() == 3);
    CHECK(pushes[2].jobs.at(0).token == pushes[1].jobs[0].token);
  }
  SECTION("a take that does not wait ends the pushes") {
    CHECK(take(pushes[0].after, 0)->value().jobs.empty());
    call("4");
    CHECK(pushes.size() == 2);
  }
}

TEST_CASE_METHOD(push_stage, "pushes end after so many bytes, or in time",
                 "[group]") {
  call("1", taken_bytes_max / 2);
  REQUIRE(pushes.size() == 1);
  SECTION("bytes") {
    call("2", taken_bytes_max / 2);
    CHECK(taken->value().jobs.size() == 1);
  }
  SECTION("time") {
    ask(of<group_verb::answer>("a", pushes[0].jobs.at(0).token));
    pass(2'000);
    CHECK(taken->value().after == pushes[0].after);
  }
  call("3");
  CHECK(pushes.size() == 1);
}

TEST_CASE_METHOD(push_stage,
                 "a pushed event that expires counts, unless it was dropped",
                 "[group]") {
  auto x = request_for(group_mode::shared);
  x.timeout_ms = 1'000;
  auto outcome = deliver(x);
  SECTION("it has arrived") {
    pass(1'000);
    REQUIRE(outcome->has_value());
    CHECK(outcome->value().status == 0);
  }
  SECTION("the session stops the pushes, and does not confirm it") {
    take(0, 0);
    pass(1'000);
    CHECK(outcome->error() == ec::no_responders);
  }
}

} // namespace eventd::actors
