// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/program_spec.hpp"

#include "tests/actors/source/container/container_world.hpp"

namespace eventd::actors {

using tests::source_with;

TEST_CASE("what would surprise in a container is refused with its path",
          "[source][container]") {
  struct {
    const char* container;
    const char* pod;
    const char* field; ///< The wrong field below spec.template.spec, or null.
  } constexpr table[]{
    {R"("volumeMounts": [], "tty": true, "securityContext": {
        "privileged": false, "capabilities": {"drop": ["ALL"]}})",
     R"(, "volumes": [], "hostNetwork": true)", nullptr},
    {R"("volumeMounts": [{"name": "a"}])", "", "containers[0].volumeMounts"},
    {R"("lifecycle": {"preStop": {}})", "", "containers[0].lifecycle"},
    {R"("securityContext": {"privileged": true})", "",
     "containers[0].securityContext.privileged"},
    {R"("securityContext": {"capabilities": {"add": ["NET_ADMIN"]}})", "",
     "containers[0].securityContext.capabilities.add"},
    {R"("tty": true)", R"(, "securityContext": {"runAsUser": 1000})",
     "securityContext.runAsUser"},
    {R"("tty": true)", R"(, "volumes": [{"name": "a"}])", "volumes"},
    {R"("tty": true)", R"(, "initContainers": [{"name": "a"}])",
     "initContainers"},
    {R"("resources": {"limits": {"memory": "much"}})", "",
     "containers[0].resources.limits.memory"},
    {R"("env": [{"name": "a=b"}])", "", "containers[0].env[0].name"},
    {R"("env": [{"name": "A"}, {"name": "BASH_ENV"}])", "",
     "containers[0].env[1].name"},
    {R"("env": [{"name": "LD_PRELOAD"}])", "", "containers[0].env[0].name"},
    {R"("env": [{"name": "A", "valueFrom": {}}])", "",
     "containers[0].env[0].valueFrom"},
    {R"("env": [{"name": "A", "valueFrom": {"fieldRef":
        {"fieldPath": "status.phase"}}}])",
     "", "containers[0].env[0].valueFrom.fieldRef.fieldPath"},
    {R"("envFrom": [{"prefix": "a"}])", "", "containers[0].envFrom[0]"},
    {"\"args\": [\"a\\u0000b\"]", "", "containers[0].args"},
  };
  for (const auto& [container, pod, field] : table) {
    INFO(container << pod);
    auto read = read_program(
      source_with(R"("command": ["/a"], )" + std::string{container}, "", pod),
      "spec.template.spec", program_use::source);
    if (!field) {
      CHECK(read.has_value());
      continue;
    }
    REQUIRE(!read);
    CHECK(read.error().field == "spec.template.spec." + std::string{field});
  }
  auto both = read_program(source_with(R"("command": ["/a"]}, {"image": "b")"),
                           "spec.template.spec", program_use::source);
  REQUIRE(!both);
  CHECK(both.error().field == "spec.template.spec.containers");
}

} // namespace eventd::actors
