// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/workload_core.hpp"

#include <array>
#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

/// The Service "s" with two revisions, whose Pods are "1-x" and "2-x".
struct traffic_bench {
  traffic_bench() {
    order.service = "s";
    for (uint64_t number : {1, 2}) {
      auto& pool = order.pools[number];
      pool.shape = workload_shape::on_demand;
      pool.trial_ms = number == 2 ? usual_trial_ms : 0;
      pool.wanted = std::make_shared<const blueprint>(
        blueprint{number, std::to_string(number), {}, run_program{}, true});
    }
    order.moves = {{{{1, 90}, {2, 10, "new"}}, {2}}, {{{1}}, {}}};
    core.configure(order);
    step(0);
    listen("1-x");
    listen("2-x");
  }

  workload_steps step(int64_t ms) {
    now.ms += ms;
    return core.next(now);
  }

  void listen(const std::string& pod) {
    core.take(pod, program_update{{}, {}, 0, false, pod}, "", now);
    step(0);
  }

  void crash() {
    core.take("2-x", program_update{{}, "exit code 1", 1}, "", now);
  }

  /// Returns how many of 100 requests each revision gets at once.
  std::array<int, 2> spread(std::string_view host = "s.a.svc") {
    std::array<int, 2> made{};
    for (int i = 0; i < 100; ++i)
      if (core.add({++ids}, host, now))
        for (const auto& x : step(0).sends) {
          ++made.at(x.address == "2-x" ? 1 : 0);
          core.finish(x.request);
        }
    return made;
  }

  workload_core core{{[] { return "x"; }, [] { return false; }}};
  workload_order order;
  moment now{1'000, 0};
  uint64_t ids = 0;
};

} // namespace

TEST_CASE_METHOD(traffic_bench,
                 "a revision gets its share and its tag after its trial",
                 "[workload]") {
  step(usual_trial_ms - 1);
  CHECK(spread() == std::array{100, 0});
  step(1);
  CHECK(spread() == std::array{90, 10});
  CHECK(spread("NEW-s.a.example.com:80") == std::array{0, 100});
  CHECK(spread("gone-s.a.svc") == std::array{0, 0});
}

TEST_CASE_METHOD(
  traffic_bench,
  "an instance that always dies after a while passes only one trial",
  "[workload]") {
  step(5'000);
  crash();
  step(1'000);
  listen("2-x");
  step(9'999);
  CHECK(spread() == std::array{100, 0});
  step(1);
  CHECK(spread() == std::array{90, 10});
}

TEST_CASE_METHOD(traffic_bench,
                 "the others take the share of a broken revision",
                 "[workload]") {
  order.moves[0].awaits.clear();
  core.configure(order);
  step(0);
  crash();
  CHECK(spread() == std::array{90, 0});
  step(1'000);
  crash();
  CHECK(step(0).sends.size() == 10);
  CHECK(spread() == std::array{100, 0});
}

TEST_CASE_METHOD(traffic_bench,
                 "a revision without traffic ends after its last request",
                 "[workload]") {
  REQUIRE(core.add({1}, "s.a.svc", now).has_value());
  step(0);
  order.pools.erase(1);
  order.moves = {{{{2}}, {}}};
  core.configure(order);
  CHECK(step(0).stops.empty());
  CHECK(!core.finish(1));
  CHECK(step(0).stops.size() == 1);
}

} // namespace eventd::actors
