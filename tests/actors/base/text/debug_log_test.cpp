// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/debug_log.hpp"

#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;

TEST_CASE("a URL in the log has only its scheme and host", "[debug_log]") {
  for (auto [text, shown] :
       {std::pair{"no URL", "no URL"},
        {"to https://a:8/T0/key?x=1: refused", "to https://a:8: refused"},
        {"\"amqp://u:p@w@h/v\" and http://b#c", "\"amqp://h\" and http://b"},
        {"http://a?next=http://b/c", "http://a"},
        {"https:/a/key https//a/key", "https:/a https//a"},
        {"nats://u:p/w@h, u:p@h/v, jo@h", "nats://..., h, jo@h"},
        {"http://u:pw:h:80 http://[::1]:80/a", "http://u:... http://[::1]:80"},
        {"://", "://"}})
    CHECK(without_url_secrets(text) == shown);
}

TEST_CASE("the log leaves out a detail that may quote a body", "[debug_log]") {
  CHECK(loggable({ec::not_found, "no channel"}, true)
        == "not_found: no channel");
  CHECK(loggable({ec::invalid_request, "bad", "to"}) == "invalid_request: bad");
  CHECK(loggable({ec::invalid_request, "bad", "to"}, true)
        == "invalid_request: to");
  CHECK(loggable({ec::invalid_resource, "bad", "data.a"})
        == "invalid_resource: data.a");
  CHECK(loggable({ec::handler_error, "card 4242"}) == "handler-error");
}

TEST_CASE("a level that is off evaluates nothing, and a line is bounded text",
          "[debug_log]") {
  static std::vector<std::string> lines;
  debug_output
    = [](verbosity, std::string_view line) { lines.emplace_back(line); };
  auto calls = 0;
  log_verbosity = verbosity::debug;
  EVENTD_TRACE("{}", ++calls);
  EVENTD_DEBUG("{} {}", ++calls, "{}\xff");
  EVENTD_DEBUG("{}", std::string(5'000, 'a'));
  log_verbosity = verbosity::normal;
  EVENTD_DEBUG("{}", ++calls);
  CHECK(calls == 1);
  CHECK(lines
        == std::vector<std::string>{
          "1 {}?", std::string(debug_line_bytes_max, 'a') + "..."});
}
