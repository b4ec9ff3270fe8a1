// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>

#include <boost/json/parse.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"
#include "tests/runtime/node/gateway_fixture.hpp"

using namespace eventd;
using tests::gateway_fixture;
using tests::raw_answer;

namespace {

const std::string channels
  = "/apis/messaging.knative.dev/v1/namespaces/prod/channels";
const std::string as_json = "Content-Type: application/json\r\n";
const std::string kubectl
  = "User-Agent: kubectl/v1.32.4 (linux/amd64) kubernetes/4cb5f07\r\n";
const std::string table
  = "Accept: application/json;as=Table;v=v1;g=meta.k8s.io,application/json\r\n";

const auto& channel_kind = actors::kind_of(actors::kind_role::log);

boost::json::object object_in(const raw_answer& x) {
  return boost::json::parse(x.body).as_object();
}

std::string manifest(const std::string& name) {
  return R"({"apiVersion":"messaging.knative.dev/v1","kind":"Channel",)"
         R"("metadata":{"name":")"
         + name + R"(","namespace":"prod"}})";
}

struct objects_fixture : gateway_fixture {
  raw_answer send(const std::string& method, const std::string& target,
                  const std::string& headers = {},
                  const std::string& body = {}) {
    return ask(method + ' ' + target + " HTTP/1.1\r\nHost: x\r\n" + headers
               + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n"
               + body);
  }

  void fill(size_t n) {
    for (size_t i = 0; i < n; ++i)
      objects->put(channel_kind, "prod", "c" + std::to_string(10'000 + i));
  }

  actors::object_request last_request() {
    std::lock_guard guard{objects->mutex};
    return objects->asked.back();
  }
};

} // namespace

TEST_CASE_METHOD(objects_fixture, "an object is created, read and removed",
                 "[gateway][objects]") {
  auto made = send("POST", channels, as_json, manifest("a"));
  CHECK(made.status == 201);
  CHECK(made.header("content-type") == "application/json");
  CHECK(object_in(made).at("metadata").at("resourceVersion") == "101");
  auto read = get(channels + "/a");
  CHECK(read.status == 200);
  CHECK(object_in(read).at("metadata").at("name") == "a");
  CHECK(send("PUT", channels + "/a", as_json, manifest("a")).status == 200);
  CHECK(send("DELETE", channels + "/a").status == 200);
  CHECK(get(channels + "/a").status == 404);
}

TEST_CASE_METHOD(objects_fixture,
                 "kubectl gets a Status where others get a problem",
                 "[gateway][objects]") {
  auto problem = get(channels + "/a");
  CHECK(problem.status == 404);
  CHECK(problem.header("content-type") == "application/problem+json");
  CHECK(object_in(problem).at("type") == "/errors/not_found");
  CHECK(object_in(problem).at("detail") == "there is no Channel 'prod/a'");
  auto status = get(channels + "/a", kubectl);
  CHECK(status.status == 404);
  CHECK(status.header("content-type") == "application/json");
  CHECK(object_in(status).at("reason") == "NotFound");
  auto wanted
    = get(channels + "/a", kubectl + "Accept: application/problem+json\r\n");
  CHECK(wanted.header("content-type") == "application/problem+json");
}

TEST_CASE_METHOD(objects_fixture,
                 "a refused object has its name in the Status, and a leader "
                 "that is missing a time to try again",
                 "[gateway][objects]") {
  objects->refusal = failure{ec::invalid_resource, "spec.x: no", "spec.x"};
  auto out = send("POST", channels, as_json + kubectl, manifest("a"));
  CHECK(out.status == 422);
  CHECK(object_in(out).at("details").at("name") == "a");
  objects->refusal = failure{ec::overloaded, "too many"};
  CHECK(send("POST", channels, as_json + kubectl, manifest("a"))
          .header("retry-after")
        == "1");
}

TEST_CASE_METHOD(objects_fixture, "warnings are sent for the user",
                 "[gateway][objects]") {
  objects->warnings = {"unknown field \"spec.x\""};
  auto out
    = send("POST", channels + "?fieldValidation=Warn", as_json, manifest("a"));
  CHECK(out.header("warning") == R"(299 - "unknown field \"spec.x\"")");
  CHECK(last_request().validation == actors::field_validation::warn);
}

TEST_CASE_METHOD(objects_fixture, "a short list is whole, and a long one too",
                 "[gateway][objects]") {
  CHECK(get(channels).header("content-length") != "");
  fill(1'500);
  auto all = get(channels);
  CHECK(all.status == 200);
  CHECK(all.header("transfer-encoding") == "chunked");
  CHECK(all.complete);
  CHECK(object_in(all).at("items").as_array().size() == 1'500);
  auto rows = get(channels + "?limit=500", table);
  CHECK(object_in(rows).at("kind") == "Table");
  CHECK(object_in(rows).at("rows").as_array().size() == 500);
  CHECK(object_in(rows).at("metadata").at("remainingItemCount") == 1'000);
  std::string next{object_in(rows).at("metadata").at("continue").as_string()};
  auto rest = get(channels + "?limit=2000&continue=" + next);
  CHECK(object_in(rest).at("items").as_array().size() == 1'000);
}

TEST_CASE_METHOD(objects_fixture, "a selector picks from a list",
                 "[gateway][objects]") {
  fill(3);
  objects->put(channel_kind, "prod", "red", R"(,"labels":{"color":"red"})");
  auto out = get(channels + "?labelSelector=color%3Dred");
  CHECK(object_in(out).at("items").as_array().size() == 1);
  CHECK(get(channels + "?labelSelector=%3D%3D").status == 400);
  CHECK(get(channels + "?labelSelctor=color%3Dred").status == 400);
}

TEST_CASE_METHOD(objects_fixture,
                 "a collection is removed as far as it matches",
                 "[gateway][objects]") {
  fill(3);
  objects->put(channel_kind, "prod", "red", R"(,"labels":{"color":"red"})");
  const auto red = channels + "?labelSelector=color+in+%28red%29";
  CHECK(send("DELETE", red + "&propagationPolicy=Orphan").status == 200);
  CHECK(last_request().dependents == actors::propagation::orphan);
  CHECK(object_in(get(channels)).at("items").as_array().size() == 3);
  // A forgotten name does not become the collection.
  CHECK(send("DELETE", channels + "/").status == 404);
  CHECK(send("DELETE", channels).status == 200);
  CHECK(object_in(get(channels)).at("items").as_array().empty());
}

TEST_CASE_METHOD(objects_fixture, "only a body that can be read is passed on",
                 "[gateway][objects]") {
  CHECK(send("POST", channels, as_json, "{nonsense").status == 400);
  CHECK(send("POST", channels, "Content-Type: text/plain\r\n", "a").status
        == 415);
  CHECK(ask("POST " + channels
            + " HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
              "Content-Length: 1048577\r\n\r\n")
          .status
        == 413);
  CHECK(objects->asked.empty());
}
