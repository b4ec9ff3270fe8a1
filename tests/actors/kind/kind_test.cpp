// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/kind.hpp"

#include <utility>

#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

using tests::check_refused;

TEST_CASE("a manifest must be of the kind its URL names", "[resource][kind]") {
  auto admitted = [](const char* key, json::value x) {
    auto given = tests::channel();
    if (x.is_null())
      given.erase(key);
    else
      given[key] = std::move(x);
    return admit(channel_kind, given, nullptr);
  };
  CHECK(admitted("status", json::object{{"any", 1}}).has_value());
  CHECK(admitted("spec", nullptr).has_value());
  CHECK(admitted("apiVersion", "messaging.knative.dev/v1beta1").has_value());
  check_refused(admitted("apiVersion", nullptr), ec::invalid_resource,
                "apiVersion");
  check_refused(admitted("apiVersion", "messaging.knative.dev/v2"),
                ec::invalid_resource, "apiVersion");
  check_refused(admitted("kind", "Subscription"), ec::invalid_resource, "kind");
  check_refused(admitted("data", 1), ec::invalid_resource, "data");
}

} // namespace eventd::actors
