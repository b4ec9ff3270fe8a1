// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/pem.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "runtime/gateway/access/certificates.hpp"

namespace eventd::runtime {

TEST_CASE("one broken certificate spoils a PEM text", "[net][pem]") {
  auto made = access::make_authority();
  auto two = "a note\n" + made.chain + made.key + made.chain;
  CHECK(read_certificates(two).value().size() == 2);
  CHECK(read_certificates("").value().empty());
  CHECK(!read_certificates(made.chain + made.chain.substr(0, 100)).has_value());
  CHECK(read_private_key(two).get() != nullptr);
  CHECK(read_private_key(made.chain).get() == nullptr);
}

TEST_CASE("a certificate may be labelled as trusted", "[net][pem]") {
  auto text = access::make_authority().chain;
  for (std::string word : {"-BEGIN ", "-END "})
    text.insert(text.find(word) + word.size(), "TRUSTED ");
  CHECK(read_certificates(text).value().size() == 1);
}

} // namespace eventd::runtime
