// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/core.hpp"

#include <memory>
#include <set>
#include <string>
#include <vector>

#include <boost/json/serialize.hpp>

#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

TEST_CASE("objects are spread over the shards by name, always alike",
          "[actors][controller][core]") {
  controller_core core;
  core.replicas.resize(8);
  CHECK(core.home_of("prod", "tick") == core.home_of("prod", "tick"));
  std::set<shard_id> used;
  for (int i = 0; i < 100; ++i)
    used.insert(core.home_of("prod", std::to_string(i)));
  CHECK(used.size() == 8);
}

TEST_CASE("a continuation runs only in the term in which it was made",
          "[actors][controller][core]") {
  controller_core core;
  int sum = 0;
  auto add = core.in_term<int>([&sum](int x) { sum += x; });
  add(1);
  ++core.term;
  add(2);
  CHECK(sum == 1);
}

TEST_CASE("objects that share a log share their users",
          "[actors][controller][core]") {
  controller_core core;
  auto audit = subscription_kind.key("prod", "audit");
  core.table.put(
    audit,
    std::make_shared<const std::string>(json::serialize(tests::subscription())),
    1);
  auto users = [&core](const char* version, const char* name) {
    const auto* kind = kind_of_manifest(version, name);
    return core.users_of({kind->key("prod", "orders"), kind, nullptr});
  };
  CHECK(users("messaging.knative.dev/v1", "Channel") == std::vector{audit});
  CHECK(users("messaging.knative.dev/v1", "InMemoryChannel")
        == std::vector{audit});
  CHECK(users("eventing.knative.dev/v1", "Broker").empty());
}

} // namespace eventd::actors
