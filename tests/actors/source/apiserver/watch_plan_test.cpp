// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/watch_plan.hpp"

#include "tests/actors/kind/manifests.hpp"
#include "tests/actors/source/apiserver/watch_world.hpp"
#include "tests/fixtures/print.hpp"

namespace eventd::actors {

using namespace tests;

namespace {

source_context context_of(std::map<std::string, std::string> objects = {},
                          const std::string& cluster = "https://cluster") {
  source_context made;
  made.own_url = "http://127.0.0.1:8080";
  made.cluster.url = cluster;
  made.cluster.token = "own";
  made.cluster.token_file = "/run/token";
  made.cluster.trust.ca = "own CA";
  made.cluster.trust.certificate = "certificate";
  made.find = [objects = std::move(objects)](
                const reference& x) -> std::optional<json::object> {
    auto found = objects.find(x.kind + ' ' + x.namespace_name + '/' + x.name);
    if (found == objects.end())
      return {};
    return document(found->second);
  };
  return made;
}

constexpr auto account = R"({"secrets": [{"name": "other"}, {"name": "t"}]})";
// The token ends with a line break, as one from a file does.
constexpr auto secret = R"({"type": "kubernetes.io/service-account-token",
  "metadata": {"name": "t"},
  "data": {"token": "dG9rZW4K", "ca.crt": "Q0E="}})";

} // namespace

TEST_CASE("a ServiceAccount with a token is used in place of the configuration",
          "[source][apiserver][plan]") {
  auto access
    = access_of(context_of({{"ServiceAccount shop/a", account},
                            {"Secret shop/other", R"({"type": "Opaque"})"},
                            {"Secret shop/t", secret}}),
                "shop", "a");
  REQUIRE(access);
  CHECK(access->api.url == "https://cluster");
  CHECK(access->api.token == "token");
  CHECK(access->api.token_file.empty());
  CHECK(access->api.trust.ca == "CA");
  CHECK(access->api.trust.certificate.empty());
  CHECK(access->account == "the ServiceAccount a");
  for (const auto& objects : std::vector<std::map<std::string, std::string>>{
         {}, {{"ServiceAccount shop/a", "{}"}}}) {
    // It does not get the rights of the configuration.
    auto named = access_of(context_of(objects), "shop", "a");
    REQUIRE(named.has_error());
    CHECK(named.error().reason == "TokenNotFound");
    auto own = access_of(context_of(objects), "shop", "");
    CHECK(own->api.token == "own");
    CHECK(own->api.trust.certificate == "certificate");
  }
  auto empty
    = access_of(context_of({{"ServiceAccount shop/a", account},
                            {"Secret shop/t",
                             R"({"type": "kubernetes.io/service-account-token",
                     "metadata": {"name": "t"}})"}}),
                "shop", "a");
  CHECK(empty.error().reason == "SecretNotComplete");
}

TEST_CASE("with no cluster configured, eventd's own API is watched",
          "[source][apiserver][plan]") {
  auto access = access_of(context_of({}, ""), "shop", "a");
  REQUIRE(access);
  CHECK(access->api.url == "http://127.0.0.1:8080");
  // Its events are the same on each node.
  auto source = [](const source_context& in) {
    auto plan = make_watch_plan(
      {pods_in_shop()}, document(R"({"metadata": {"namespace": "shop"}})"), in);
    REQUIRE(plan);
    return (*plan)->attributes.front().second;
  };
  auto own = context_of({}, "");
  CHECK(source(own) == "/apis");
  own.public_url = "https://events.example";
  CHECK(source(own) == "https://events.example");
}

TEST_CASE("each resource has a reader with marks of its own",
          "[source][apiserver][plan]") {
  auto plan = make_watch_plan(
    {pods_in_shop(), pods_in_shop()},
    document(R"({"metadata": {"namespace": "shop"}})"), context_of());
  REQUIRE(plan);
  source_marks marks{{"v1/Pod shop", "7 0"},
                     {"v1/Pod shop#2", "8 0"},
                     {"v1/Node *", "9 0"},
                     {"v1/Node */a", "uid"}};
  auto readers = (*plan)->begin(marks, 0);
  REQUIRE(readers.size() == 2);
  for (const auto* version : {"7", "8"}) {
    auto& reader = *readers[version == std::string_view{"7"} ? 0 : 1];
    reader.next(0);
    reader.take(http_reply{200, {}, watch_world::pods_of_core});
    reader.next(10'000);
    reader.take(http_reply{200, {}, page(9, {})});
    auto step = reader.next(10'000);
    auto call = std::get<http_call>(std::get<host_request>(step));
    CHECK(call.url.find("resourceVersion=" + std::string{version} + '&')
          != std::string::npos);
  }
  // The reader removes the marks of an earlier resource.
  readers[0]->take(http_reply{200, {}, change("ADDED", pod("a", 10)), false});
  auto update = std::get<emit_events>(readers[0]->next(20'000)).marks;
  CHECK(update.at("v1/Node *").empty());
  CHECK(update.at("v1/Node */a").empty());
  CHECK_FALSE(update.contains("v1/Pod shop#2"));
  CHECK((*plan)->attributes.front()
        == std::pair<std::string, std::string>{"dev.knative.apiserver.ref.add",
                                               "https://cluster"});
}

TEST_CASE("a version names its group, unless it is that of the core",
          "[source][apiserver][plan]") {
  for (const auto* good : {"v1", "apps/v1", "messaging.knative.dev/v1alpha1"})
    CHECK(is_api_version(good));
  for (const auto* bad : {"", "/v1", "apps/", "apps/v1/x", "../v1", "v1?a"})
    CHECK_FALSE(is_api_version(bad));
}

} // namespace eventd::actors
