// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/runner.hpp"

#include <memory>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/group/group_kind.hpp"
#include "actors/kind/core/core.hpp"
#include "tests/actors/control/runner/runner_world.hpp"

namespace eventd::actors {

namespace {

/// Writes down what the base asks of it.
class noting_runner : public runner {
public:
  noting_runner(controller_core& shared, lead_stage needs)
    : runner(shared, kind_role::group, needs) {}

  void changed(const stored_object&, const table_row&) override {}
  term_task<> tear_down(const table_row&) override { co_return {}; }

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

TEST_CASE_METHOD(tests::runner_world,
                 "a group, queue or exchange that dies is logged and counted",
                 "[actors][controller][runner]") {
  struct row {
    std::string key;
    std::string annotations;
    call_address address;
    std::string title;
  };
  const call_address by_uid{.kind = call_target::queue, .name = "u"};
  auto x = GENERATE_COPY(values<row>({
    {group_kind.key("prod", "a"),
     "{}",
     {.kind = call_target::group, .name = "prod/a"},
     "group"},
    {queue_kind.key("prod", "a"), "{}", by_uid, "queue"},
    {channel_key("a"), R"({")" + exchange_key("type") + R"(": "fanout"})",
     by_uid, "exchange"},
  }));
  CAPTURE(x.title);
  auto document = *parse_document(stored("a", 1, 1, true, x.annotations));
  document["metadata"].get_object()["uid"] = "u";
  auto home = x.title == "group" ? stable_hash("prod/a") % 2 : 1;
  log->has_applied = true;
  lead(home, 1);
  change(x.key, json::serialize(document));
  auto first = locals->find(x.address);
  REQUIRE(first != nullptr);
  caf::anon_send_exit(first, caf::exit_reason::kill);
  run();
  CHECK(locals->find(x.address) != nullptr);
  CHECK(locals->find(x.address) != first);
  lead(home, 2);
  CHECK(locals->find(x.address) == nullptr);
  CHECK(stats->actor_restarts.load() == 1);
  REQUIRE(log->warnings.size() == 1);
  CHECK(log->warnings[0].starts_with(x.title + " prod/a died ("));
}

} // namespace eventd::actors
