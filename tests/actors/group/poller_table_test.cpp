// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/poller_table.hpp"

#include <catch2/generators/catch_generators.hpp>

#include "actors/base/protocol/group_hints.hpp"
#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

namespace {

/// "a" and "b" poll, and "a" is the holder.
struct poll_stage : group_stage {
  poll_stage() {
    for (const auto* id : {"a", "b"})
      ask(group_verb::join{poller_named(id)});
  }

  static group_member poller_named(const std::string& id) {
    auto x = session_named(id);
    x.polls = true;
    return x;
  }

  group_verb::poll poll_of(const std::string& id, uint32_t max = 8,
                           int64_t wait_ms = 0) {
    return {{id, id}, std::to_string(++polls), max, wait_ms, wait_ms};
  }

  std::vector<group_job> take(const std::string& id, uint32_t max = 8) {
    return ask(poll_of(id, max))->value().jobs;
  }

  /// Polls as "a" with the cursor of this answer.
  group_answer take_after(const group_answer& last) {
    auto x = poll_of("a");
    x.has_cursor = true;
    x.life = last.life;
    x.after = last.after;
    x.role = last.mark.fence;
    return ask(x)->value();
  }

  later<delivery_outcome> share(uint64_t offset = 0) {
    auto x = request_for(group_mode::shared, offset);
    x.timeout_ms = 1'000;
    return deliver(x);
  }

  later<group_answer> call_holder(const std::string& id) {
    auto x = of<group_verb::call>("", id);
    x.is_for_holder = true;
    return ask(x);
  }

  void finish(const std::string& id, const group_job& job) {
    REQUIRE(ask(of<group_verb::answer>(id, job.token))->has_value());
  }

  int polls = 0;
};

} // namespace

