// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/trust.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::access {

TEST_CASE("a token of another node counts once its key is known", "[access]") {
  auto key = token_key::read(token_key::generate()).value();
  auto who = identity_of("ann");
  who.expires_ms = 9'000;
  who.only_sink = "shop/orders";
  auto token = key.sign(claims_of(who));
  trust known;
  CHECK(known.identify(token, 0).error().reason == unknown_key);
  known.node_keys.emplace(published_name(key), key);
  auto found = known.identify(token, 0).value();
  CHECK(found->user == "ann");
  CHECK(found->expires_ms == 9'000);
  CHECK(found->only_sink == "shop/orders");
  CHECK(!found->is_master());
}

TEST_CASE("an issuer cannot name a user or group of eventd", "[access]") {
  auto key = token_key::read(token_key::generate()).value();
  trust known;
  known.oidc.audiences = {"a"};
  known.issuer_keys["i"] = {key};
  json::object claims{{"iss", "i"}, {"aud", "a"}, {"exp", 9}, {"sub", "ann"}};
  claims["groups"] = "system:masters";
  auto found = known.identify(key.sign(claims), 0).value();
  CHECK(found->user == "i#ann");
  CHECK(!found->is_master());
  claims["iss"] = claims["aud"] = own_issuer;
  CHECK(!known.identify(key.sign(claims), 0));
}

} // namespace eventd::runtime::access
