// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <random>

#include "actors/group/hints.hpp"
#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(group_stage, "a deleted group leaves only its numbers behind",
                 "[group]") {
  ask(of("a", group_verb::join));
  auto call = of("", group_verb::call, "1");
  call.keeps = true;
  ask(call);
  CHECK(rows.contains(kept_row));
  CHECK(ask({group_verb::end})->has_value());
  CHECK_FALSE(ask(of("b", group_verb::join))->has_value());
  CHECK(rows.size() == 1);
  fail_over();
  CHECK(size() == 0);
  CHECK(ask(of("b", group_verb::join))->value().mark.fence == 2);
  group_request resumed;
  resumed.after = 1;
  resumed.has_after = true;
  CHECK(ask(resumed)->value().is_snapshot);
}

TEST_CASE_METHOD(
  group_stage, "a group answers each request once, in whatever order they come",
  "[group]") {
  std::mt19937 dice{16};
  std::vector<later<group_answer>> answers;
  std::vector<later<delivery_outcome>> outcomes;
  std::map<std::string, std::string> tokens; // The last that each member got.
  for (int i = 0; i < 20'000; ++i) {
    auto id = std::to_string(dice() % 4);
    auto verb
      = static_cast<group_verb>(dice() % static_cast<int>(group_verb::end));
    if (dice() % 20 == 0)
      verb = dice() % 2 == 0 ? group_verb::miss : group_verb::room;
    auto x
      = of(id, verb, verb < group_verb::call ? tokens[id] : std::to_string(i));
    if (verb == group_verb::room)
      x.token = "s";
    else if (verb > group_verb::call)
      x.token = std::to_string(i - dice() % 16);
    x.member.credit = dice() % 3;
    x.rule = static_cast<call_rule>(dice() % 4);
    x.keeps = x.wants_receipt = dice() % 4 == 0;
    // As it would come from another node.
    group_request arrived;
    REQUIRE(decode(encode(x), arrived));
    const auto& answer = *answers.emplace_back(ask(arrived, dice() % 3 == 0));
    core->flush();
    if (answer && !answer->jobs.empty())
      tokens[id] = answer->jobs.back().token;
    if (dice() % 8 == 0) {
      auto event = request_for(static_cast<group_mode>(dice() % 3));
      if (dice() % 4 == 0)
        add_hint(event.headers, hint::alone);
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
