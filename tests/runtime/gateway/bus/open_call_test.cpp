// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/open_call.hpp"

#include "tests/runtime/gateway/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using tests::bus_fixture;

TEST_CASE_METHOD(bus_fixture, "a call reports its progress, and then its end",
                 "[bus]") {
  actors::group_answer answer;
  answer.call.state = actors::call_state::running;
  answer.call.progress.emplace_back().revision = answer.call.revision = 2;
  group->answers.emplace_back(answer);
  answer.call.state = actors::call_state::succeeded;
  group->answers.emplace_back(answer);
  actors::group_verb::call asked;
  asked.body.bytes = "ping";
  open_call call{bus, {"prod/g", asked}};
  int reports = 0;
  call.on_progress = [&](const actors::call_row&) { ++reports; };
  auto view = run(call.run());
  CHECK(view->state == actors::call_state::succeeded);
  CHECK(reports == 1);
  CHECK(group->asked<actors::group_verb::call>().at(0).body.bytes == "ping");
  CHECK(group->asked<actors::group_verb::follow>().at(0).after == 2);
  CHECK(shared.open_calls == 0);
}

TEST_CASE_METHOD(bus_fixture, "a call fails only if it was surely not made",
                 "[bus]") {
  open_call missing{bus, {"prod/g", actors::group_verb::call{}}};
  CHECK(run(missing.run()).error() == ec::no_responders);
  group->answers.emplace_back(failure{ec::unreachable});
  open_call lost{bus, {"prod/g", actors::group_verb::call{}}};
  CHECK(run(lost.run())->state == actors::call_state::unknown);
  shared.resting = true;
  open_call late{bus, {"prod/g", actors::group_verb::call{}}};
  CHECK(run(late.run()).error() == ec::shutting_down);
}
