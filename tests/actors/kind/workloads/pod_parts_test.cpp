// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/pod_parts.hpp"

#include "tests/actors/kind/workloads/templates.hpp"

namespace eventd::actors {

TEST_CASE("a probe that cannot work as written gets a warning, and no refusal",
          "[kind][workloads]") {
  const program_probe tcp;
  const program_probe get{.path = "/"};
  struct {
    const char* given = nullptr;
    std::optional<program_probe> made;
    size_t warnings = 0;
  } const table[]{
    {R"({"tcpSocket": {"port": 0}, "periodSeconds": 0})", tcp, 0},
    {R"({"tcpSocket": {"port": "web"}})", program_probe{.port = 81}, 0},
    {R"({"tcpSocket": {"port": "other"}})", tcp, 1},
    {R"({"tcpSocket": {"port": 65617}})", tcp, 1},
    {R"({"httpGet": {"scheme": "HTTP"}})", get, 0},
    {R"({"httpGet": {"scheme": "HTTPS"}})", tcp, 1},
    {R"({"httpGet": {"host": "other"}})", get, 1},
    {R"({"httpGet": {"httpHeaders": [{"name": "a", "value": "\n"}]}})", get, 1},
    {R"({"httpGet": {}, "timeoutSeconds": "1"})", {}, 1},
    {R"({"exec": {}})", {}, 1},
    {R"({"exec": {"command": ["/p/b"]}})", program_probe{{"/p/b"}}, 0},
    {R"({"exec": {"command": ["cat"]}})", program_probe{{"cat"}}, 1},
  };
  for (const auto& x : table) {
    INFO(x.given);
    auto given = tests::deployment_with(tests::template_with(
      R"("command": ["/p/a"], "ports": [{"name": "web", "containerPort": 81}],
         "readinessProbe": )"
      + std::string{x.given}));
    CHECK(tests::workload_in(given).value().program.probes.readiness == x.made);
    CHECK(deployment_kind.warn(given).size() == x.warnings);
  }
}

TEST_CASE("a variable gets a resource in the unit of its divisor",
          "[kind][workloads]") {
  for (auto [ref, value] : {std::pair{R"("limits.cpu")", "2"},
                            {R"("requests.cpu", "divisor": "1m")", "250"},
                            {R"("limits.memory", "divisor": "1Mi")", "512"},
                            {R"("requests.memory", "divisor": "0")", "1024"}}) {
    auto given = tests::deployment_with(tests::template_with(
      R"("image": "a", "resources": {"limits": {"cpu": 1.5},
           "requests": {"cpu": "250m", "memory": "1Ki"}},
         "env": [{"name": "A", "valueFrom": {"resourceFieldRef": {"resource":)"
      + std::string{ref} + "}}}]"));
    CHECK(tests::workload_in(given).value().program.variables[0].value
          == value);
  }
}

} // namespace eventd::actors
