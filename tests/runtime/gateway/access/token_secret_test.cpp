// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/token_secret.hpp"

#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::access {

TEST_CASE("only a token Secret without a token is filled", "[access]") {
  const std::string type = R"("type": "kubernetes.io/service-account-token")";
  const std::vector<std::pair<std::string, std::string>> rows{
    {type, "ci"},
    {type + R"(, "data": null, "stringData": {"token": ""})", "ci"},
    {type + R"(, "data": {"token": "eA=="})", ""},
    {type + R"(, "stringData": {"token": "x"})", ""},
    {R"("type": "Opaque")", ""},
  };
  for (const auto& [fields, account] : rows) {
    INFO(fields);
    auto secret = actors::parse_document(R"({"metadata": {"annotations":
      {"kubernetes.io/service-account.name": "ci"}}, )"
                                         + fields + '}')
                    .value();
    CHECK(account_to_fill(secret) == account);
    fill_secret(secret, "any", "shop", "");
    CHECK(account_to_fill(secret) == "");
    CHECK(actors::string_at(secret, "data.token") == "YW55");
    CHECK(uid_in_secret(secret) == "");
  }
}

} // namespace eventd::runtime::access
