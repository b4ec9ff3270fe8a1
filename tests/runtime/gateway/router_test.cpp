// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/router.hpp"

#include <memory>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime;

/// Named, because the files of a folder may be compiled as one.
namespace paths {

const std::string publish = "/{namespace}/{name}";
const std::string v1 = "/v1/namespaces/{namespace}/{resource}/{name}/";
const std::string list = "/apis/{group}/{version}/namespaces/{namespace}"
                         "/{resource}";
const std::string channels
  = "/apis/messaging.knative.dev/v1/namespaces/prod/channels";

} // namespace paths

TEST_CASE("requests find their route by method, path and host",
          "[gateway][router]") {
  struct row {
    const char* method;
    std::string target;
    const char* host;
    std::string pattern; ///< Empty: it is refused, whatever the method.
    const char* key;
    bool is_allowed = true;
  };
  const char* kn = "orders-kn-channel.prod.svc.cluster.local";
  const char* old = "orders-channel.prod.svc.cluster.local:80";
  for (const auto& x : std::vector<row>{
         {"POST", "/prod/orders", "x", paths::publish, "prod/orders"},
         {"POST", "/prod/orders/", "x", paths::publish, "prod/orders"},
         {"POST", "/prod/orders?a=b", "x", paths::publish, "prod/orders"},
         {"OPTIONS", "/prod/orders", "x", paths::publish, "prod/orders"},
         {"GET", "/prod/orders", "x", paths::publish, "prod/orders", false},
         {"PUT", "/prod/orders", "x", paths::publish, "prod/orders", false},
         {"OPTION", "/prod/orders", "x", paths::publish, "prod/orders", false},
         {",", "/prod/orders", "x", paths::publish, "prod/orders", false},
         {"POST", "/prod/channels/orders", "x",
          "/{namespace}/{resource}/{name}", "prod/orders"},
         {"POST", "/prod/subscriptions/orders", "x", "", ""},
         {"POST", "/prod/githubsources/octo", "x",
          "/{namespace}/{resource}/{name}", "prod/octo"},
         {"GET", "/prod/githubsources/octo", "x",
          "/{namespace}/{resource}/{name}", "prod/octo", false},
         {"HEAD", "/healthz", "x", "/healthz", ""},
         {"HEA", "/healthz", "x", "/healthz", "", false},
         {"POST", "/", kn, paths::publish, "prod/orders"},
         {"POST", "/", old, paths::publish, "prod/orders"},
         {"POST", "/?x", "ORDERS-kn-channel.PROD.svc.cluster.local",
          paths::publish, "prod/orders"},
         {"OPTIONS", "*", kn, paths::publish, "prod/orders"},
         {"GET", "/", kn, paths::publish, "prod/orders", false},
         {"POST", "/", "localhost:8080", "", ""},
         {"GET", "/", "localhost:8080", "", ""},
         {"GET", "/prod", "x", "", ""},
         {"GET", "/healthz", kn, "/healthz", ""},
         {"POST", "/prod", "x", "", ""},
         {"POST", "/prod/", "x", "", ""},
         {"POST", "//orders", "x", "", ""},
         {"POST", "/prod/orders/more", "x", "", ""},
         {"POST", "/prod/orders//", "x", "", ""},
         {"GET", "/v1/namespaces/prod/channels/orders/events?from=3", "x",
          paths::v1 + "events", "prod/orders"},
         {"POST", "/v1/namespaces/prod/channels/orders/events", "x",
          paths::v1 + "events", "prod/orders", false},
         {"GET", "/v1/namespaces/prod/subscriptions/orders/events", "x", "",
          ""},
         {"GET", "/v1/namespaces/prod/channels//events", "x", "", ""},
         {"GET", "/v1/namespaces/prod/channels/orders", "x", "", ""},
         {"POST", "/v1/namespaces/prod/subscriptions/billing/pause", "x",
          paths::v1 + "pause", "prod/billing"},
         {"POST", "/v1/namespaces/prod/channels/orders/pause", "x", "", ""},
         {"POST", "/v1/namespaces/prod/subscriptions/billing/resume", "x",
          paths::v1 + "resume", "prod/billing"},
         {"POST", "/v1/namespaces/prod/subscriptions/billing/seek?to=4", "x",
          paths::v1 + "seek", "prod/billing"},
         {"GET", "/v1/namespaces/prod/subscriptions/billing/seek", "x",
          paths::v1 + "seek", "prod/billing", false},
         {"GET", "/v1/cluster", "x", "/v1/cluster", ""},
         {"POST", "/v1/cluster", "x", "/v1/cluster", "", false},
         {"GET", "/v1/clusters", "x", "", ""},
         {"POST", "/v1/cluster/nodes", "x", "/v1/cluster/nodes", ""},
         {"DELETE", "/v1/cluster/nodes", "x", "/v1/cluster/nodes", "", false},
         {"DELETE", "/v1/cluster/nodes/", "x", "", ""},
         {"POST", "/v1/cluster/nodes/4/promote", "x", "", ""},
         {"POST", "/v1/cluster/nodes/4/replace/x", "x", "", ""},
         {"POST", "/v1/cluster/nodesx", "x", "", ""},
         {"GET", "/metrics", "x", "/metrics", ""},
         {"POST", "/metrics", "x", "/metrics", "", false},
         {"POST", "/healthz/x", "x", "", ""},
         {"GET", paths::channels, "x", paths::list, ""},
         {"GET", paths::channels + "/", "x", paths::list, ""},
         {"GET", "/v1/a/b/c/d/e/f/g/h/i/j", "x", "", ""},
       }) {
    INFO(x.method << ' ' << x.target << " at " << x.host);
    auto out = route(x.method, x.target, x.host);
    CHECK(out.row->pattern == x.pattern);
    CHECK(out.is_allowed == x.is_allowed);
    CHECK(out.request.key == x.key);
  }
}

