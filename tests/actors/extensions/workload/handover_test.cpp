// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/handover.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/extensions/workload/workload_core.hpp"

namespace eventd::actors {

namespace {

/// Six clients keep six instances of revision 1 busy. A request takes a second,
/// and a start takes five. A Pod's name begins with its revision.
struct handover_bench {
  handover_bench() {
    order.pools[1] = pool_of(1);
    move_to({{1}});
    run(15);
    REQUIRE(pods() == "111111");
  }

  static pool_order pool_of(uint64_t revision) {
    pool_order made;
    made.shape = workload_shape::on_demand;
    made.scale = {.min = 0, .max = 6, .target = 1};
    made.wanted = std::make_shared<const blueprint>(
      blueprint{revision, std::to_string(revision), {}, run_program{}, true});
    return made;
  }

  void move_to(traffic_table to) {
    auto last = to.back().revision;
    order.pools.try_emplace(last, pool_of(last));
    order.moves = {{std::move(to), {last}}, order.moves.back()};
    core.configure(order);
  }

  /// Does what the leader does once the awaited revision has a ready Pod.
  void confirm() {
    auto move = order.moves.front();
    if (move.awaits.empty()
        || pods().find(std::to_string(move.awaits[0])) == std::string::npos)
      return;
    order.moves = {{move.to, {}}};
    order.pools.at(move.awaits[0]).is_proven = true;
    std::erase_if(order.pools, [&](const auto& x) {
      return percent_of(move.to, x.first) == 0;
    });
    core.configure(order);
  }

  void step() {
    auto steps = core.next(now);
    for (const auto& x : steps.sends)
      sent[x.request] = x.address;
    for (const auto& x : steps.stops) {
      processes.erase(x.pod);
      core.take(x.pod, program_update{{}, "ended"}, "", now);
    }
    for (const auto& x : steps.starts)
      if (processes.size() >= room)
        core.take(x.pod, failure{ec::overloaded, "", because{"Unschedulable"}},
                  "", now);
      else if (x.pod[0] != '1' && good_starts-- <= 0)
        core.take(x.pod, failure{ec::io_error, ""}, "", now);
      else
        processes[x.pod] = now.ms + 5'000;
  }

  /// Returns the fewest instances that have had work in any second.
  size_t run(int seconds) {
    size_t fewest = 6;
    for (; seconds > 0; --seconds, now.ms += 1'000) {
      for (const auto& [pod, ms] : processes)
        if (ms == now.ms)
          core.take(pod, program_update{{}, {}, 0, false, pod}, "", now);
      step();
      confirm();
      for (int i = 0; i < 6; ++i)
        if (core.add({++ids}, "", now))
          step();
      std::set<std::string> busy;
      for (const auto& [id, pod] : std::exchange(sent, {})) {
        busy.insert(pod);
        CHECK(!core.finish(id));
      }
      fewest = std::min(fewest, busy.size());
    }
    return fewest;
  }

  /// Returns the revision of each ready Pod.
  std::string pods() const {
    std::string made;
    for (const auto* x : core.instances())
      if (x->pod.is_ready)
        made += x->pod.name[0];
    return made;
  }

  uint64_t ids = 0;
  workload_core core{
    {[this] { return std::to_string(++ids); }, [] { return true; }}};
  workload_order order;
  moment now{1'000, 0};
  std::map<std::string, int64_t> processes; ///< When each one listens.
  std::map<uint64_t, std::string> sent;
  size_t room = 100;
  int good_starts = 100; ///< Of revisions other than the first.
};

} // namespace

TEST_CASE_METHOD(handover_bench,
                 "a change costs no instance, or one on a full node",
                 "[workload]") {
  room = GENERATE(6U, 7U, 100U);
  SECTION("another revision") {
    order.pools[2] = pool_of(2);
    order.pools[2].scale.min = GENERATE(0U, 6U);
    move_to({{2}});
  }
  SECTION("within one pool") {
    order.pools[1].wanted = pool_of(2).wanted;
    core.configure(order);
  }
  CHECK(run(70) == (room == 6 ? 5 : 6));
  CHECK(pods() == "222222");
}

TEST_CASE_METHOD(handover_bench, "a change during a handover costs no instance",
                 "[workload]") {
  move_to({{2}});
  run(7);
  REQUIRE(pods() == "1111112");
  auto next = GENERATE(1U, 3U);
  move_to({{next}});
  CHECK(run(20) == 6);
  CHECK(pods() == (next == 1 ? "111111" : "333333"));
}

TEST_CASE_METHOD(handover_bench, "half of the traffic gets half of a full node",
                 "[workload]") {
  room = 6;
  move_to({{1, 50}, {2, 50}});
  run(40);
  CHECK(pods() == "111222");
}

TEST_CASE_METHOD(handover_bench,
                 "old instances help while new ones cannot start",
                 "[workload]") {
  good_starts = 2;
  move_to({{2}});
  CHECK(run(400) == 6);
  CHECK(core.instances().back()->pod.percent == 0);
  good_starts = 100;
  CHECK(run(70) == 6);
  CHECK(pods() == "222222");
  CHECK(core.instances().back()->pod.percent == 100);
}

TEST_CASE_METHOD(handover_bench,
                 "a newer revision helps only until the progress deadline",
                 "[workload]") {
  move_to({{3}});
  run(30);
  good_starts = 2;
  move_to({{2}});
  CHECK(run(125) == 6);
  run(10);
  CHECK(pods() == "22");
}

TEST_CASE_METHOD(
  handover_bench,
  "a change that cannot start takes the room of one instance at most",
  "[workload]") {
  room = 6;
  good_starts = 0;
  move_to({{2}});
  SECTION("it is broken, and gives the room back") {
    CHECK(run(30) == 5);
    CHECK(pods() == "111111");
  }
  SECTION("other workloads take the room") {
    room = 0;
    CHECK(run(300) == 5);
  }
}

} // namespace eventd::actors
