// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/jwt.hpp"

#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "storage/model/base64.hpp"

namespace eventd::runtime::access {

TEST_CASE("only the signer's key verifies an unchanged token", "[access]") {
  auto key = token_key::read(token_key::generate()).value();
  auto other = token_key::read(token_key::generate()).value();
  auto public_half = token_key::read(key.public_text()).value();
  const json::object claims{{"sub", "ann"}};
  auto text = key.sign(claims);
  auto token = read_token(text).value();
  CHECK(public_half.verify(token).value() == claims);
  CHECK(!other.verify(token));

  auto body = text.substr(text.find('.'));
  auto with_other_claims = text.substr(0, text.find('.') + 1)
                           + to_url_base64("{}") + text.substr(text.rfind('.'));
  for (const auto& changed : {with_other_claims, text + "AAAA",
                              to_url_base64(R"({"alg":"none"})") + body,
                              to_url_base64(R"({"alg":"HS256"})") + body})
    CHECK(!key.verify(read_token(changed).value()));
  for (const auto& broken :
       {std::string{"a.b"}, text.substr(0, text.rfind('.') + 1),
        to_url_base64(R"({"crit":["x"]})") + body})
    CHECK(!read_token(broken));
  CHECK(!token_key::read(R"({"kty":"oct","k":"c2VjcmV0"})"));
}

TEST_CASE("claims need the issuer, an audience and an expiry", "[access]") {
  const std::vector<std::pair<std::string, int64_t>> rows{
    {R"({"iss":"i","aud":"a","exp":7})", 7'000},
    {R"({"iss":"i","aud":["b","a"],"exp":7,"nbf":60})", 7'000},
    {R"({"iss":"i","aud":"a","exp":7,"nbf":61})", -1},
    {R"({"iss":"j","aud":"a","exp":7})", -1},
    {R"({"iss":"i","aud":"b","exp":7})", -1},
    {R"({"iss":"i","aud":"a","exp":1e300})", -1},
    {R"({"iss":"i","aud":"a"})", -1},
  };
  for (const auto& [text, end_ms] : rows) {
    INFO(text);
    auto end
      = check_claims(actors::parse_document(text).value(), "i", {"a"}, 0);
    CHECK((end ? *end : -1) == end_ms);
  }
}

} // namespace eventd::runtime::access
