// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/pod_template.hpp"

#include "tests/actors/kind/workloads/templates.hpp"

namespace eventd::actors {

TEST_CASE("a workload that would reach its node is stored, but not started",
          "[kind][workloads]") {
  constexpr const char* rights = "PrivilegesRefused";
  constexpr const char* other = "TemplateRefused";
  struct {
    const char* container;
    const char* pod;
    const char* reason;
  } constexpr table[]{
    {R"(, "securityContext": {"privileged": true})", "", rights},
    {R"(, "securityContext": {"capabilities": {"add": ["A"]}})", "", rights},
    {R"(, "ports": [{"containerPort": 80, "hostPort": 80}])", "", rights},
    {"", R"(, "hostNetwork": true)", rights},
    {"", R"(, "hostPID": true)", rights},
    {"", R"(, "hostIPC": true)", rights},
    {"", R"(, "volumes": [{"name": "a", "hostPath": {"path": "/"}}])", rights},
    {"", R"(, "volumes": [{"name": "a", "nfs": {}}])", other},
    {"", R"(, "initContainers": [{"name": "a"}])", other},
    {R"(}, {"name": "b", "image": "b")", "", other},
    {R"(, "imagePullPolicy": "--help")", "", other},
    {R"(, "securityContext": {"runAsUser": -1})", "", other},
    {R"(, "volumeMounts": [{"name": "a", "mountPath": "/a/../b"}])",
     R"(, "volumes": [{"name": "a", "secret": {"secretName": "a"}}])", other},
    {"", R"(, "volumes": [{"name": "a", "configMap": {"name": "a",
        "items": [{"key": "a", "path": "../b"}]}}])",
     other},
    {R"(, "securityContext": {"privileged": false})",
     R"(, "hostNetwork": false)", ""},
  };
  for (const auto& x : table) {
    auto given = tests::template_with(
      R"("name": "a", "image": "a")" + std::string{x.container}, x.pod);
    INFO(given);
    for (const auto& [kind, object] :
         {std::pair{&knative_service_kind, tests::knative_service_with(given)},
          std::pair{&deployment_kind, tests::deployment_with(given)},
          std::pair{&job_sink_kind, tests::job_sink_with(given)}}) {
      CHECK(tests::admitted(*kind, object).has_value());
      CHECK(tests::refusal_of(kind->read_workload(object)) == x.reason);
      CHECK(kind->warn(object).size() == (*x.reason ? 1u : 0u));
    }
  }
}

TEST_CASE("each field without effect gets a warning, but no default does",
          "[kind][workloads]") {
  auto given = tests::deployment_with(
    tests::template_with(
      R"("image": "a", "tty": true, "resources":
         {"limits": {"cpu": 1, "memory": "1Gi"}, "requests": {}},
         "terminationMessagePolicy": "File")",
      R"(, "serviceAccountName": "a", "dnsPolicy": "ClusterFirst")"),
    R"(, "strategy": {"type": "Recreate"})");
  CHECK(deployment_kind.warn(given)
        == std::vector<std::string>{
          "spec.strategy.type has no effect",
          "spec.template.spec.containers[0].tty has no effect",
          "spec.template.spec.containers[0].resources.limits.cpu has no "
          "effect"});
}

} // namespace eventd::actors
