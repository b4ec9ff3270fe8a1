// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Tries every route with every method: as a program, as an allowed web page,
// and as a foreign one.

#include <array>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"
#include "tests/runtime/node/gateway_fixture.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

/// "SSE" is a GET that wants server-sent events.
constexpr std::array<const char*, 7> methods{"GET",   "SSE",    "POST",   "PUT",
                                             "PATCH", "DELETE", "OPTIONS"};

struct row {
  std::string path;
  std::array<int, methods.size()> statuses; ///< For a program, by method.
};

const std::string apis = "/apis/messaging.knative.dev/v1";
const std::string v1 = "/v1/namespaces/prod/";

// The fakes behind the gateway create objects of no name, and know no others.
const std::vector<row> routes{
  {"/prod/orders", {405, 405, 202, 405, 405, 405, 200}},
  {"/prod/none", {405, 405, 404, 405, 405, 405, 404}},
  {"/", {404, 404, 400, 404, 404, 404, 400}},
  {v1 + "channels/orders/events", {200, 200, 405, 405, 405, 405, 405}},
  {v1 + "subscriptions/billing/pause", {405, 405, 200, 405, 405, 405, 405}},
  {v1 + "subscriptions/billing/resume", {405, 405, 200, 405, 405, 405, 405}},
  {v1 + "subscriptions/billing/seek?to=0", {405, 405, 200, 405, 405, 405, 405}},
  {apis, {200, 200, 405, 405, 405, 405, 405}},
  {apis + "/channels", {200, 200, 405, 405, 405, 405, 405}},
  {apis + "/channels?watch=1&timeoutSeconds=1",
   {200, 200, 405, 405, 405, 405, 405}},
  {apis + "/namespaces/prod/channels", {200, 200, 201, 405, 405, 200, 405}},
  {apis + "/namespaces/prod/channels/a", {404, 404, 405, 404, 404, 404, 405}},
  {apis + "/namespaces/prod/channels/a/status",
   {404, 404, 405, 404, 404, 405, 405}},
  {"/v1/cluster", {200, 200, 405, 405, 405, 405, 405}},
  {"/v1/cluster/nodes", {405, 405, 400, 405, 405, 405, 405}},
  {"/v1/cluster/nodes/2", {405, 405, 405, 405, 405, 200, 405}},
  {"/v1/cluster/nodes/2/replace", {405, 405, 200, 405, 405, 405, 405}},
  {"/healthz", {200, 200, 405, 405, 405, 405, 405}},
  {"/livez", {200, 200, 405, 405, 405, 405, 405}},
  {"/readyz/balancer", {200, 200, 405, 405, 405, 405, 405}},
  {"/readyz", {200, 200, 405, 405, 405, 405, 405}},
  {"/startupz", {200, 200, 405, 405, 405, 405, 405}},
  {"/metrics", {200, 200, 405, 405, 405, 405, 405}},
  {"/version", {200, 200, 405, 405, 405, 405, 405}},
  {"/v1/nothing", {404, 404, 404, 404, 404, 404, 404}},
};

const std::string app_origin = "https://app.example.com";

struct web_fixture : gateway_fixture {
  web_fixture() : gateway_fixture(runtime::web_config{{}, {app_origin}}) {
    objects->put(actors::kind_of(actors::kind_role::subscription), "prod",
                 "billing");
  }

  std::string host() const {
    return "127.0.0.1:" + std::to_string(gate->port());
  }

  /// Returns only the head of the answer, because the body may have no end.
  raw_answer head(const std::string& path, std::string method,
                  const std::string& fields) {
    std::string accept = "*/*";
    std::string type = "application/json";
    std::string body;
    if (method == "SSE") {
      method = "GET";
      accept = "text/event-stream";
    } else if (method == "PATCH") {
      type = "application/apply-patch+yaml";
    }
    if (method[0] == 'P' && path.find("/apis/") == 0)
      body = "{}";
    auto client = connect();
    client.send(method + ' ' + path + " HTTP/1.1\r\nAccept: " + accept
                + "\r\nce-specversion: 1.0\r\nce-id: 1\r\nce-source: /a\r\n"
                  "ce-type: a\r\nContent-Type: "
                + type + "\r\nContent-Length: " + std::to_string(body.size())
                + "\r\n" + fields + "\r\n" + body);
    return client.read_head();
  }
};

} // namespace

