// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/error_status.hpp"

#include <string>
#include <vector>

#include <boost/json/parse.hpp>
#include <catch2/catch_test_macros.hpp>

#include "runtime/node/route_list.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

boost::json::object status_of(const failure& what, unsigned status) {
  auto found = all_routes().route(
    "GET", "/apis/messaging.knative.dev/v1/namespaces/prod/channels/orders",
    "x");
  return boost::json::parse(status_json(what, status, found.request))
    .as_object();
}

} // namespace

TEST_CASE("clients of Kubernetes are known by what only they send",
          "[gateway][status]") {
  struct row {
    const char* agent;
    const char* accept;
    const char* query;
    bool is_kubernetes;
  };
  for (const auto& x : std::vector<row>{
         // As recorded from kubectl, Python and JavaScript.
         {"kubectl/v1.32.4 (linux/amd64) kubernetes/4cb5f07",
          "application/json", "", true},
         {"OpenAPI-Generator/22.6.0/python", "application/json", "", true},
         {"node-fetch/1.0 (+https://github.com/bitinn/node-fetch)",
          "application/json, */*;q=0.8", "", true},
         {"node-fetch/1.0 (+https://github.com/bitinn/node-fetch)", "*/*",
          "watch=true", true},
         {"helm", "application/vnd.kubernetes.protobuf,application/json", "",
          true},
         {"fabric8-kubernetes-client/7.0", "*/*", "", true},
         // Everybody else.
         {"curl/7.88.1", "*/*", "", false},
         {"", "", "", false},
         {"python-requests/2.28", "application/json", "fieldManager=me", false},
         {"node-fetch/1.0 (+https://github.com/bitinn/node-fetch)", "*/*", "",
          false},
         {"axios/1.6", "application/json, text/plain, */*", "watch=false",
          false},
         // Whoever asks for problems gets them.
         {"kubectl/v1.32.4 (linux/amd64) kubernetes/4cb5f07",
          "application/json, application/problem+json", "watch=1", false},
       }) {
    INFO(x.agent << ", " << x.accept << ", " << x.query);
    CHECK(is_kubernetes_client(x.agent, x.accept, "/apis/a", x.query)
          == x.is_kubernetes);
  }
  for (const auto* path : {"/v1/cluster", "/apiary/orders", ""})
    CHECK_FALSE(
      is_kubernetes_client("OpenAPI-Generator/1.0/java", "", path, ""));
}

TEST_CASE("a Status says why in Kubernetes' words", "[gateway][status]") {
  auto none
    = status_of({ec::not_found, "there is no Channel 'prod/orders'"}, 404);
  CHECK(none.at("kind") == "Status");
  CHECK(none.at("apiVersion") == "v1");
  CHECK(none.at("status") == "Failure");
  CHECK(none.at("code") == 404);
  CHECK(none.at("reason") == "NotFound");
  CHECK(none.at("message")
        == "channels.messaging.knative.dev \"orders\" not found");
  CHECK(none.at("details").at("name") == "orders");
  CHECK(status_of({ec::already_exists, ""}, 409).at("reason")
        == "AlreadyExists");
  CHECK(status_of({ec::conflict, ""}, 409).at("reason") == "Conflict");
  CHECK(status_of({ec::offset_trimmed, ""}, 410).at("reason") == "Expired");
  CHECK(status_of({ec::not_leader, ""}, 503).at("reason")
        == "ServiceUnavailable");
}

TEST_CASE("an invalid object names its field once", "[gateway][status]") {
  auto made = status_of({ec::invalid_resource,
                         "spec.delivery.retry: 'x' must be a number",
                         "spec.delivery.retry"},
                        422);
  CHECK(made.at("reason") == "Invalid");
  const auto& details = made.at("details").as_object();
  CHECK(details.at("kind") == "Channel");
  const auto& cause = details.at("causes").as_array().at(0).as_object();
  CHECK(cause.at("field") == "spec.delivery.retry");
  CHECK(cause.at("message") == "'x' must be a number");
}
