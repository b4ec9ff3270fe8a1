// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/actors/kind/workloads/templates.hpp"

namespace eventd::actors {

TEST_CASE("a Deployment has its replicas, and a selector that finds them",
          "[kind][workloads]") {
  auto with = [](const char* spec) {
    return tests::deployment_with(tests::template_with(R"("image": "a")"),
                                  spec);
  };
  for (const auto& [spec, count] : {std::pair{"", 1u},
                                    {R"(, "replicas": 0)", 0u},
                                    {R"(, "replicas": 100)", instances_max}}) {
    auto made = tests::workload_in(with(spec));
    REQUIRE(made);
    CHECK(made->scale.min == count);
    CHECK(made->scale.proves == (count > 0));
  }
  for (const auto& [spec, field] :
       {std::pair{R"(, "replicas": -1)", "spec.replicas"},
        {R"(, "selector": {})", "spec.selector"},
        {R"(, "selector": {"matchLabels": {"a": "c"}})",
         "spec.template.metadata.labels"}})
    tests::check_refused(tests::admitted(deployment_kind, with(spec)),
                         ec::invalid_resource, field);
  auto stored = with("");
  auto changed = with(
    R"(, "selector": {"matchExpressions":
      [{"key": "a", "operator": "Exists"}]})");
  CHECK(tests::admitted(deployment_kind, changed).has_value());
  tests::check_refused(tests::admitted(deployment_kind, changed, &stored),
                       ec::immutable_field, "spec.selector");
}

} // namespace eventd::actors
