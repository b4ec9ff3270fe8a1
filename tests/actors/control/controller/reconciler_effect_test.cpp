// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include "actors/base/object/metadata.hpp"
#include "tests/actors/control/controller/resources_fixture.hpp"
#include "tests/actors/control/runner/runner_world.hpp"

namespace eventd::actors {

namespace {

/// Node 1 of three. It leads shard 0, and node 2 leads shard 1.
struct effect_world : tests::runner_world {
  effect_world() {
    for (uint64_t node = 1; node <= 3; ++node)
      log->nodes.push_back(
        {node, "", node, true, "1.0.0", false, true, feature::effects});
    log->has_applied = true;
    lead(1, 2);
    lead(0, 1);
  }

  void cut(uint64_t node, bool others_reach_it) {
    log->cut = {node};
    log->nodes[node - 1].connected = false;
    log->others_reach_them = others_reach_it;
  }

  /// Returns the error of a request that writes nothing, like a repeated one.
  ec outcome_of(const object_request& request) {
    auto x = ask<object_response>(atom::change_v, request);
    for (int ticks = 0; !x.answered() && ticks < 100; ++ticks)
      advance(controller_tick_ms);
    REQUIRE(x.answered());
    return x.code();
  }
};

object_request repeated_request(object_verb verb, const char* group,
                                const char* plural) {
  object_request made;
  made.verb = verb;
  made.group = group;
  made.version = "v1";
  made.plural = plural;
  made.namespace_name = "prod";
  made.name = "audit";
  return made;
}

} // namespace

TEST_CASE_METHOD(effect_world,
                 "a right is taken away once each node that anybody reaches "
                 "has confirmed it",
                 "[resource][effect]") {
  auto request = repeated_request(object_verb::remove,
                                  "rbac.authorization.k8s.io", "rolebindings");
  CHECK(outcome_of(request) == ec::not_found);
  cut(3, true);
  CHECK(outcome_of(request) == ec::timeout);
  cut(3, false);
  CHECK(outcome_of(request) == ec::not_found);
}

TEST_CASE_METHOD(effect_world,
                 "a node confirms new rights when its gateway has read them",
                 "[resource][effect]") {
  auto watch = [this](uint64_t after) {
    return ask<object_changes>(atom::watch_v, object_query{}, after,
                               uint64_t{60'000});
  };
  auto first = watch(0);
  put_channel("bills", 2, 1);
  REQUIRE(first.answered());
  auto asked = ask<raft_index>(atom::await_v, raft_index{1});
  CHECK_FALSE(asked.answered());
  watch(first.value().version);
  CHECK(asked.code() == ec::none);
}

TEST_CASE_METHOD(tests::runner_world,
                 "a new leader that has missed a change removes no event and "
                 "delivers none until it knows the change",
                 "[resource][effect]") {
  put_channel("orders", 1, 1);
  put_audit();
  auto follows = [this] {
    return std::ranges::count_if(
      log->steps, [](const auto& x) { return x.starts_with("follow"); });
  };
  log->fence = "3";
  lead(1, 1);
  CHECK(log->count("open orders") == 1);
  CHECK(log->settings.retention_age_ms == 0);
  CHECK(follows() == 0);
  put_audit("", R"({"eventd.dev/rate": "5"})");
  apply_awaited();
  CHECK(log->settings.retention_age_ms > 0);
  CHECK(follows() == 1);
}

TEST_CASE_METHOD(tests::runner_world, "a snapshot ends every watch at once",
                 "[resource][effect]") {
  auto watch = [this] {
    return ask<object_changes>(atom::watch_v, object_query{}, uint64_t{0},
                               uint64_t{60'000});
  };
  auto before = watch();
  caf::anon_send(controller, atom::reload_v);
  put_channel("orders", 1, 1);
  auto meanwhile = watch();
  caf::anon_send(controller, atom::reload_v);
  run();
  CHECK(before.code() == ec::offset_trimmed);
  CHECK(meanwhile.code() == ec::offset_trimmed);
}

TEST_CASE_METHOD(tests::resources_fixture,
                 "a change that is not confirmed fails, and so does its "
                 "repetition, until it is",
                 "[resource][effect]") {
  made(tests::channel());
  made(tests::audit());
  auto change = request(resource_verb::apply, "subscriptions", "audit",
                        tests::audit("", R"({"eventd.dev/rate": "5"})"));
  SECTION("of a subscription") {}
  SECTION("of a log") {
    change = request(resource_verb::apply, "channels", "orders",
                     tests::channel("{}", R"({"x": "y"})"));
  }
  SECTION("a creation") {
    change = request(resource_verb::apply, "subscriptions", "other");
    auto body = tests::audit();
    body["metadata"].get_object()["name"] = "other";
    change.body = json::serialize(body);
  }
  world->confirms = false;
  tests::check_refused(ask(change), ec::timeout, "");
  tests::check_refused(ask(change), ec::timeout, "");
  world->confirms = true;
  CHECK(ask(change).has_value());
}

TEST_CASE_METHOD(tests::resources_fixture,
                 "a removal is answered when it is complete",
                 "[resource][effect]") {
  made(tests::channel());
  world->refusals.assign(100, {ec::not_leader, "no leader"});
  world->refusals.front() = {ec::none};
  tests::check_refused(removed("channels", "orders"), ec::timeout, "");
  world->refusals = {{ec::not_leader, "no leader"}};
  REQUIRE(removed("channels", "orders").has_value());
  CHECK(world->open_in_shard.empty());
}

TEST_CASE_METHOD(tests::resources_fixture,
                 "a change binds the later leaders of its shard",
                 "[resource][effect]") {
  auto body = tests::channel();
  for (int i = 0;
       stable_hash("prod/" + std::string{string_at(body, "metadata.name")}) % 2
       == 0;
       ++i)
    body["metadata"].get_object()["name"] = "c" + std::to_string(i);
  made(body);
  CHECK(world->cursors[objects_cursor] == "");
  body["metadata"].get_object()["labels"] = json::object{{"x", "y"}};
  auto answer = made(body);
  CHECK(world->cursors[objects_cursor]
        == string_at(answer, "metadata.resourceVersion"));
}

} // namespace eventd::actors
