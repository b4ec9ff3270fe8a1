// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <random>

#include "actors/base/protocol/group_hints.hpp"
#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(group_stage, "a deleted group leaves only its numbers behind",
                 "[group]") {
  ask(of<group_verb::join>("a"));
  auto call = of<group_verb::call>("", "1");
  call.keeps = true;
  ask(call);
  CHECK(rows.contains(kept_row));
  CHECK(ask(group_verb::end{})->has_value());
  CHECK_FALSE(ask(of<group_verb::join>("b"))->has_value());
  CHECK(rows.size() == 1);
  fail_over();
  CHECK(size() == 0);
  CHECK(ask(of<group_verb::join>("b"))->value().mark.fence == 2);
  CHECK(ask(group_verb::members{1, true})->value().is_snapshot);
}

TEST_CASE_METHOD(group_stage, "a group refuses a verb of a newer node",
                 "[group]") {
  CHECK(ask(group_verb::unknown{})->error() == ec::invalid_request);
}

namespace {

/// Returns any request but `end` and `rest`, of the session `id`.
group_verb::any random_verb(std::mt19937& dice, const std::string& id,
                            const std::string& token, int step) {
  namespace verb = group_verb;
  if (dice() % 40 == 0)
    return verb::miss{{id, id}, 1'000};
  if (dice() % 40 == 0)
    return group_stage::of<verb::room>(id, "s");
  auto join = group_stage::of<verb::join>(id, token);
  join.member.credit = dice() % 3;
  auto answer = group_stage::of<verb::answer>(id, token);
  auto call = group_stage::of<verb::call>(id, std::to_string(step));
  call.rule = static_cast<call_rule>(dice() % 4);
  call.keeps = answer.wants_receipt = dice() % 4 == 0;
  auto earlier_call = std::to_string(step - dice() % 16);
  std::vector<verb::any> all{verb::members{},
                             join,
                             group_stage::of<verb::renew>(id),
                             group_stage::of<verb::leave>(id),
                             group_stage::of<verb::take>(id),
                             answer,
                             group_stage::of<verb::progress>(id, token),
                             verb::receipt{token},
                             call,
                             group_stage::of<verb::follow>(id, earlier_call),
                             verb::cancel{earlier_call},
                             verb::kept{},
                             verb::forget{}};
  return all[dice() % all.size()];
}

} // namespace

TEST_CASE_METHOD(
  group_stage, "a group answers each request once, in whatever order they come",
  "[group]") {
  std::mt19937 dice{16};
  std::vector<later<group_answer>> answers;
  std::vector<later<delivery_outcome>> outcomes;
  std::map<std::string, std::string> tokens; // The last that each member got.
  for (int i = 0; i < 20'000; ++i) {
    auto id = std::to_string(dice() % 4);
    group_request x{"shop/g", random_verb(dice, id, tokens[id], i)};
    // As it would come from another node.
    group_request arrived;
    REQUIRE(decode(encode(x), arrived));
    const auto& answer
      = *answers.emplace_back(ask(arrived.verb, dice() % 3 == 0));
    core->flush();
    if (answer && !answer->jobs.empty())
      tokens[id] = answer->jobs.back().token;
    if (dice() % 8 == 0) {
      auto event = request_for(static_cast<group_mode>(dice() % 3));
      if (dice() % 4 == 0)
        event.flow.is_alone = true;
      outcomes.push_back(deliver(event));
    }
    if (dice() % 500 == 0)
      fail_over();
    pass(dice() % 50);
  }
  pass(60'000);
  auto is_open = [](const auto& x) { return x->error() == ec::none; };
  CHECK(std::ranges::count_if(answers, is_open) == 0);
  CHECK(std::ranges::count_if(outcomes, is_open) == 0);
  CHECK(std::ranges::any_of(outcomes, [](auto& x) { return x->has_value(); }));
}

} // namespace eventd::actors
