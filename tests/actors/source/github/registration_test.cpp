// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/github/registration.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/object/document.hpp"

/// Other tests use the same short names, so these have their own namespace.
namespace eventd::actors::registrations {

namespace {

const std::string hooks = "https://api.github.com/repos/octo/hello/hooks";
const std::string own_url = "https://events.example/prod/githubsources/octo";

std::shared_ptr<webhook_registration> wanted() {
  return std::make_shared<webhook_registration>(
    webhook_registration{"https://api.github.com",
                         "t0ken",
                         own_url,
                         {"octo", "hello", {"push", "issues"}, "hush"}});
}

/// Describes a step of the reader, such as "GET https://…".
std::string call_of(const source_step& step) {
  if (const auto* request = std::get_if<host_request>(&step))
    if (const auto* call = std::get_if<http_call>(request))
      return call->method + ' ' + call->url;
  if (std::holds_alternative<emit_events>(step))
    return "emit";
  return std::holds_alternative<give_up>(step) ? "give up" : "sleep";
}

std::string body_of(const source_step& step) {
  return std::get<http_call>(std::get<host_request>(step)).body;
}

http_reply reply(int32_t status, std::string body = {}) {
  return {status, {}, std::move(body), true};
}

/// Returns the steps of the reader when GitHub gives these answers in order.
std::vector<std::string> calls_of(source_reader& reader,
                                  const std::vector<http_reply>& replies) {
  std::vector<std::string> calls;
  for (const auto& x : replies) {
    calls.push_back(call_of(reader.next(0)));
    reader.take(x);
  }
  calls.push_back(call_of(reader.next(0)));
  return calls;
}

using call_list = std::vector<std::string>;

} // namespace

TEST_CASE("a webhook is created once, and restored later", "[source][github]") {
  auto reader = make_registration(wanted(), {});
  CHECK(call_of(reader->next(0)) == "GET " + hooks + "?per_page=100");
  reader->take(reply(200, R"([{"id":1,"config":{"url":"https://other"}}])"));
  auto create = reader->next(0);
  CHECK(call_of(create) == "POST " + hooks);
  auto body = parse_document(body_of(create));
  REQUIRE(body.has_value());
  CHECK(string_at(*body, "config.url") == own_url);
  CHECK(string_at(*body, "config.secret") == "hush");
  CHECK(string_at(*body, "config.content_type") == "json");
  CHECK(body->at("events") == json::array{"push", "issues"});
  reader->take(reply(201, R"({"id":12})"));
  auto stored = std::get<emit_events>(reader->next(0));
  CHECK(stored.events.empty());
  CHECK(stored.marks == source_marks{{"webhook", hooks + "/12"}});
  auto due_ms = std::get<sleep_until>(reader->next(0)).at_ms;
  CHECK(call_of(reader->next(due_ms - 1)) == "sleep");
  CHECK(call_of(reader->next(due_ms)) == "PATCH " + hooks + "/12");
  reader->take(reply(404));
  CHECK(call_of(reader->next(due_ms)) == "GET " + hooks + "?per_page=100");
}

TEST_CASE("a webhook that is there is used again", "[source][github]") {
  auto found = R"([{"id":3,"config":{"url":")" + own_url + R"("}}])";
  struct row {
    std::string mark;
    std::vector<http_reply> replies;
    call_list calls;
  };
  const row table[]{
    {"",
     {reply(200, found), reply(200, R"({"id":3})")},
     {"GET " + hooks + "?per_page=100", "PATCH " + hooks + "/3", "emit"}},
    {hooks + "/3", {reply(200, "{}")}, {"PATCH " + hooks + "/3", "sleep"}},
    // The source was for another repository before.
    {"https://api.github.com/repos/octo/old/hooks/2",
     {reply(200, "[]"), reply(204)},
     {"GET " + hooks + "?per_page=100",
      "DELETE https://api.github.com/repos/octo/old/hooks/2", "POST " + hooks}},
    // The repository had another name before.
    {"https://api.github.com/repos/octo/old/hooks/3",
     {reply(200, found), reply(200, "{}")},
     {"GET " + hooks + "?per_page=100", "PATCH " + hooks + "/3", "emit"}},
    // The token is not for that server.
    {"https://github.example/repos/octo/old/hooks/2",
     {reply(200, "[]")},
     {"GET " + hooks + "?per_page=100", "POST " + hooks}},
  };
  for (const auto& x : table) {
    INFO(x.mark);
    source_marks marks;
    if (!x.mark.empty())
      marks["webhook"] = x.mark;
    CHECK(calls_of(*make_registration(wanted(), marks), x.replies) == x.calls);
  }
}

TEST_CASE("a webhook of an organization is in its own place",
          "[source][github]") {
  auto of = wanted();
  of->rules.repository = "";
  CHECK(call_of(make_registration(of, {})->next(0))
        == "GET https://api.github.com/orgs/octo/hooks?per_page=100");
}

TEST_CASE("a source says why its webhook cannot be set up",
          "[source][github]") {
  struct row {
    const char* reason;
    int32_t status;
  };
  const row table[]{
    {"Unauthorized", 401},  {"Forbidden", 403},     {"Forbidden", 404},
    {"WebhookFailed", 422}, {"WebhookFailed", 301}, {"WebhookFailed", 500},
    {"RateLimited", 429},
  };
  for (const auto& x : table) {
    INFO(x.status);
    auto reader = make_registration(wanted(), {});
    reader->next(0);
    reader->take(reply(x.status, R"({"message":"Not today"})"));
    auto why = std::get<give_up>(reader->next(0));
    CHECK(why.reason == x.reason);
    CHECK_FALSE(why.is_final);
    CHECK(why.message.find("Not today") != std::string::npos);
    CHECK(why.message.find("t0ken") == std::string::npos);
  }
  auto unknown = wanted();
  unknown->url = "";
  auto why = std::get<give_up>(make_registration(unknown, {})->next(0));
  CHECK(why.reason == "NoPublicURL");
  CHECK(why.message.find("--public-url") != std::string::npos);
}

TEST_CASE("a rate limit is waited for, and the token is not blamed",
          "[source][github]") {
  struct row {
    header_list headers;
    const char* body = "";
    int64_t pause_ms = 0;
  };
  const row table[]{
    {{{"retry-after", "90"}}, "", 90'000},
    {{{"x-ratelimit-remaining", "0"}, {"x-ratelimit-reset", "1500"}},
     "",
     500'000},
    {{}, R"({"message":"You have exceeded a secondary rate limit."})", 60'000},
  };
  for (const auto& x : table) {
    auto reader = make_registration(wanted(), {});
    reader->next(0);
    reader->take(http_reply{403, x.headers, x.body, true});
    CHECK_FALSE(reader->is_at_work());
    auto why = std::get<give_up>(reader->next(1'000'000));
    CHECK(why.reason == "RateLimited");
    CHECK(why.pause_ms == x.pause_ms);
  }
}

TEST_CASE("the webhook of a renamed repository is kept and removed at its new "
          "place",
          "[source][github]") {
  const std::string moved = "https://api.github.com/repositories/7/hooks/3";
  auto redirect = [](const std::string& to) {
    return http_reply{307, {{"location", to}}, "", true};
  };
  auto reader = make_registration(wanted(), {{"webhook", hooks + "/3"}});
  SECTION("within the API") {
    CHECK(calls_of(*reader, {redirect(moved)}).back() == "PATCH " + moved);
    reader->take(reply(200, "{}"));
    auto marks = std::get<emit_events>(reader->next(0)).marks;
    CHECK(reader->take_warnings().count == 1);
    CHECK(remove_webhook(*wanted(), marks).value_or(http_call{}).url == moved);
  }
  SECTION("but not at another server") {
    CHECK(calls_of(*reader, {redirect("https://other.example/")}).back()
          == "give up");
  }
  SECTION("and not without end") {
    CHECK(calls_of(*reader, std::vector(4, redirect(moved))).back()
          == "give up");
  }
}

TEST_CASE("a source takes its webhook away, and no other", "[source][github]") {
  auto of = wanted();
  auto call = remove_webhook(*of, {{"webhook", hooks + "/12"}});
  REQUIRE(call.has_value());
  CHECK(call->method == "DELETE");
  CHECK(call->url == hooks + "/12");
  CHECK_FALSE(remove_webhook(*of, {}));
  CHECK_FALSE(
    remove_webhook(*of, {{"webhook", "https://api.github.com.evil/hooks/1"}}));
}

} // namespace eventd::actors::registrations
