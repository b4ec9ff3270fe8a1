// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/client.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>
#include <openssl/evp.h>

#include "actors/base/object/document.hpp"
#include "storage/model/base64.hpp"
#include "tests/actors/source/pubsub/test_key.hpp"

namespace eventd::actors::google_keys {

namespace {

/// Checks the signature of a token, and returns its claims.
json::object claims_of(const std::string& token) {
  auto first = token.find('.');
  auto second = token.rfind('.');
  REQUIRE(first < second);
  auto signature = *from_url_base64(token.substr(second + 1));
  CHECK(tests::is_signed_by_test_key(token.substr(0, second), signature));
  CHECK(*from_url_base64(token.substr(0, first))
        == R"({"alg":"RS256","typ":"JWT","kid":"key-1"})");
  return *parse_document(
    *from_url_base64(token.substr(first + 1, second - first - 1)));
}

} // namespace

TEST_CASE("a client uses its token until a minute before it expires",
          "[source][pubsub]") {
  pubsub_client client{"https://p.example/"};
  CHECK(client.call("GET", "a").url == "https://p.example/v1/a");
  CHECK_FALSE(client.take_token({{"expires_in", 600}}, 1'000));
  CHECK(client.needs_token(1'000));
  REQUIRE(
    client.take_token({{"access_token", "t"}, {"expires_in", 600}}, 1'000));
  CHECK(client.call("GET", "a").headers.back().second == "Bearer t");
  CHECK_FALSE(client.needs_token(540'999));
  CHECK(client.needs_token(541'000));
  client.drop_token();
  CHECK(client.needs_token(1'000));
}

TEST_CASE("a service account asks for a token with a signed claim",
          "[source][pubsub]") {
  auto key = read_google_key(tests::test_key_file("https://t.example/token"));
  REQUIRE(key.has_value());
  auto call = ask_for_token(*key, 1'700'000'000'999);
  CHECK(call.method == "POST");
  CHECK(call.url == "https://t.example/token");
  auto begin = call.body.find("&assertion=");
  REQUIRE(begin != std::string::npos);
  auto claims = claims_of(call.body.substr(begin + 11));
  CHECK(string_at(claims, "iss") == "eventd@shop.example");
  CHECK(string_at(claims, "aud") == "https://t.example/token");
  CHECK(number_at(claims, "iat") == 1'700'000'000);
  CHECK(number_at(claims, "exp") == 1'700'003'600);
  auto own = claims_of(own_token(*key, "https://pubsub.googleapis.com/", 0));
  CHECK(string_at(own, "sub") == "eventd@shop.example");
}

TEST_CASE("a file that is no key of a service account is refused",
          "[source][pubsub]") {
  auto good = *parse_document(tests::test_key_file(""));
  REQUIRE(read_google_key(json::serialize(good))->token_url
          == "https://oauth2.googleapis.com/token");
  auto without = [&](const char* member) {
    auto x = good;
    x.erase(member);
    return json::serialize(x);
  };
  auto cut = good;
  cut["private_key"] = "-----BEGIN PRIVATE KEY-----\nsecret\n";
  for (const auto& text :
       {std::string{}, std::string{"[]"}, without("client_email"),
        without("private_key"), json::serialize(cut)}) {
    auto key = read_google_key(text);
    REQUIRE_FALSE(key.has_value());
    CHECK(key.error().reason == "InvalidKey");
    CHECK(key.error().detail.find("secret") == std::string::npos);
  }
}

} // namespace eventd::actors::google_keys
