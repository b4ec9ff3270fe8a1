// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/runner/runner.hpp"

#include <memory>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/group/group_kind.hpp"
#include "actors/kind/core/core.hpp"

namespace eventd::actors {

namespace {

/// Writes down what the base asks of it.
class noting_runner : public runner {
public:
  noting_runner(controller_core& shared, lead_stage needs)
    : runner(shared, kind_role::group, needs) {}

  void changed(const stored_object&, const table_row&) override {}
  void tear_down(const table_row&, const done_handler&) override {}

  std::string calls;

private:
  void refresh(const std::string&) override { calls += "refresh "; }
  void let_go(shard_id) override { calls += "let_go "; }
};

} // namespace

TEST_CASE("a runner gets the objects of its role from the stage that it needs",
          "[actors][controller][runner]") {
  struct row {
    lead_stage needs;
    lead_stage reached;
    const char* calls;
  };
  for (const auto& x : {
         row{lead_stage::elected, lead_stage::elected, "refresh let_go "},
         row{lead_stage::behind, lead_stage::elected, "let_go "},
         row{lead_stage::behind, lead_stage::current, "refresh let_go "},
         row{lead_stage::current, lead_stage::behind, "let_go "},
       }) {
    controller_core core;
    core.replicas.resize(2);
    for (const auto* kind : {&group_kind, &secret_kind}) {
      auto key = kind->key("prod", "a");
      core.table.put(key, std::make_shared<const std::string>("{}"), 1);
      core.index_by_shard(*core.table.find(key)->object, {});
    }
    noting_runner groups{core, x.needs};
    CHECK(core.runner_of(group_kind) == &groups);
    CHECK(core.runner_of(secret_kind) == nullptr);
    auto home = core.home_of("prod", "a");
    groups.lead(shard_id{1 - home.value}, lead_stage::current);
    groups.lead(home, x.reached);
    groups.lead(home, lead_stage::none);
    CHECK(groups.calls == x.calls);
  }
}

TEST_CASE("a counter waits for all answers, and passes a failure on",
          "[actors][controller][runner]") {
  std::vector<bool> outcomes;
  answer_counter answers{
    [&](const result<void>& x) { outcomes.push_back(x.has_value()); }};
  answers.expect()(failure{ec::timeout});
  auto last = answers.expect();
  answers.close();
  CHECK(outcomes.empty());
  last({});
  CHECK(outcomes == std::vector<bool>{false});
}

} // namespace eventd::actors
