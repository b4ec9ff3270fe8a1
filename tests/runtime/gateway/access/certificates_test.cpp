// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/certificates.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::access {

TEST_CASE("a certificate is for its hosts, and leads to its authority",
          "[access]") {
  auto signer = make_authority();
  auto made = make_certificate(signer, {"a.example", "127.0.0.1"}).value();
  CHECK(anchor_of(made.chain) == signer.chain);
  CHECK(certified_host(made.chain, {"b.example", "127.0.0.1"}) == "127.0.0.1");
  CHECK(certified_host(made.chain, {"b.example"}) == "a.example");
  signer.key = made.key;
  CHECK(make_certificate(signer, {"a.example"}).error() == ec::invalid_config);
}

} // namespace eventd::runtime::access
