// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/hook_text.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a webhook's request reaches another node as it was",
          "[source][hook_text]") {
  using namespace std::string_literals;
  const hook_request requests[]{
    {},
    {{{"X-Empty", ""}, {"X-Time", "12:30:00"}, {"X-Time", "again"}},
     "\0\xff\r\n"s},
  };
  for (const auto& x : requests) {
    auto read = decode_hook_request(encode(x));
    REQUIRE(read.has_value());
    CHECK(read->headers == x.headers);
    CHECK(read->body == x.body);
  }
}

TEST_CASE("a webhook's answer reaches another node without its events",
          "[source][hook_text]") {
  auto read = decode_hook_answer(
    encode(hook_answer{401, "the signature is wrong", {source_event{}}}));
  REQUIRE(read.has_value());
  CHECK(read->status == 401);
  CHECK(read->message == "the signature is wrong");
  CHECK(read->events.empty());
}

TEST_CASE("a webhook's text that is cut off is refused",
          "[source][hook_text]") {
  auto request = encode(hook_request{{{"A", "b"}}, "body"});
  auto answer = encode(hook_answer{});
  request.pop_back();
  answer.pop_back();
  CHECK(decode_hook_request(request).error() == ec::invalid_request);
  CHECK(decode_hook_answer(answer).error() == ec::invalid_request);
}

} // namespace eventd::actors