TEST_CASE_METHOD(poll_stage, "a poller gets jobs only while it asks for them",
                 "[group]") {
  for (uint64_t offset = 0; offset < 12; ++offset)
    share(offset);
  ask(of<group_verb::call>("", "1"));
  pass(500);
  auto first = take("a", 2);
  REQUIRE(first.size() == 2);
  CHECK(first[0].kind == job_kind::call);
  CHECK(first[1].origin.offset.value == 0);
  CHECK(first[1].timeout_ms == 1'000);
  CHECK(take("b", 100).size() == 8); // That is its credit.
  CHECK(take("b").empty());
  CHECK(take("a").size() == 3);
}

TEST_CASE_METHOD(poll_stage,
                 "a poller gets no more than its handlers can start",
                 "[group]") {
  for (uint64_t offset = 0; offset < 3; ++offset)
    share(offset);
  ask(of<group_verb::call>("", "1"));
  auto x = poll_of("a");
  x.fewer_calls = 8;
  x.fewer_events = 7;
  auto jobs = ask(x)->value().jobs;
  REQUIRE(jobs.size() == 1);
  CHECK(jobs[0].kind == job_kind::event);
  x = poll_of("a");
  x.fewer_events = 8;
  jobs = ask(x)->value().jobs;
  REQUIRE(jobs.size() == 1);
  CHECK(jobs[0].kind == job_kind::call);
}

TEST_CASE_METHOD(poll_stage,
                 "a forgotten job goes to the one who still runs it",
                 "[group]") {
  auto job = request_for(group_mode::shared, 0);
  auto x = poll_of("a", 1, 1'000);
  x.fewer_events = 1;
  x.busy = {job_name(job.origin, job.event[0])};
  auto busy = ask(x);
  auto idle = ask(poll_of("b", 1, 1'000));
  auto is_retry = GENERATE(false, true);
  job.origin.attempt += is_retry ? 1 : 0;
  deliver(job);
  pass(2'000);
  CHECK(busy->value().jobs.size() == (is_retry ? 0 : 1));
  CHECK(idle->value().jobs.size() == (is_retry ? 1 : 0));
}

TEST_CASE_METHOD(poll_stage, "jobs that do not fit into an answer stay free",
                 "[group]") {
  for (const auto* id : {"1", "2"}) {
    auto x = of<group_verb::call>("", id);
    x.body.bytes.resize(taken_bytes_max);
    ask(x);
  }
  CHECK(take("a").size() == 1);
  CHECK(take("b").size() == 1);
}

TEST_CASE_METHOD(poll_stage, "a poll that goes on is no new heartbeat",
                 "[group]") {
  leave("b", leave_reason::left);
  pass(3'000);
  auto x = poll_of("a", 1, 1'000);
  x.is_continued = true;
  ask(x);
  pass(3'000);
  CHECK(size() == 0);
}

TEST_CASE_METHOD(poll_stage, "a call does not go to a holder that is cut off",
                 "[group]") {
  leave("a", leave_reason::left);
  leave("b", leave_reason::left);
  join(session_named("s"));
  ask(group_verb::join{poller_named("c")});
  ask(group_verb::miss{{"s", "s"}, 500});
  call_holder("1");
  pass(500);
  CHECK(take("c").size() == 1);
}

TEST_CASE_METHOD(group_stage, "a drained session cannot come back", "[group]") {
  join(session_named("s"));
  ask(of<group_verb::drain>("s"));
  sync();
  CHECK(ask(of<group_verb::join>("s", "s"))->error() == ec::fenced);
  CHECK(ask(of<group_verb::join>("s"))->has_value());
}

TEST_CASE_METHOD(poll_stage, "a poll that waits ends with the first job",
                 "[group]") {
  auto older = ask(poll_of("a", 8, 2'000));
  auto newer = ask(poll_of("a", 8, 2'000));
  share(0);
  CHECK(newer->value().jobs.size() == 1);
  CHECK(older->error() == ec::none);
  pass(1'999);
  CHECK(older->error() == ec::none);
  pass(101); // It may be a twentieth late.
  CHECK(older->value().jobs.empty());
}

TEST_CASE_METHOD(poll_stage, "the cursor says which jobs come again",
                 "[group]") {
  ask(of<group_verb::call>("", "1"));
  auto lost = take_after({});
  auto again = take_after({});
  REQUIRE(again.jobs.size() == 1);
  CHECK(again.jobs[0].token == lost.jobs.at(0).token);
  auto next = take_after(again);
  CHECK(next.jobs.empty());
  CHECK(next.after == again.after);
  CHECK(take_after({}).jobs.empty()); // A late copy of an old request.
}

TEST_CASE_METHOD(poll_stage, "the jobs of a client that hangs up come again",
                 "[group]") {
  share();
  auto x = poll_of("a");
  REQUIRE(ask(x)->value().jobs.size() == 1);
  CHECK(take("a").empty());
  ask(group_verb::hang_up{x.member, x.id});
  CHECK(take("a").size() == 1);
}

TEST_CASE_METHOD(poll_stage,
                 "a timeout says whether the poller has got the event",
                 "[group]") {
  auto outcome = share();
  auto x = poll_of("a");
  auto answer = ask(x)->value();
  SECTION("it may have") {
    pass(1'000);
    CHECK(outcome->value().hints.is_unconfirmed);
  }
  SECTION("it has") {
    take_after(answer);
    pass(1'000);
    CHECK_FALSE(outcome->value().hints.is_unconfirmed);
  }
  SECTION("it has not") {
    ask(group_verb::hang_up{x.member, x.id});
    pass(1'000);
    CHECK(outcome->error() == ec::no_responders);
  }
}

TEST_CASE_METHOD(poll_stage,
                 "a long poll keeps the lease, and a short one is a heartbeat",
                 "[group]") {
  auto [wait_ms, end_ms] = GENERATE(table<int64_t, int64_t>(
    {{0, 6'000}, {4'000, 6'000}, {4'001, 10'096}, {10'000, 16'240}}));
  leave("b", leave_reason::left);
  ask(poll_of("a", 1, wait_ms));
  pass(end_ms - 1);
  CHECK(size() == 1);
  pass(1);
  CHECK(ask(poll_of("a"))->value().reason == leave_reason::expired);
}

TEST_CASE_METHOD(poll_stage, "only another instance replaces a poller",
                 "[group]") {
  auto waiting = ask(poll_of("a", 1, 2'000));
  auto x = poller_named("a");
  x.lease = "new";
  CHECK(ask(group_verb::join{x})->value().members.at(0).lease == "a");
  x.instance = "other";
  CHECK(ask(group_verb::join{x})->value().members.at(0).lease == "new");
  CHECK(waiting->value().reason == leave_reason::replaced);
}

TEST_CASE_METHOD(poll_stage, "a call that waits follows the holder's role",
                 "[group]") {
  auto standby = ask(poll_of("b", 8, 2'000));
  auto called = call_holder("1");
  CHECK(standby->error() == ec::none);
  leave("a", leave_reason::disconnected);
  const auto& job = standby->value().jobs.at(0);
  CHECK(job.origin.fence == 2);
  finish("b", job);
  CHECK(called->value().call.rows.at(0).member == "b");
}

TEST_CASE_METHOD(poll_stage,
                 "a draining holder ends its jobs before the next one begins",
                 "[group]") {
  auto outcome = deliver(0);
  auto event = take("a").at(0);
  ask(of<group_verb::call>("a", "early"));
  ask(of<group_verb::drain>("a"));
  CHECK(ask(of<group_verb::call>("a", "late"))->error() == ec::no_responders);
  call_holder("next");
  share(1);
  auto own = take("a");
  REQUIRE(own.size() == 1);
  CHECK(take("b").at(0).origin.offset.value == 1);
  finish("a", event);
  CHECK(outcome->value().status == 200);
  CHECK(ask({})->value().mark.holder == "a");
  finish("a", own[0]);
  CHECK(ask(poll_of("a"))->value().reason == leave_reason::left);
  CHECK(take("b").at(0).origin.fence == 2);
}

TEST_CASE_METHOD(poll_stage, "a draining member never becomes the holder",
                 "[group]") {
  share();
  REQUIRE(take("b").size() == 1);
  ask(of<group_verb::drain>("b"));
  leave("a", leave_reason::left);
  CHECK(ask({})->value().mark.holder.empty());
  CHECK(call_holder("1")->error() == ec::no_responders);
  fail_over();
  CHECK(ask({})->value().mark.holder.empty());
  take("b"); // It no longer runs its job.
  sync();
  CHECK(size() == 0);
}

TEST_CASE_METHOD(poll_stage, "a window grows until it holds two batches",
                 "[group]") {
  take("a", 3);
  for (uint64_t offset = 0; offset < 5; ++offset)
    share(offset);
  CHECK(ask(of<group_verb::room>("", "s"))->value().after == 5);
  share(5);
  CHECK(ask(of<group_verb::room>("", "s"))->error() == ec::none);
}

TEST_CASE_METHOD(poll_stage, "a drain outlasts a failover while its job runs",
                 "[group]") {
  auto job = request_for(group_mode::shared, 0);
  deliver(job);
  REQUIRE(take("a").size() == 1);
  ask(of<group_verb::drain>("a"));
  fail_over();
  CHECK(size() == 2);
  auto x = poll_of("a");
  x.busy = {job_name(job.origin, job.event[0])};
  ask(x);
  take("b");
  auto outcome = deliver(job);
  auto jobs = take("a");
  REQUIRE(jobs.size() == 1);
  finish("a", jobs[0]);
  CHECK(outcome->value().status == 200);
  take("a");
  CHECK(size() == 1);
}

} // namespace eventd::actors
