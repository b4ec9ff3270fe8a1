// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/instance_pool.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/extensions/workload/source_view.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

using pod_names = std::vector<std::string>;

blueprint_ptr blueprint_of(uint64_t revision, bool needs_port = true) {
  return std::make_shared<const blueprint>(
    blueprint{revision,
              "r" + std::to_string(revision),
              {},
              run_program{{"/bin/a"}, {}, {}, 0},
              needs_port});
}

/// A core whose Pods are named "r1-1", "r1-2", "r2-3": revision and number.
struct workload_bench {
  workload_bench() {
    order.title = "Service a/b";
    order.shape = workload_shape::on_demand;
    order.scale = {0, 3, true, 2, 100, 60'000};
    order.wanted = blueprint_of(1);
    order.is_proven = true;
  }

  void configure() {
    core.configure(order);
    step();
  }

  void step(int64_t ms = 0) {
    now.ms += ms;
    last = core.next(now);
  }

  void ask(int n, const std::string& identity = {}, bool is_patient = true) {
    for (int i = 0; i < n; ++i)
      REQUIRE(core.add({++ids, is_patient, identity}, now).has_value());
    step();
  }

  void tell(const std::string& pod, const result<program_update>& update) {
    core.take(pod, update, "last words", now);
    step();
  }

  void listen(const std::string& pod) {
    tell(pod, program_update{{}, {}, 0, false, pod});
  }

  void exit(const std::string& pod, int32_t code) {
    tell(pod, program_update{{}, "exit code " + std::to_string(code), code});
  }

  template <class List>
  static pod_names pods_in(const List& all) {
    pod_names made;
    for (const auto& x : all)
      made.push_back(x.pod);
    return made;
  }

  pod_names started() const { return pods_in(last.starts); }
  pod_names stopped() const { return pods_in(last.stops); }
  const pod_state& first() const { return core.instances().front().pod; }

  int names = 0;
  bool is_crowded = false;
  instance_pool core{[this] { return std::to_string(++names); },
                     [this] { return is_crowded; }};
  pool_order order;
  workload_steps last;
  moment now{1'000, 0};
  uint64_t ids = 0;
};

} // namespace

TEST_CASE_METHOD(workload_bench,
                 "a workload at zero has no instance and no timer",
                 "[workload]") {
  configure();
  CHECK(core.instances().empty());
  CHECK(!last.wake_ms);
  ask(1);
  CHECK(started() == pod_names{"r1-1"});
  listen("r1-1");
  CHECK(last.sends.size() == 1);
  step(100'000);
  CHECK(!core.finish(1));
  step();
  step(59'999);
  CHECK(stopped().empty());
  step(1);
  CHECK(stopped() == pod_names{"r1-1"});
  exit("r1-1", 143);
  CHECK(core.instances().empty());
  CHECK(!last.wake_ms);
}

TEST_CASE_METHOD(workload_bench, "a backlog gets instances up to the bound",
                 "[workload]") {
  configure();
  ask(20);
  CHECK(started() == pod_names{"r1-1", "r1-2", "r1-3"});
  listen("r1-2");
  CHECK(last.sends.size() == 2);
  step(instance_wait_ms);
  REQUIRE(last.answers.size() == 18);
  CHECK(last.answers[0].outcome.error() == ec::no_responders);
}

TEST_CASE_METHOD(workload_bench,
                 "a new template runs until it is stored as ready",
                 "[workload]") {
  order.is_proven = false;
  is_crowded = true;
  configure();
  listen("r1-1");
  step(100'000);
  CHECK(first().is_ready);
  order.is_proven = true;
  configure();
  CHECK(stopped() == pod_names{"r1-1"});
}

TEST_CASE_METHOD(workload_bench,
                 "old instances go one by one, after their requests",
                 "[workload]") {
  order.scale.min = 2;
  configure();
  listen("r1-1");
  listen("r1-2");
  ask(2);
  order.wanted = blueprint_of(2);
  order.is_proven = false;
  configure();
  CHECK(started() == pod_names{"r2-3"});
  exit("r2-3", 1);
  CHECK(stopped().empty());
  step(1'000);
  CHECK(started() == pod_names{"r2-3"});
  listen("r2-3");
  CHECK(started() == pod_names{"r2-4"});
  CHECK(stopped().empty());
  CHECK(!core.finish(2));
  step();
  CHECK(stopped() == pod_names{"r1-2"});
  CHECK(first().is_ready);

  // An old instance gets a request only if the new ones have more.
  CHECK(!core.finish(1));
  ask(3);
  REQUIRE(last.sends.size() == 3);
  CHECK(last.sends[0].address == "r2-3");
  CHECK(last.sends[1].address == "r1-1");
}

TEST_CASE_METHOD(workload_bench,
                 "events wait for a broken workload, and clients do not",
                 "[workload]") {
  configure();
  ask(1);
  exit("r1-1", 3);
  ask(1, {}, false);
  CHECK(last.answers.empty()); // One crash can happen.
  step(1'000);
  exit("r1-1", 3);
  REQUIRE(last.answers.size() == 1);
  CHECK(last.answers[0].outcome.error().detail
        == "Service a/b does not run: CrashLoopBackOff; see its Pod r1-1");
  CHECK(first().message == "the program has ended: exit code 3; last words");
  CHECK(first().restarts == 1);
  step(1'999);
  CHECK(started().empty());
  step(1);
  CHECK(started() == pod_names{"r1-1"});
}

TEST_CASE_METHOD(workload_bench,
                 "an instance that has closed its port starts again",
                 "[workload]") {
  configure();
  ask(1);
  listen("r1-1");
  core.finish_unsent(1, now);
  step(2'000);
  ask(1);
  CHECK(last.sends.size() == 1);
  core.finish_unsent(2, now);
  ask(1);
  CHECK(last.sends.empty());
  CHECK(stopped() == pod_names{"r1-1"});
  exit("r1-1", 143);
  step(1'000);
  listen("r1-1");
  CHECK(last.sends.size() == 1);
  CHECK(first().restarts == 1);
}

TEST_CASE_METHOD(workload_bench, "the program of a source never runs twice",
                 "[workload]") {
  order.shape = workload_shape::constant;
  order.scale = {};
  order.is_exclusive = true;
  order.wanted = blueprint_of(1, false);
  configure();
  tell("r1-1", program_update{});
  source_view view;
  auto computed_status
    = [&] { return view.report({}, &core.instances().back()).standing; };
  CHECK(computed_status() == source_standing::starting);
  step(1'000);
  CHECK(computed_status() == source_standing::running);
  order.fallback = std::exchange(order.wanted, blueprint_of(2, false));
  configure();
  CHECK(last.starts.at(0).what.is_dry_run);
  tell("r2-2", failure{ec::not_found, "no such file"});
  CHECK(stopped().empty());
  step(1'000);
  CHECK(last.starts.at(0).what.is_dry_run);
  exit("r2-2", 0);
  CHECK(stopped() == pod_names{"r1-1"});
  CHECK(started().empty());
  exit("r1-1", 143);
  CHECK(started() == pod_names{"r2-3"});
  CHECK(!last.starts.at(0).what.is_dry_run);
  exit("r2-3", 1);
  view.note_failure(core.instances().back(), {}, 0);
  CHECK(view.report({}, &core.instances().back()).reason == "ProgramEnded");
}

TEST_CASE_METHOD(workload_bench,
                 "a job runs once, however often its event is delivered",
                 "[workload]") {
  order.shape = workload_shape::job;
  order.scale.max = 1;
  order.wanted = blueprint_of(1, false);
  configure();
  ask(1, "a");
  CHECK(started() == pod_names{"r1-1"});
  step(instance_wait_ms); // Its image is still being fetched.
  CHECK(last.answers.size() == 1);
  exit("r1-1", 0);
  ask(1, "a");
  CHECK(started().empty());
  REQUIRE(last.answers.size() == 1);
  CHECK(*last.answers[0].outcome == "");

  ask(1, "b");
  tell("r1-2", program_update{});
  ask(1, "b");
  ask(1, "c");
  CHECK(started().empty());
  exit("r1-2", 2);
  REQUIRE(last.answers.size() == 2);
  CHECK(*last.answers[1].outcome
        == "the job has ended: exit code 2; last words");
  CHECK(started() == pod_names{"r1-3"});

  tell("r1-3", program_update{});
  step(order.timeout_ms);
  CHECK(stopped() == pod_names{"r1-3"});
  CHECK(last.answers.size() == 1);
  exit("r1-3", 137);
  auto end = core.instances().back().pod.last_exit.value_or(pod_exit{});
  CHECK(end.reason == "DeadlineExceeded");
  CHECK(end.code == 137);
}
