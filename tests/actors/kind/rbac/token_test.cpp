// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/rbac/token.hpp"

#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

TEST_CASE("the description of a token cannot be changed", "[kind][rbac]") {
  auto with = [](const char* account) {
    return json::object{{"spec", {{"serviceAccount", account}}}};
  };
  auto current = with("shop");
  CHECK(token_kind.admit(with("shop"), &current));
  CHECK(token_kind.admit(with("admin"), &current).error()
        == ec::immutable_field);
}

} // namespace eventd::actors
