// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/kinds.hpp"

#include <boost/json/serialize.hpp>

#include "actors/source/plan.hpp"
#include "tests/actors/kind/admission.hpp"
#include "tests/fixtures/print.hpp"

namespace eventd::actors {

using tests::check_accepted;
using tests::check_refused;
using tests::object_of;

namespace {

constexpr auto to_sink = R"("sink": {"uri": "http://a.example/"})";
constexpr auto of_pods
  = R"("resources": [{"apiVersion": "v1", "kind": "Pod"}])";

std::string watch_spec_of(const std::string& members) {
  return R"("spec": {)" + members + '}';
}

/// Returns the path that the first reader lists once it has found the kind.
std::string first_list(const resource_kind& kind, const std::string& members) {
  source_context in;
  in.own_url = "http://own";
  in.find = [](const reference&) { return std::optional<json::object>{}; };
  auto plan = kind.read_source(object_of(kind, members), in);
  REQUIRE(plan);
  auto reader = std::move((*plan)->begin({}, 0).front());
  reader->next(0);
  reader->take(http_reply{200,
                          {},
                          R"({"resources": [{"name": "pods", "kind": "Pod"},
                                          {"name": "events", "kind": "Event"}]
                            })"});
  auto step = reader->next(0);
  return std::get<http_call>(std::get<host_request>(step)).url;
}

} // namespace

TEST_CASE("an ApiServerSource is accepted as Knative documents it",
          "[source][apiserver][kind]") {
  const std::string both = std::string{to_sink} + ", " + of_pods;
  std::vector<std::string> good{
    watch_spec_of(both),
    watch_spec_of(both + R"(, "mode": "Resource", "serviceAccountName": "a",
      "owner": {"apiVersion": "apps/v1", "kind": "Deployment"},
      "namespaceSelector": {"matchLabels": {"a": "b"}}, "filters": [],
      "ceOverrides": {"extensions": {"a": "b"}})"),
  };
  for (const auto& x : good)
    check_accepted(api_server_source_kind, {x.c_str()});
  struct row {
    std::string more;
    const char* field;
  };
  for (const auto& [members, field] : std::vector<row>{
         {std::string{of_pods}, "spec.sink"},
         {std::string{to_sink}, "spec.resources"},
         {std::string{to_sink} + R"(, "resources": [])", "spec.resources"},
         {both + R"(, "mode": "Ref")", "spec.mode"},
         {both + R"(, "filters": [{"exact": {}}])", "spec.filters[0].exact"},
         {std::string{to_sink}
            + R"(, "resources": [{"apiVersion": "../v1", "kind": "Pod"}])",
          "spec.resources[0].apiVersion"},
         {std::string{to_sink}
            + R"(, "resources": [{"apiVersion": "v1", "kind": "a b"}])",
          "spec.resources[0].kind"},
       })
    check_refused(api_server_source_kind,
                  {{watch_spec_of(members).c_str(), field}});
}

TEST_CASE("the sources of 2019 are accepted as their samples have them",
          "[source][apiserver][kind]") {
  const std::string old_sink = R"("sink": {"kind": "Channel", "name": "orders",
    "apiVersion": "eventing.knative.dev/v1alpha1"})";
  auto source = watch_spec_of(old_sink + R"(, "mode": "Ref", "resources": [
    {"apiVersion": "v1", "kind": "Pod", "controller": true,
     "controllerSelector": {"kind": "ReplicaSet", "name": "a", "uid": "b"},
     "labelSelector": {"matchLabels": {"a": "b"}}}])");
  check_accepted(old_api_server_source_kind, {source.c_str()});
  CHECK(first_list(old_api_server_source_kind, source)
        == "http://own/api/v1/namespaces/prod/pods?limit=500"
           "&labelSelector=a%3Db");
  auto events = watch_spec_of(old_sink + R"(, "namespace": "other",
    "serviceAccountName": "events-sa")");
  check_accepted(kubernetes_event_source_kind, {events.c_str()});
  CHECK(first_list(kubernetes_event_source_kind, events)
        == "http://own/api/v1/namespaces/other/events?limit=500");
  check_refused(kubernetes_event_source_kind,
                {{watch_spec_of(old_sink).c_str(), "spec.namespace"}});
}

TEST_CASE("the status of an ApiServerSource has the namespaces that it watches",
          "[source][apiserver][kind]") {
  source_context in;
  in.find = [](const reference&) { return std::optional<json::object>{}; };
  const std::string both = std::string{to_sink} + ", " + of_pods;
  for (const auto& [more, status] :
       std::vector<std::pair<std::string, std::string>>{
         {"", R"({"namespaces":["prod"]})"},
         {R"(, "namespaceSelector": {})", R"({"namespaces":[""]})"},
         {R"(, "namespaceSelector": {"matchLabels": {"a": "b"}})", "{}"}}) {
    auto plan = api_server_source_kind.read_source(
      object_of(api_server_source_kind, watch_spec_of(both + more)), in);
    REQUIRE(plan);
    CHECK(json::serialize((*plan)->status) == status);
  }
}

TEST_CASE("namespaces are those of the source, all, or the selected",
          "[source][apiserver][kind]") {
  const std::string both = std::string{to_sink} + ", " + of_pods;
  CHECK(first_list(api_server_source_kind, watch_spec_of(both))
          .starts_with("http://own/api/v1/namespaces/prod/pods?"));
  CHECK(first_list(api_server_source_kind,
                   watch_spec_of(both + R"(, "namespaceSelector": {})"))
          .starts_with("http://own/api/v1/pods?"));
  CHECK(first_list(api_server_source_kind,
                   watch_spec_of(both + R"(, "namespaceSelector":
                                    {"matchLabels": {"a": "b"}})"))
        == "http://own/api/v1/namespaces?labelSelector=a%3Db");
}

} // namespace eventd::actors
