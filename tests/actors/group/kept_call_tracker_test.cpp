// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/kept_call_tracker.hpp"

#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

namespace {

struct one_agent : group_stage {
  one_agent() {
    auto x = session_named("a");
    x.lease_ms = 600'000;
    join(x);
  }

  later<group_answer> push(const std::string& text) {
    auto call = of<group_verb::call>("", text);
    call.rule = call_rule::all;
    call.keeps = true;
    call.body.bytes = text;
    return ask(call);
  }

  void answer(const group_job& job, int32_t status = 200) {
    auto x = of<group_verb::answer>("a", job.token);
    x.status = status;
    x.body.bytes = "why";
    ask(x);
  }

  /// Returns the numbers of the calls that it has not answered.
  std::string open() {
    std::string numbers;
    auto taken = ask(of<group_verb::take>("a"));
    if (*taken)
      for (const auto& x : (*taken)->jobs)
        numbers += x.kind == job_kind::call ? std::to_string(x.kept) : "";
    return numbers;
  }

  group_member shown() { return ask({})->value().members.at(0); }
};

} // namespace

TEST_CASE_METHOD(one_agent,
                 "a member that ends an older call last gets the newest again",
                 "[group]") {
  auto first = push("v1");
  pass(1'000);
  CHECK(first->value().call.rows.at(0).state == row_state::timeout);
  push("v2");
  auto jobs = jobs_of("a");
  REQUIRE(jobs.size() == 2);
  SECTION("in their order") {
    answer(jobs[0]);
    answer(jobs[1]);
    pass(60'000);
    CHECK(open().empty());
    CHECK(shown().kept == 2);
    return;
  }
  answer(jobs[1]);
  SECTION("it answers") {
    answer(jobs[0]);
    CHECK(shown().kept == 1);
  }
  SECTION("it never answers") {
    pass(29'000);
  }
  SECTION("it answers after a failover") {
    fail_over();
    answer(jobs[0]);
  }
  pass(1);
  CHECK(open() == "2");
}

TEST_CASE_METHOD(one_agent,
                 "a failure shows, and is tried again ever more slowly",
                 "[group]") {
  push("v1");
  for (int64_t pause_ms : {1'000, 2'000, 4'000}) {
    answer(jobs_of("a").at(0), 503);
    CHECK(shown().kept_error == "status 503: why");
    CHECK(shown().kept == 0);
    pass(pause_ms - 1);
    ask(of<group_verb::renew>("a"));
    CHECK(open().empty());
    pass(1);
  }
  answer(jobs_of("a").at(0));
  CHECK(shown().kept == 1);
  CHECK(shown().kept_error.empty());
  CHECK(ask({})->value().kept_number == 1);
}

} // namespace eventd::actors
