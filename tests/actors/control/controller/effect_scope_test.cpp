// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/effect_scope.hpp"

#include <memory>
#include <set>
#include <string>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/control/controller/controller.hpp"
#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

TEST_CASE("a change concerns the nodes that run or use its object",
          "[resource][effect]") {
  controller_state state;
  auto& core = state.core;
  core.replicas.resize(8);
  uint64_t version = 0;
  auto put = [&](const std::string& key, const std::string& text) {
    core.table.put(key, std::make_shared<const std::string>(text), ++version);
    return key;
  };
  auto put_log = [&](const std::string& name, uint64_t shard) {
    auto made = tests::channel();
    made["metadata"].get_object()["name"] = name;
    made["status"] = {{"eventd", {{"id", shard}, {"shard", shard}}}};
    return put("channels.messaging.knative.dev/prod/" + name,
               json::serialize(made));
  };
  auto orders = put_log("orders", 3);
  auto answers = put_log("answers", 5);
  auto audit = put("subscriptions.messaging.knative.dev/prod/audit",
                   json::serialize(tests::subscription(
                     R"(, "reply": {"ref": {"kind": "Channel",
    "apiVersion": "messaging.knative.dev/v1", "name": "answers"}})")));
  const std::string pings = "pingsources.sources.knative.dev/prod/";
  auto ping = put(pings + "free", "{}");
  auto bound = put(pings + "bound", R"({"spec": {"nodeName": "2"}})");
  const std::string binding = "rolebindings.rbac.authorization.k8s.io/prod/x";
  const std::string config = kind_of_manifest("v1", "ConfigMap")->key("a", "b");
  struct row {
    std::string key;
    std::set<shard_id> shards;
    bool is_new;
    bool everywhere;
  };
  const row rows[]{
    {orders, {shard_id{3}}, false, false},
    {audit, {shard_id{3}}, true, false},
    {answers, {shard_id{3}, shard_id{5}}, false, false},
    {ping, {core.home_of("prod", "free")}, false, false},
    {pings + "gone", {core.home_of("prod", "gone")}, false, false},
    {bound, {}, false, true},
    {bound, {}, true, false},
    {binding, {}, true, true},
    {binding, {}, false, true},
    {config, {}, true, false},
    {config, {}, false, true},
  };
  for (const auto& x : rows) {
    INFO(x.key << (x.is_new ? ", new" : ""));
    effect_scope scope;
    scope.add(core, x.key, x.is_new);
    CHECK((scope.shards == x.shards));
    CHECK(scope.everywhere == x.everywhere);
  }
}

} // namespace eventd::actors
