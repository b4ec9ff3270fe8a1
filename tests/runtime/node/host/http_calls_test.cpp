// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/host/http_calls.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;

namespace {

result<std::string> wire_of(const actors::http_call& call) {
  return to_wire(call, *parse_http_url(call.url));
}

actors::http_call call_with(const std::string& name, const std::string& value) {
  actors::http_call call;
  call.url = "http://api.example:81/things?a=b";
  call.headers = {{name, value}};
  return call;
}

} // namespace

TEST_CASE("a request says who asks, whom, and how much it sends",
          "[runtime][source]") {
  auto call = call_with("Accept", "text/plain; a=\"b, c\"");
  call.method = "POST";
  call.body = "four";
  auto text = wire_of(call);
  REQUIRE(text.has_value());
  CHECK(text->starts_with("POST /things?a=b HTTP/1.1\r\n"));
  CHECK(text->ends_with("\r\n\r\nfour"));
  for (const auto* line :
       {"\r\nHost: api.example:81\r\n", "\r\nUser-Agent: eventd/",
        "\r\nContent-Length: 4\r\n", "\r\nAccept: text/plain; a=\"b, c\"\r\n"})
    CHECK(text->find(line) != std::string::npos);
}

TEST_CASE("a header that could become another message is refused by its name",
          "[runtime][source]") {
  struct {
    const char* name;
    std::string value;
  } const all[]{
    {"Authorization", "token a\r\nX-Other: b"},
    {"Authorization", "token a\n"},
    {"Authorization", std::string{"a\0b", 3}},
    {"X A", "b"},
    {"X-A:", "b"},
    {"", "b"},
    {"X-A\r\nX-B", "b"},
    {"Content-Length", "0"},
    {"transfer-encoding", "chunked"},
    {"HOST", "other.example"},
  };
  for (const auto& [name, value] : all) {
    INFO(name);
    auto text = wire_of(call_with(name, value));
    REQUIRE(text.has_error());
    CHECK(text.error() == ec::invalid_request);
    CHECK(text.error().field == name);
    // It may be a secret.
    CHECK(text.error().detail.find("token a") == std::string::npos);
  }
  auto call = call_with("Accept", "b");
  call.method = "GET / HTTP/1.1\r\nA: b";
  CHECK(wire_of(call).error() == ec::invalid_request);
}
