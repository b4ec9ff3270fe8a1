// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/url.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;

TEST_CASE("a URL is taken apart for the connection and the request line",
          "[gateway][url]") {
  auto x = parse_http_url("http://sink.prod:8081/in%20box?a=b&c");
  REQUIRE(x.has_value());
  CHECK(x->host == "sink.prod");
  CHECK(x->port == 8081);
  CHECK(x->authority == "sink.prod:8081");
  CHECK(x->target == "/in%20box?a=b&c");
  CHECK(x->key() == "sink.prod:8081");
  CHECK(parse_http_url("http://sink")->target == "/");
  CHECK(parse_http_url("http://sink")->port == 80);
  CHECK(parse_http_url("http://sink?q")->target == "/?q");
  CHECK(parse_http_url("HTTP://[::1]:8080/")->host == "::1");
  CHECK(parse_http_url("http://[::1]:8080/")->authority == "[::1]:8080");
  CHECK_FALSE(x->is_tls);
  CHECK(parse_http_url("https://sink/")->is_tls);
  CHECK(parse_http_url("https://sink/")->port == 443);
  CHECK(parse_http_url("HTTPS://sink:8443/")->port == 8443);
}

TEST_CASE("percent escapes are decoded, and broken ones refused",
          "[gateway][url]") {
  CHECK(percent_decoded("ord%65rs%2F%c3%A9+") == "orders/\xc3\xa9+");
  for (const char* bad : {"%", "%4", "a%zz", "%%41"}) {
    INFO(bad);
    CHECK_FALSE(percent_decoded(bad));
  }
}

TEST_CASE("a URL that can not be called is refused", "[gateway][url]") {
  for (const char* bad :
       {"", "sink", "/path", "http:///x", "ftp://sink/", "http://user:pw@sink/",
        "http://sink/#part", "http://sink:0/", "http://sink:99999/",
        "http://si nk/", "http://sink/a b", "http://sink/\r\nX: y",
        "http://sink\r\nX: y/", "http://a%0d%0ab/", "http://a%00b/",
        "http://%20/", "http://a%7fb/"}) {
    INFO(bad);
    auto x = parse_http_url(bad);
    REQUIRE_FALSE(x.has_value());
    CHECK(x.error() == ec::invalid_request);
  }
}
