// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/templates.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/extensions/rollout/rollout_bench.hpp"

namespace eventd::actors {

TEST_CASE("a template stays the same however kubectl spells it", "[rollout]") {
  auto is_same = [](const std::string& x, const std::string& y) {
    return is_same_template(tests::document('{' + x + '}'),
                            tests::document('{' + y + '}'));
  };
  CHECK(is_same(R"("resources": {}, "a": null, "readOnly": false)", ""));
  CHECK(is_same(R"("limits": {"cpu": 0.5, "memory": "1024Mi"})",
                R"("limits": {"cpu": "500m", "memory": "1Gi"})"));
  CHECK(!is_same(R"("limits": {"cpu": "1m"})", R"("limits": {"cpu": "2m"})"));
  CHECK(!is_same(R"("runAsUser": 0)", ""));
  CHECK(!is_same(R"("args": [""])", ""));
  CHECK(!is_same(R"("annotations": {"a": ""})", ""));
}

TEST_CASE("replicas and traffic are not a part of the template", "[rollout]") {
  auto pod = tests::template_with(R"("image": "a")");
  CHECK(template_members(tests::deployment_with(pod, R"(, "replicas": 2)"))
        == template_members(
          tests::knative_service_with(pod, R"(, "traffic": [])")));
}

TEST_CASE("an inherited template keeps only the path of its readiness probe",
          "[rollout]") {
  auto x = tests::document(tests::template_with(R"("livenessProbe": {},
    "readinessProbe": {"httpGet": {"path": "/a", "port": 9}})"));
  drop_new_fields(x);
  CHECK(x
        == tests::document(tests::template_with(
          R"("readinessProbe": {"httpGet": {"path": "/a"},
       "timeoutSeconds": 5})")));
}

} // namespace eventd::actors
