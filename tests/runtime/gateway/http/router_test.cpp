// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/router.hpp"

#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/channel_target.hpp"
#include "runtime/node/route_list.hpp"

using namespace eventd::runtime;

/// This has a name, because the files of a folder may be compiled as one.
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
         {"PUT", "/prod/githubsources/octo", "x",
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
    auto out = all_routes().route(x.method, x.target, x.host);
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
    // A session moves the result, and its views must stay valid.
    auto out = std::make_unique<routed>();
    *out = all_routes().route(x.method, x.target, "x");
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
    CHECK(all_routes().route("GET", target, "x").row->pattern.empty());
  }
  // A script whose variable for the name is empty.
  CHECK(all_routes()
          .route("DELETE", paths::channels + "/", "x")
          .row->pattern.empty());
}

TEST_CASE("a reserved first segment is never taken for a namespace",
          "[gateway][router]") {
  for (const char* word :
       {"v1", "v2-beta", "v3", "api", "apis", "openapi", "healthz", "livez",
        "readyz", "startupz", "metrics", "version", "console", "nats"}) {
    INFO(word);
    for (const char* rest : {"/orders", "/channels/orders"})
      CHECK_FALSE(all_routes()
                    .route("POST", std::string{"/"} + word + rest, "x")
                    .row->takes_events);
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
    auto out = all_routes().route("TRACE", target, "x");
    CHECK_FALSE(out.is_allowed);
    CHECK(out.row->methods == methods);
  }
}

TEST_CASE("a router knows only its own rows, and the first match counts",
          "[gateway][router]") {
  const std::vector<http_route> first{for_websockets({"/v1/a/{name}", "GET"}),
                                      {"/v1/a/b", "PUT"}};
  const std::vector<http_route> second{
    {"/v1/a/{name}", "POST"},
    for_publishers({"/{namespace}/{name}", "POST", {}, route_kinds::logs})};
  router own{{first, second}, {}};
  CHECK(own.route("GET", "/v1/a/b", "x", true).row->methods == "GET");
  CHECK(own.route("GET", "/v1/a/b", "x").row->methods == "PUT");
  CHECK(own.route("GET", "/v1/a/c", "x").row->methods == "POST");
  CHECK(own.route("GET", "/metrics", "x").row->pattern.empty());
}

TEST_CASE("the router and deliveries agree on the paths that take events",
          "[gateway][router]") {
  const std::vector<std::string> bases{"http://a"};
  std::istringstream paths{
    "/p/a /p/a/ /p/a? /p/a?x /p/a// /p//a //a /p / /p/channels/a /p/brokers/a "
    "/p/inmemorychannels/a/ /p/sequences/a /p/parallels/a /p/githubsources/a "
    "/p/groups/a /p/channels/a/b /v1/a /api/a /v1/channels/a"};
  for (std::string path; paths >> path;) {
    INFO(path);
    auto to = all_routes().route("POST", path, "");
    auto takes = to.row->takes_events && to.request.query.empty();
    auto target = eventd::actors::channel_target_of(bases[0] + path, bases);
    CHECK((target ? target->key : "") == (takes ? to.request.key : ""));
  }
}
