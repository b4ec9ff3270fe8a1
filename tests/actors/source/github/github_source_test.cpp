// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>

#include "actors/source/github/registration.hpp"
#include "actors/source/github/webhook.hpp"
#include "actors/source/kinds.hpp"
#include "storage/model/base64.hpp"
#include "tests/actors/kind/admission.hpp"

/// Other tests use the same short names, so these have their own namespace.
namespace eventd::actors::github_objects {

namespace {

const std::string rest
  = R"("secretToken":{"secretKeyRef":{"name":"github","key":"secret"}},)"
    R"("sink":{"uri":"http://shop.example/"})";

std::string spec(const std::string& members) {
  return R"("spec":{)" + members + ',' + rest + '}';
}

/// Returns a context with the Secret `github` and its keys `secret` and
/// `token`.
source_context context_of(std::string public_url) {
  source_context in;
  in.public_url = std::move(public_url);
  in.find = [](const reference& x) -> std::optional<json::object> {
    if (x.kind != "Secret" || x.namespace_name != "prod" || x.name != "github")
      return {};
    return json::object{{"data",
                         {{"secret", to_base64("hush\n")},
                          {"token", to_base64("t0ken")},
                          {"nothing", ""}}}};
  };
  return in;
}

json::object source_of(const std::string& members,
                       const resource_kind& kind = github_source_kind) {
  return tests::object_of(
    kind, spec(R"("ownerAndRepository":"octo/hello","eventTypes":["push"])"
               + members));
}

const std::string with_token
  = R"(,"accessToken":{"secretKeyRef":{"name":"github","key":"token"}})";

/// Returns the URL that the source registers at GitHub.
std::string told_url(const source_plan& plan) {
  auto readers = plan.begin({}, 0);
  REQUIRE(readers.size() == 1);
  readers[0]->next(0);
  readers[0]->take(http_reply{200, {}, "[]", true});
  auto step = readers[0]->next(0);
  auto call = std::get<http_call>(std::get<host_request>(step));
  return std::string{string_at(*parse_document(call.body), "config.url")};
}

} // namespace

TEST_CASE("a GitHubSource names an owner, events and a secret",
          "[source][github]") {
  auto accepted = std::vector<std::string>{
    spec(R"("ownerAndRepository":"octo/rest.js","eventTypes":["push"])"),
    spec(R"("ownerAndRepository":"octo","eventTypes":["*"],"secure":true)"),
    spec(R"("ownerAndRepository":"octo","eventTypes":["push"],)"
         R"("githubAPIURL":"https://github.example/api/v3/")"),
  };
  std::vector<const char*> texts;
  texts.reserve(accepted.size());
  for (const auto& x : accepted)
    texts.push_back(x.c_str());
  tests::check_accepted(github_source_kind, texts);
  struct row {
    std::string members;
    const char* field;
  };
  const row refused[]{
    {spec(R"("eventTypes":["push"])"), "spec.ownerAndRepository"},
    {spec(
       R"("ownerAndRepository":"https://github.com/a/b","eventTypes":["x"])"),
     "spec.ownerAndRepository"},
    {spec(R"("ownerAndRepository":"a/..","eventTypes":["x"])"),
     "spec.ownerAndRepository"},
    {spec(R"("ownerAndRepository":"a/b","eventTypes":[])"), "spec.eventTypes"},
    {spec(R"("ownerAndRepository":"a/b","eventTypes":["x"],)"
          R"("githubAPIURL":"github.example")"),
     "spec.githubAPIURL"},
    {spec(R"("ownerAndRepository":"a/b","eventTypes":["x"],)"
          R"("accessToken":{"secretKeyRef":{"name":"github"}})"),
     "spec.accessToken.secretKeyRef.key"},
    {R"("spec":{"ownerAndRepository":"a/b","eventTypes":["x"],)"
     R"("sink":{"uri":"http://shop.example/"}})",
     "spec.secretToken"},
  };
  for (const auto& x : refused)
    tests::check_refused(github_source_kind, {{x.members.c_str(), x.field}});
}

TEST_CASE("a GitHubSource of 2019 has the reference itself as its sink",
          "[source][github]") {
  const char* text
    = R"("spec":{"ownerAndRepository":"octo","eventTypes":["pull_request"],)"
      R"("accessToken":{"secretKeyRef":{"name":"a","key":"b"}},)"
      R"("secretToken":{"secretKeyRef":{"name":"a","key":"c"}},)"
      R"("sink":{"apiVersion":"v1","kind":"Service","name":"shop"}})";
  tests::check_accepted(old_github_source_kind, {text});
}

TEST_CASE("a GitHubSource checks signatures with the value of its Secret",
          "[source][github]") {
  auto plan = github_source_kind.read_source(source_of(""), context_of(""));
  REQUIRE(plan.has_value());
  CHECK((*plan)->begin({}, 0).empty());
  CHECK((*plan)->attributes
        == std::vector<std::pair<std::string, std::string>>{
          {"dev.knative.source.github.push", "https://github.com/octo/hello"}});
  hook_request request{{{"X-GitHub-Event", "push"},
                        {"X-GitHub-Delivery", "d"},
                        {"X-Hub-Signature-256", signature_of("{}", "hush")}},
                       "{}"};
  CHECK((*plan)->receive(request, {}, 0).events.size() == 1);
}

TEST_CASE("GitHub is told the public URL of the source", "[source][github]") {
  struct row {
    const char* members;
    const char* public_url;
    const char* url;
  };
  const row table[]{
    {"", "https://events.example/",
     "https://events.example/prod/githubsources/shop"},
    {R"(,"secure":false)", "https://events.example/a",
     "http://events.example/a/prod/githubsources/shop"},
    {R"(,"secure":true)", "http://events.example",
     "https://events.example/prod/githubsources/shop"},
  };
  for (const auto& x : table) {
    auto plan = github_source_kind.read_source(
      source_of(with_token + x.members), context_of(x.public_url));
    REQUIRE(plan.has_value());
    CHECK(told_url(**plan) == x.url);
  }
}

TEST_CASE("a GitHubSource says which Secret it misses", "[source][github]") {
  struct row {
    const char* name;
    const char* key;
    const char* word;
  };
  const row table[]{
    {"other", "token", "'other'"},
    {"github", "tokn", "'tokn'"},
    {"github", "nothing", "empty"},
  };
  for (const auto& x : table) {
    auto object
      = source_of(R"(,"accessToken":{"secretKeyRef":{"name":")"
                  + std::string{x.name} + R"(","key":")" + x.key + R"("}})");
    auto plan = github_source_kind.read_source(object, context_of(""));
    REQUIRE_FALSE(plan.has_value());
    CHECK(plan.error().reason == "SecretNotFound");
    CHECK(plan.error().detail.find(x.word) != std::string::npos);
  }
}

} // namespace eventd::actors::github_objects