TEST_CASE("a request is described in the words of a Role",
          "[gateway][router]") {
  struct row {
    const char* method;
    std::string target;
    const char* verb;
    const char* resource; ///< With group and subresource.
    const char* space;
    const char* name;
  };
  for (const auto& x : std::vector<row>{
         {"POST", "/prod/orders", "create",
          "messaging.knative.dev/channels/events", "prod", "orders"},
         {"GET", "/v1/namespaces/prod/channels/orders/events", "get",
          "messaging.knative.dev/channels/events", "prod", "orders"},
         {"POST", "/v1/namespaces/prod/subscriptions/billing/seek", "create",
          "messaging.knative.dev/subscriptions/seek", "prod", "billing"},
         {"GET", paths::channels, "list", "messaging.knative.dev/channels/",
          "prod", ""},
         {"GET", "/apis/messaging.knative.dev/v1/channels", "list",
          "messaging.knative.dev/channels/", "", ""},
         {"POST", paths::channels, "create", "messaging.knative.dev/channels/",
          "prod", ""},
         {"GET", paths::channels + "/a", "get",
          "messaging.knative.dev/channels/", "prod", "a"},
         {"PUT", paths::channels + "/%61", "update",
          "messaging.knative.dev/channels/", "prod", "a"},
         {"PATCH", paths::channels + "/a", "patch",
          "messaging.knative.dev/channels/", "prod", "a"},
         {"DELETE", paths::channels + "/a", "delete",
          "messaging.knative.dev/channels/", "prod", "a"},
         {"GET", paths::channels + "/a/status", "get",
          "messaging.knative.dev/channels/status", "prod", "a"},
         {"DELETE", "/v1/cluster/nodes/4", "delete", "eventd.dev/nodes/", "",
          "4"},
         {"POST", "/v1/cluster/nodes/4/replace", "create",
          "eventd.dev/nodes/replace", "", "4"},
         {"GET", "/metrics", "get", "//", "", ""},
       }) {
    INFO(x.method << ' ' << x.target);
    // Moved, as a session does it: the texts stay valid.
    auto out = std::make_unique<routed>();
    *out = route(x.method, x.target, "x");
    REQUIRE(out->is_allowed);
    const auto& asked = out->request;
    CHECK(word_of(asked.verb) == x.verb);
    CHECK(std::string{asked.group} + '/' + std::string{asked.resource} + '/'
            + std::string{asked.subresource}
          == x.resource);
    CHECK(asked.namespace_name == x.space);
    CHECK(asked.name == x.name);
  }
}

TEST_CASE("the path of an object that cannot exist has no route",
          "[gateway][router]") {
  const std::string base = "/apis/messaging.knative.dev/v1";
  for (const auto& target : std::vector<std::string>{
         "/apisx/a/b/c", "/api/v1/nothings", base + "/namespaces/prod",
         base + "/namespaces//channels", paths::channels + "/orders/scale",
         paths::channels + "/orders/status/x", paths::channels + "//status",
         base + "/channels/orders", base + "/nothings",
         "/apis/messaging.knative.dev/v2/channels", paths::channels + "/ord%6",
         paths::channels + "/ord%2Fers"}) {
    INFO(target);
    CHECK(route("GET", target, "x").row->pattern.empty());
  }
  // A script whose variable for the name is empty.
  CHECK(route("DELETE", paths::channels + "/", "x").row->pattern.empty());
}

TEST_CASE("a reserved first segment is never taken for a namespace",
          "[gateway][router]") {
  for (const char* word :
       {"v1", "v2-beta", "v3", "api", "apis", "openapi", "healthz", "livez",
        "readyz", "startupz", "metrics", "version", "console", "nats"}) {
    INFO(word);
    for (const char* rest : {"/orders", "/channels/orders"})
      CHECK_FALSE(
        takes_events(*route("POST", std::string{"/"} + word + rest, "x").row));
  }
}

TEST_CASE("a wrong method is told which ones are right", "[gateway][router]") {
  struct row {
    std::string target;
    const char* methods;
  };
  for (const auto& [target, methods] : std::vector<row>{
         {"/prod/orders", "POST, OPTIONS"},
         {"/metrics", "GET, HEAD"},
         {"/v1/namespaces/a/channels/b/events", "GET"},
         {"/v1/cluster/nodes/4", "DELETE"},
         {paths::channels, "GET, POST, DELETE"},
         {paths::channels + "/a", "GET, PUT, PATCH, DELETE"},
         {paths::channels + "/a/status", "GET, PUT, PATCH"},
         {"/apis/messaging.knative.dev/v1/channels", "GET"},
       }) {
    INFO(target);
    auto out = route("TRACE", target, "x");
    CHECK_FALSE(out.is_allowed);
    CHECK(out.row->methods == methods);
  }
}

TEST_CASE("only the two cluster host forms name a channel",
          "[gateway][router]") {
  CHECK(channel_of_host("a-kn-channel.b.svc.cluster.local") == "b/a");
  CHECK(channel_of_host("a-kn-channel.b.svc.cluster.local:8080") == "b/a");
  CHECK(channel_of_host("a-channel.b.svc.cluster.local") == "b/a");
  for (const char* bad :
       {"", "a.b.svc.cluster.local", "a-kn-channel.b.svc",
        "-kn-channel.b.svc.cluster.local", "a-kn-channel..svc.cluster.local",
        "a-kn-channel.b.c.svc.cluster.local",
        "a-kn-channel.b.svc.cluster.local.evil.org"})
    CHECK_FALSE(channel_of_host(bad).has_value());
}
