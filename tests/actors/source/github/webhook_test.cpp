// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/github/webhook.hpp"

#include <algorithm>

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

constexpr int64_t delivered_ms = 1'767'323'045'678; // 2026-01-02T03:04:05.678Z

constexpr std::string_view issue
  = R"({"action":"opened","issue":{"number":7},)"
    R"("repository":{"name":"Hello","full_name":"Octo/Hello",)"
    R"("owner":{"login":"Octo"}},"sender":{"login":"cat"}})";

webhook_rules rules_of(std::string repository = "hello",
                       std::vector<std::string> types = {"issues"}) {
  return {"octo", std::move(repository), std::move(types), "hush"};
}

hook_request request_of(std::string body, std::string event = "issues") {
  auto signature = signature_of(body, "hush");
  return {{{"content-type", "application/json"},
           {"x-github-event", std::move(event)},
           {"x-github-delivery", "d-1"},
           {"x-hub-signature-256", std::move(signature)}},
          std::move(body)};
}

std::string attribute_of(const source_event& x, std::string_view name) {
  for (const auto& [key, value] : x.attributes)
    if (key == name)
      return value;
  return {};
}

} // namespace

TEST_CASE("a signature is the one of GitHub's documentation",
          "[source][github]") {
  CHECK(signature_of("Hello, World!", "It's a Secret to Everybody")
        == "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b0"
           "43e17");
}

TEST_CASE("a webhook's request becomes one event", "[source][github]") {
  auto answer
    = answer_webhook(rules_of(), request_of(std::string{issue}), delivered_ms);
  CHECK(answer.status == 202);
  REQUIRE(answer.events.size() == 1);
  const auto& event = answer.events[0];
  CHECK(event.id == "d-1");
  CHECK(event.source == "https://github.com/octo/hello");
  CHECK(event.type == "dev.knative.source.github.issues");
  CHECK(event.data == issue);
  CHECK(attribute_of(event, "subject") == "7");
  CHECK(attribute_of(event, "action") == "opened");
  CHECK(attribute_of(event, "datacontenttype") == "application/json");
  CHECK(attribute_of(event, "time") == "2026-01-02T03:04:05.678Z");
}

TEST_CASE("a form has the same event as JSON", "[source][github]") {
  auto request
    = request_of("a=b&payload=%7B%22zen%22%3A%22a+b%2Bc%22%7D&c=d", "ping");
  request.headers[0].second = "application/x-www-form-urlencoded; charset=utf8";
  auto answer = answer_webhook(rules_of(), request, delivered_ms);
  REQUIRE(answer.events.size() == 1);
  CHECK(answer.events[0].data == R"({"zen":"a b+c"})");
}

TEST_CASE("a source takes the events that it is for", "[source][github]") {
  struct row {
    webhook_rules rules;
    const char* event = "";
    const char* origin = ""; ///< The origin in the payload.
    int status = 0;
    size_t events = 0;
  };
  const auto* hello = R"({"repository":{"full_name":"OCTO/Hello"}})";
  const auto* other = R"({"repository":{"full_name":"octo/hello2"}})";
  const auto* wrong = R"({"repository":{"full_name":"octo2/hello"}})";
  const auto* owner = R"({"organization":{"login":"octo"}})";
  const row table[]{
    {rules_of(), "issues", hello, 202, 1},
    {rules_of(), "issues", other, 403, 0},
    {rules_of(), "issues", wrong, 403, 0},
    {rules_of(), "issues", owner, 202, 1},
    {rules_of(), "issues", "{}", 202, 1},
    {rules_of(""), "issues", other, 202, 1},
    {rules_of(""), "issues", wrong, 403, 0},
    {rules_of(), "push", hello, 200, 0},
    {rules_of("", {"*"}), "push", hello, 202, 1},
    {rules_of(), "ping", hello, 202, 1},
    {rules_of(), "ping", wrong, 403, 0},
  };
  for (const auto& x : table) {
    INFO(x.event << " of " << x.origin << " for " << x.rules.origin());
    auto answer
      = answer_webhook(x.rules, request_of(x.origin, x.event), delivered_ms);
    CHECK(answer.status == x.status);
    CHECK(answer.events.size() == x.events);
  }
}

TEST_CASE("a repository or organization that was renamed is known by its id",
          "[source][github]") {
  auto push = [](int id, const std::string& name) {
    auto member = R"({"id":)" + std::to_string(id);
    return request_of(R"({"repository":)" + member + R"(,"owner":)" + member
                      + R"(},"full_name":")" + name + "\"}}");
  };
  for (const auto& rules : {rules_of(), rules_of("")}) {
    auto marks = answer_webhook(rules, push(71, "octo/hello"), 0).marks;
    auto renamed = answer_webhook(rules, push(71, "cat/shop"), 0, marks);
    REQUIRE(renamed.events.size() == 1);
    CHECK(renamed.events[0].source == github_event_source(rules));
    CHECK(renamed.warning.find("is called cat") != std::string::npos);
    auto again = answer_webhook(rules, push(71, "cat/shop"), 0, renamed.marks);
    CHECK(again.status == 202);
    CHECK(again.warning == "");
    CHECK(answer_webhook(rules, push(7, "cat/shop"), 0, marks).status == 403);
    // The user has named another repository since.
    CHECK(
      answer_webhook(rules_of("other"), push(71, "cat/shop"), 0, marks).status
      == 403);
  }
}

TEST_CASE("a request that GitHub did not make has no event",
          "[source][github]") {
  auto good = request_of(std::string{issue});
  REQUIRE(answer_webhook(rules_of(), good, delivered_ms).status == 202);
  auto with = [&](size_t header, std::string value) {
    auto x = good;
    x.headers[header].second = std::move(value);
    return x;
  };
  auto other_body = good;
  other_body.body += ' ';
  auto digits = good.headers[3].second;
  struct row {
    hook_request request;
    int status = 0;
  };
  const row table[]{
    {other_body, 401},
    {with(3, signature_of(issue, "other")), 401},
    {with(3, "sha256="), 401},
    {with(3, digits.substr(0, digits.size() - 1)), 401},
    {with(3, digits + "0"), 401},
    {with(3, digits.substr(7)), 401},
    {with(3, ""), 400},
    {with(1, ""), 400},
    {with(2, ""), 400},
    {with(2, "a b"), 400},
    {with(0, "application/x-www-form-urlencoded"), 400},
    {request_of("[]"), 400},
    {request_of("{"), 400},
    {{}, 400},
  };
  for (const auto& x : table) {
    auto answer = answer_webhook(rules_of(), x.request, delivered_ms);
    INFO(answer.message);
    CHECK(answer.status == x.status);
    CHECK(answer.events.empty());
    CHECK_FALSE(answer.message.empty());
    CHECK(answer.message.find("hush") == std::string::npos);
    CHECK(answer.message.find(digits.substr(7)) == std::string::npos);
  }
}

} // namespace eventd::actors
