// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/page_guard.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;

namespace {

using fields = std::vector<cloudevents::field>;
using texts = std::vector<std::string>;

const texts own{"http://127.0.0.1:8080", "http://localhost:8080"};
const texts allowed{"https://events.example.com"};

/// Returns the option that the refusal names, or nothing if the request passes.
std::string refusal(const fields& all, std::string_view host = "localhost:8080",
                    std::string_view method = "GET") {
  auto passed = page_guard(method, all, host, own, allowed);
  if (passed)
    return {};
  CHECK(passed.error() == ec::invalid_request);
  auto at = passed.error().detail.find("--");
  REQUIRE(at != std::string::npos);
  return passed.error().detail.substr(at);
}

tcp::endpoint at(const char* address, uint16_t port) {
  return {net::ip::make_address(address), port};
}

} // namespace

TEST_CASE("a node on loopback is known by every name of loopback",
          "[gateway][page_guard]") {
  CHECK(origins_of(at("127.0.0.1", 8080))
        == texts{"http://127.0.0.1:8080", "http://localhost:8080",
                 "http://[::1]:8080"});
  CHECK(origins_of(at("::1", 80))
        == texts{"http://[::1]", "http://localhost", "http://127.0.0.1"});
  CHECK(origins_of(at("127.0.0.9", 1)).front() == "http://127.0.0.9:1");
  CHECK(origins_of(at("10.1.2.3", 8080)) == texts{"http://10.1.2.3:8080"});
  CHECK(origins_of(at("::ffff:10.1.2.3", 8080))
        == texts{"http://10.1.2.3:8080"});
}

TEST_CASE("a browser is served by names that are known or lead nowhere else",
          "[gateway][page_guard]") {
  for (const char* host :
       {"localhost:8080", "LocalHost:8080", "127.0.0.1:8080", "localhost",
        "localhost:9000", "10.0.0.7:9000", "[::1]:8080", "[::1]",
        "events.example.com", "events.example.com:443"}) {
    INFO(host);
    CHECK(refusal({}, host).empty());
  }
  for (const char* host :
       {"evil.example:8080", "events.example.com:80", "events.example.com.evil",
        "127.0.0.1.evil.example", "localhost.evil.example:8080", "2130706433",
        "0x7f.1", ""}) {
    INFO(host);
    CHECK(refusal({}, host) == "--public-url http://" + std::string{host});
  }
}

TEST_CASE("a page behind a forwarded port is served only by that port",
          "[gateway][page_guard]") {
  fields page{{"Origin", "http://localhost:9000"}};
  CHECK(refusal(page, "localhost:9000").empty());
  CHECK_FALSE(refusal(page, "localhost:8080").empty());
  CHECK_FALSE(refusal(page, "127.0.0.1:9000").empty());
  page[0].value = "http://evil.example:9000";
  CHECK_FALSE(refusal(page, "evil.example:9000").empty());
}

TEST_CASE("a page is served where its origin is the node's own or allowed",
          "[gateway][page_guard]") {
  for (const char* origin :
       {"http://localhost:8080", "https://events.example.com"}) {
    INFO(origin);
    CHECK(refusal({{"Origin", origin}}).empty());
  }
  for (const char* origin :
       {"https://evil.example", "http://localhost:3000", "http://localhost",
        "https://localhost:8080", "http://events.example.com",
        "https://events.example.com.evil.example"}) {
    INFO(origin);
    CHECK(refusal({{"Origin", origin}})
          == "--allow-origin " + std::string{origin});
  }
  CHECK(refusal({{"Origin", "null"}}) == "--allow-origin and that address");
}

TEST_CASE("what another site embeds is refused, and a link is followed",
          "[gateway][page_guard]") {
  for (const char* site : {"cross-site", "same-site"}) {
    INFO(site);
    fields all{{"Sec-Fetch-Site", site}, {"Sec-Fetch-Dest", "image"}};
    CHECK_FALSE(refusal(all).empty());
    all[1].value = "iframe";
    CHECK_FALSE(refusal(all).empty());
    all[1].value = "document";
    CHECK(refusal(all).empty());
    CHECK_FALSE(refusal(all, "localhost:8080", "POST").empty());
  }
  for (const char* site : {"same-origin", "none"})
    CHECK(refusal({{"Sec-Fetch-Site", site}}).empty());
}
