// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/core/core.hpp"

#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

using tests::admitted;
using tests::check_accepted;
using tests::check_refused;
using tests::object_of;

TEST_CASE("a ConfigMap holds texts by the names of files", "[kind][core]") {
  check_accepted(config_map_kind,
                 {"", R"("data": {"a.b_c-D": "x", "empty": ""})",
                  R"("data": null, "binaryData": {"k": "YW55"})",
                  R"("immutable": true)"});
  check_refused(
    config_map_kind,
    {{R"("data": {"a": 1})", "data.a"},
     {R"("data": {"a b": "x"})", "data.a b"},
     {R"("data": {"..": "x"})", "data[..]"},
     {R"("binaryData": {"a": "?"})", "binaryData.a"},
     {R"("data": {"a": "x"}, "binaryData": {"a": ""})", "binaryData.a"},
     {R"("spec": {})", "spec"}});
  auto fixed
    = object_of(config_map_kind, R"("data": {"a": "x"}, "immutable": true)");
  CHECK(admitted(config_map_kind, fixed, &fixed).has_value());
  check_refused(admitted(config_map_kind,
                         object_of(config_map_kind, R"("data": {"a": "y"})"),
                         &fixed),
                ec::immutable_field, "data");
}

TEST_CASE("immutable can be set, but not unset", "[kind][core]") {
  for (const auto* kind : {&config_map_kind, &secret_kind}) {
    auto fixed = object_of(*kind, R"("immutable": true)");
    for (const auto* fields : {R"("immutable": false)", ""}) {
      auto loose = object_of(*kind, fields);
      for (auto* x : {&fixed, &loose})
        if (kind->complete)
          kind->complete(*x);
      CHECK(admitted(*kind, fixed, &loose).has_value());
      check_refused(admitted(*kind, loose, &fixed), ec::immutable_field,
                    "immutable");
    }
  }
}

TEST_CASE("a Secret stores its values as base64, and no error shows them",
          "[kind][core]") {
  auto given = object_of(secret_kind, R"("data": {"a": "YW\n55\n", "b": "eA=="},
    "stringData": {"b": "any", "c": ""})");
  secret_kind.complete(given);
  CHECK(given["data"]
        == tests::document(R"({"a": "YW55", "b": "YW55", "c": ""})"));
  CHECK(given["type"] == "Opaque");
  CHECK_FALSE(given.contains("stringData"));
  auto again = given;
  secret_kind.complete(again);
  CHECK(again == given);

  check_accepted(secret_kind, {"", R"("type": "kubernetes.io/tls")",
                               R"("stringData": {"a": "p4ss!"})"});
  check_refused(secret_kind, {{R"("data": {"a": "p4ss!"})", "data.a"},
                              {R"("data": {"a": 7})", "data.a"},
                              {R"("stringData": {"a": 7})", "stringData.a"},
                              {R"("stringdata": {})", "stringdata"}});
  auto fixed
    = object_of(secret_kind, R"("data": {"a": "eA=="}, "immutable": true)");
  secret_kind.complete(fixed);
  for (const auto* change :
       {R"("data": {"a": "czNjcjN0"})", R"("data": {"a": "czNjcjN0?"})",
        R"("type": "other", "data": {"a": "czNjcjN0"})"}) {
    auto refused
      = admitted(secret_kind, object_of(secret_kind, change), &fixed);
    REQUIRE(refused.has_error());
    CHECK(refused.error().detail.find("czNj") == std::string::npos);
  }
}

TEST_CASE("a Service is kept with all fields that Kubernetes knows",
          "[kind][core]") {
  check_accepted(
    service_kind,
    {"", R"("spec": {"type": "ExternalName", "externalName": "a.example"})",
     R"("spec": {"ports": [{"port": 80, "targetPort": "http"},
        {"port": 443, "targetPort": 8443, "new": 1}], "newer": [{}]})"});
  check_refused(
    service_kind,
    {{R"("spec": {"ports": [{"name": "a"}]})", "spec.ports[0].port"},
     {R"("spec": {"ports": [{"port": 1}, {"port": 65536}]})",
      "spec.ports[1].port"},
     {R"("spec": {"ports": [{"port": "80"}]})", "spec.ports[0].port"},
     {R"("spec": {"type": "Cluster"})", "spec.type"},
     {R"("specs": {})", "specs"}});
  auto shown = object_of(service_kind, R"("spec": {"ports": [{"port": 80},
    {"port": 443, "protocol": "UDP", "nodePort": 30443}]})");
  std::string line;
  for (const auto& x : service_kind.columns)
    if (x.text)
      line += x.text(shown) + ' ';
  CHECK(line == "ClusterIP <none> <none> 80/TCP,443:30443/UDP <none> ");
}

TEST_CASE("Namespaces, ServiceAccounts and Events have their own rules",
          "[kind][core]") {
  check_accepted(namespace_kind, {"", R"("spec": {"finalizers": ["a"]})"});
  check_refused(namespace_kind, {{R"("data": {})", "data"}});
  auto route = object_of(namespace_kind);
  route["metadata"].get_object()["name"] = "v1";
  check_refused(admitted(namespace_kind, route), ec::invalid_resource,
                "metadata.name");
  CHECK(namespace_kind.judge(route, {}).status["phase"] == "Active");

  check_accepted(service_account_kind,
                 {"", R"("secrets": [{"name": "a", "kind": "Secret"}],
                     "automountServiceAccountToken": false)"});
  check_refused(service_account_kind,
                {{R"("secrets": [{"name": 1}])", "secrets[0].name"},
                 {R"("automountServiceAccountToken": "no")",
                  "automountServiceAccountToken"}});

  check_accepted(event_kind, {R"("involvedObject": {"kind": "Channel"},
    "eventTime": "2026-01-31T12:00:00.123456Z", "count": 2)"});
  check_refused(
    event_kind,
    {{"", "involvedObject"},
     {R"("involvedObject": {}, "count": "2")", "count"},
     {R"("involvedObject": {}, "lastTimestamp": "noon")", "lastTimestamp"}});
}

} // namespace eventd::actors
