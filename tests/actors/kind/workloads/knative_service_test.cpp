// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/workloads.hpp"

#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

using tests::object_of;

TEST_CASE("a Service of Knative is kept in the form of any year",
          "[kind][serving]") {
  tests::check_accepted(
    knative_service_kind,
    {R"("spec": {"template": {"spec": {"containers": [{"image": "a"}]}},
        "traffic": [{"percent": 100}]})",
     R"("spec": {"runLatest": {"configuration": {"any": 1}}})",
     R"("spec": {"release": {}, "generation": 1})"});
  tests::check_refused(knative_service_kind,
                       {{R"("spec": {"template": "a"})", "spec.template"},
                        {R"("spec": {"traffic": {}})", "spec.traffic"},
                        {R"("template": {})", "template"}});
}

TEST_CASE("a Service of Knative is ready if eventd knows where it is",
          "[kind][serving]") {
  auto given = object_of(knative_service_kind);
  auto ready = knative_service_kind.judge(given, {{"prod/shop", "http://a"}});
  REQUIRE(ready.conditions.size() == 1);
  CHECK(ready.conditions[0].status == condition_status::yes);
  CHECK(string_at(ready.status, "url") == "http://a");
  auto lost = knative_service_kind.judge(given, {});
  REQUIRE(lost.conditions.size() == 1);
  CHECK(lost.conditions[0].status == condition_status::no);
  CHECK(lost.conditions[0].message.find("eventd.dev/url") != std::string::npos);
  CHECK(lost.status.empty());
}

} // namespace eventd::actors
