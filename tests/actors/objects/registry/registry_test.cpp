// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/registry/registry.hpp"

#include <string>
#include <utility>

#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

using tests::check_refused;

TEST_CASE("the key of a log says whose it is", "[kind]") {
  for (auto [key, kind] : {std::pair{"a/b", "Channel"},
                           {"a/brokers", "Channel"},
                           {"a/queues/b", "Queue"},
                           {"a/brokers/b", "Broker"}}) {
    auto x = named_by(kind_role::log, key);
    REQUIRE(x.kind);
    CHECK(x.kind->name == kind);
    CHECK(run_key(*x.kind, x.namespace_name, x.name) == key);
  }
  for (const auto* key :
       {"", "a", "a//b", "a/channels/b", "a/triggers/b", "a/brokers/b/c"})
    CHECK(named_by(kind_role::log, key).kind == nullptr);
}

TEST_CASE("a kind is found by its URL, and a wrong URL lists the kinds",
          "[resource][kind]") {
  auto found = find_kind("messaging.knative.dev", "v1", "subscriptions");
  REQUIRE(found.has_value());
  CHECK((*found)->name == "Subscription");
  CHECK((*found)->key("prod", "a.b")
        == "subscriptions.messaging.knative.dev/prod/a.b");
  CHECK(kind_of_key("channels.messaging.knative.dev/a/b") == &channel_kind);
  for (const auto* kind : kinds())
    CHECK(kind_of_key(kind->key("a", "b")) == kind);
  for (const auto* key : {"widgets.eventing.knative.dev/a/b", "channels./a/b",
                          "secrets", "secrets/a/b", ""})
    CHECK(kind_of_key(key) == nullptr);
  for (auto plural : {"brokers", "Channel", "channel", ""}) {
    auto missing = find_kind("messaging.knative.dev", "v1", plural);
    check_refused(missing, ec::not_found, "");
    CHECK(missing.error().detail.find("messaging.knative.dev/v1/channels")
          != std::string::npos);
  }
  CHECK(find_kind("messaging.knative.dev", "v2", "channels").has_error());
}

} // namespace eventd::actors
