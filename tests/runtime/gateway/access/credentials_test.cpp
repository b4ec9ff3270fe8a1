// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/credentials.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::access {

TEST_CASE("a request has at most one token, in a known form", "[access]") {
  struct row {
    std::vector<cloudevents::field> fields;
    std::string query;
    std::string token;
  };
  const auto protocols = "eventd.v1, " + std::string{token_protocol} + "dA";
  const std::vector<row> rows{
    {{}, "from=0", ""},
    {{{"authorization", "bearer  t"}}, "", "t"},
    {{{"Authorization", "Basic dTp0"}}, "", "t"},
    {{{"Sec-WebSocket-Protocol", protocols}}, "", "t"},
    {{}, "from=0&access_token=%74", "t"},
    {{{"Authorization", "Digest t"}}, "", "refused"},
    {{{"Authorization", "Bearer t"}}, "access_token=t", "refused"},
    {{}, "access_token=", "refused"},
  };
  for (const auto& x : rows) {
    INFO(&x - rows.data());
    auto made = read_credentials(x.fields, x.query);
    CHECK((made ? made->token() : "refused") == x.token);
  }
}

TEST_CASE("a token can be removed from a query", "[access]") {
  CHECK(without_token("a=1&access_token=t&b=2") == "a=1&b=2");
  CHECK(!without_token("a=1"));
}

} // namespace eventd::runtime::access
