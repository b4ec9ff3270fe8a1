// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/workloads.hpp"

#include "tests/actors/kind/workloads/templates.hpp"

namespace eventd::actors {

TEST_CASE("a Service of any year names its Pods as Knative does",
          "[kind][workloads]") {
  const std::string old
    = R"("configuration": {"revisionTemplate": {"spec": {"container":
         {"image": "a"}}}})";
  for (const auto& spec :
       {R"("template": )" + tests::template_with(R"("image": "a")"),
        R"("runLatest": {)" + old + '}',
        R"("pinned": {"revisionName": "shop-00002", )" + old + '}',
        R"("release": {"revisions": ["@latest"], )" + old + '}'}) {
    INFO(spec);
    auto given = tests::object_of(
      knative_service_kind,
      R"("status": {"eventd": {"revision": 2}}, "spec": {)" + spec + '}');
    auto made = read_service(given);
    REQUIRE(made);
    CHECK(made->shape == workload_shape::on_demand);
    CHECK(made->program.name == "user-container");
    CHECK(made->pod_stem == "shop-00002-deployment");
    CHECK(string_at(made->labels, "app") == "shop-00002");
    CHECK(warn_of_service(given).empty());
  }
  CHECK(tests::refusal_of(read_service(tests::object_of(knative_service_kind)))
        == "TemplateMissing");
}

TEST_CASE("the annotations of a Service say how it scales",
          "[kind][workloads]") {
  struct {
    const char* name = ""; ///< After "autoscaling.knative.dev/".
    const char* value = "";
    const char* pod = "";
    std::optional<scale_rules> rules;
  } const table[]{
    {"class", "any", "", {{0, 10, true, 0, 100, 60'000}}},
    {"min-scale", "12", "", {{12, 12, true, 0, 100, 60'000}}},
    {"minScale", "1000", "", {{64, 64, true, 0, 100, 60'000}}},
    {"maxScale", "0", "", {{0, 64, true, 0, 100, 60'000}}},
    {"initial-scale", "0", "", {{0, 10, false, 0, 100, 60'000}}},
    {"target", "2.5", "", {{0, 10, true, 0, 2, 60'000}}},
    {"target",
     "50",
     R"(, "containerConcurrency": 5)",
     {{0, 10, true, 5, 5, 60'000}}},
    {"window",
     "1.5s",
     R"(, "concurrencyModel": "Single")",
     {{0, 10, true, 1, 1, 1'500}}},
    {"scale-down-delay", "1m", "", {{0, 10, true, 0, 100, 120'000}}},
    {"min-scale", "-1", "", {}},
    {"max-scale", "1.5", "", {}},
    {"window", "2h", "", {}},
    {"window", "60", "", {}},
    {"target", "1", R"(, "containerConcurrency": "5")", {}},
    {"target", "1", R"(, "timeoutSeconds": -1)", {}},
  };
  for (const auto& x : table) {
    auto pod_template = tests::template_with(R"("image": "a")", x.pod,
                                             R"("autoscaling.knative.dev/)"
                                               + std::string{x.name} + R"(": ")"
                                               + x.value + '"');
    INFO(pod_template);
    auto given = tests::knative_service_with(pod_template);
    CHECK(tests::admitted(knative_service_kind, given).has_value());
    auto made = read_service(given);
    CHECK((made ? std::optional{made->scale} : std::nullopt) == x.rules);
  }
}

TEST_CASE("an initial-scale above 1 gets a warning", "[kind][workloads]") {
  for (std::string count : {"1", "2"}) {
    auto given = tests::knative_service_with(tests::template_with(
      R"("image": "a")", "",
      R"("autoscaling.knative.dev/initial-scale": ")" + count + '"'));
    CHECK(warn_of_service(given).empty() == (count == "1"));
  }
}

} // namespace eventd::actors
