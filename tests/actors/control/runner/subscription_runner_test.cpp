// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/subscription_runner.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include <boost/json/serialize.hpp>

#include "tests/actors/control/runner/runner_world.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

TEST_CASE("a subscription inherits from its channel as the table has it now",
          "[controller][core]") {
  controller_core core;
  auto put = [&](const json::object& document, uint64_t version) {
    core.table.put(
      "channels.messaging.knative.dev/prod/orders",
      std::make_shared<const std::string>(json::serialize(document)), version);
  };
  auto found = [&] {
    auto made = resolve(core, subscription_kind, tests::subscription());
    REQUIRE(made.has_value());
    return *made;
  };
  CHECK(found().channel_known);
  CHECK_FALSE(found().channel_exists);
  put(tests::channel(R"({"delivery": {"retry": 3}})"), 1);
  CHECK(found().channel_exists);
  CHECK(found().spec.delivery.retry == 3);
  put(tests::channel(R"({"delivery": {"retry": 4}})"), 2);
  CHECK(found().spec.delivery.retry == 4);
}

TEST_CASE_METHOD(runner_world,
                 "a controller lets the subscriptions of a shard rest",
                 "[actors][controller]") {
  lead(1, 1);
  CHECK(ask<caf::unit_t>(actors::atom::rest_v, shard_id{1}).code() == ec::none);
  CHECK(log->count("rest 1") == 1);
}

TEST_CASE_METHOD(runner_world,
                 "a controller that takes a shard over follows what belongs to "
                 "its channels, behind them",
                 "[actors][controller]") {
  // It arrives before its channel, and replies to one of the other shard.
  put_audit(R"(, "reply": {"ref": {"kind": "Channel",
    "apiVersion": "messaging.knative.dev/v1", "name": "bills"}})");
  put_channel("bills", 2, 0);
  put_channel("orders", 1, 1);
  lead(0, 1);
  CHECK(log->count("open bills") == 1);
  CHECK(log->count("follow u-1") == 0);
  lead(1, 1);
  CHECK(log->count("follow u-1") == 1);
  auto step = [&](const char* what) {
    return std::find(log->steps.begin(), log->steps.end(), what);
  };
  CHECK(step("open orders") < step("follow u-1"));
  // The shard of its reply changes nothing for it.
  lead(0, 2);
  lead(0, 1);
  CHECK(log->count("open bills") == 2);
  CHECK(log->count("follow u-1") == 1);
}

TEST_CASE_METHOD(
  runner_world,
  "a controller follows a subscription anew if only its CA certificates change",
  "[actors][controller]") {
  lead(1, 1);
  put_channel("orders", 1, 1);
  auto put = [&](const std::string& ca) {
    put_audit(R"(, "reply": {"uri": "https://sink", "CACerts":
      "-----BEGIN CERTIFICATE-----)"
              + ca + "\"}");
    return log->count("follow u-1");
  };
  CHECK(put("one") == 1);
  CHECK(put("one") == 1);
  CHECK(put("two") == 2);
}

TEST_CASE_METHOD(runner_world,
                 "a controller follows once the channel that is meant is there",
                 "[actors][controller]") {
  lead(1, 1);
  put_audit();
  CHECK(log->count("follow u-1") == 0);
  put_channel("orders", 1, 1, false);
  CHECK(log->count("follow u-1") == 0);
  put_channel("orders", 1, 1);
  CHECK(log->count("follow u-1") == 1);
  put_audit();
  CHECK(log->count("follow u-1") == 1);
  put_audit("", R"({"eventd.dev/paused": "true"})");
  CHECK(log->count("follow u-1 paused") == 1);
}

TEST_CASE_METHOD(runner_world, "a node that lags finds a new subscription",
                 "[actors][controller]") {
  lead(0, 2);
  lead(1, 1);
  auto found
    = ask<subscription_actor>(atom::lookup_v, std::string{"prod/audit"});
  put_channel("orders", 1, 1);
  put_audit();
  apply_awaited();
  CHECK(found.code() == ec::none);
}

TEST_CASE_METHOD(runner_world,
                 "many subscriptions hold up neither a log nor a request",
                 "[actors][controller]") {
  put_channel("orders", 1, 0);
  put_channel("bills", 2, 1);
  std::vector<std::string> numbers;
  for (size_t i = 0; i < 6 * subscription_starts_max; ++i) {
    const auto& n = numbers.emplace_back(std::to_string(1'000 + i));
    auto made = tests::subscription();
    made["metadata"].get_object()["name"] = "audit" + n;
    made["metadata"].get_object()["uid"] = n;
    change(audit_key + n, json::serialize(made));
  }
  for (auto shard : {shard_id{0}, shard_id{1}}) {
    map->set(shard, 1);
    caf::anon_send(controller, atom::lead_v, shard, uint64_t{1});
  }
  ask<subscription_actor>(atom::lookup_v, "prod/audit" + numbers.back());
  auto step = [&](const std::string& what) {
    return std::ranges::find(log->steps, what) - log->steps.begin();
  };
  auto late = step("follow " + numbers[numbers.size() - 2]);
  CHECK(step("open bills") < late);
  CHECK(step("follow " + numbers.back()) < late);
  for (const auto& n : numbers)
    CHECK(log->count("follow " + n) == 1);

  object_query page{&subscription_kind, "", "", false};
  page.limit = 2;
  page.chosen = ask<object_list>(atom::find_v, page).value().objects;
  page.statistics = true;
  CHECK(ask<object_list>(atom::find_v, page).value().statistics != nullptr);
  CHECK(log->prefixes
        == std::vector<std::string>{"prod/audit1000 ", "prod/audit1001 "});
}

TEST_CASE_METHOD(runner_world,
                 "a node without its objects answers no empty list",
                 "[actors][controller]") {
  object_query all{&subscription_kind, "", "", false};
  CHECK(ask<object_list>(atom::find_v, all).code() == ec::not_leader);
  put_audit();
  CHECK(ask<object_list>(atom::find_v, all).value().objects.size() == 1);
}