TEST_CASE_METHOD(web_fixture,
                 "every route answers every method, but to a page "
                 "only where the page is known",
                 "[gateway][page_guard]") {
  const auto own = "Host: " + host() + "\r\n";
  const auto page = own + "User-Agent: Mozilla/5.0\r\n";
  for (const auto& route : routes) {
    for (size_t i = 0; i < methods.size(); ++i) {
      INFO(methods[i] << ' ' << route.path);
      auto ask = [&](const std::string& fields) {
        return head(route.path, methods[i], fields);
      };
      auto status = route.statuses[i];
      auto program = ask("Host: proxy.example.com\r\n");
      CHECK(program.status == status);
      CHECK(program.header("vary").find("Origin") == std::string::npos);
      CHECK(ask(page).status == status);
      CHECK(ask(page + "Origin: http://" + host() + "\r\n").status == status);
      auto friendly = ask(page + "Origin: " + app_origin + "\r\n");
      CHECK(friendly.status == status);
      CHECK(friendly.header("access-control-allow-origin") == app_origin);
      for (const auto& foreign :
           {own + "Origin: https://evil.example\r\n", own + "Origin: null\r\n",
            own + "Sec-Fetch-Site: cross-site\r\n",
            std::string{"Host: evil.example\r\nUser-Agent: Mozilla/5.0\r\n"},
            std::string{"Host: evil.example\r\nUser-Agent: x\r\n"
                        "Accept-Language: en\r\n"},
            std::string{"Host: evil.example\r\n"
                        "Sec-Fetch-Site: same-origin\r\n"}}) {
        auto refused = ask(foreign);
        CHECK(refused.status == 403);
        CHECK(refused.header("access-control-allow-origin").empty());
      }
    }
  }
}

TEST_CASE_METHOD(web_fixture,
                 "every route answers the preflight of a known "
                 "page, and carries nothing out",
                 "[gateway][page_guard]") {
  for (const auto& route : routes) {
    INFO(route.path);
    auto ask = [&](const std::string& origin) {
      return head(route.path, "OPTIONS",
                  "Host: " + host() + "\r\nOrigin: " + origin
                    + "\r\nAccess-Control-Request-Method: PUT\r\n"
                      "Access-Control-Request-Headers: content-type,ce-id\r\n");
    };
    auto granted = ask(app_origin);
    CHECK(granted.status == 200);
    CHECK(granted.header("access-control-allow-origin") == app_origin);
    CHECK(granted.header("access-control-allow-headers")
          == "content-type,ce-id");
    CHECK(granted.header("access-control-allow-methods").find("PUT")
          != std::string::npos);
    CHECK(granted.header("access-control-allow-credentials") == "true");
    CHECK(granted.header("vary") == "Origin");
    auto refused = ask("https://evil.example");
    CHECK(refused.status == 403);
    CHECK(refused.header("access-control-allow-methods").empty());
  }
  CHECK(stored() == 0);
}

TEST_CASE_METHOD(web_fixture, "a page reads the fields that eventd adds",
                 "[gateway][page_guard]") {
  auto out = head("/prod/orders", "POST",
                  "Host: " + host() + "\r\nOrigin: " + app_origin + "\r\n");
  REQUIRE(out.status == 202);
  auto exposed = out.header("access-control-expose-headers");
  for (const char* name :
       {"Eventd-Offset", "Eventd-Count", "Eventd-Kept-Number", "Retry-After"}) {
    INFO(name);
    CHECK(exposed.find(name) != std::string::npos);
  }
}

TEST_CASE_METHOD(web_fixture, "a refused page is told which option allows it",
                 "[gateway][page_guard]") {
  auto out = get("/healthz", "Origin: https://evil.example\r\n");
  CHECK(out.status == 403);
  CHECK(out.body.find("--public-url http://x") != std::string::npos);
  auto client = connect();
  client.send("GET /healthz HTTP/1.1\r\nHost: " + host()
              + "\r\nOrigin: https://evil.example\r\n\r\n");
  CHECK(client.read_answer().body.find("--allow-origin https://evil.example")
        != std::string::npos);
}
