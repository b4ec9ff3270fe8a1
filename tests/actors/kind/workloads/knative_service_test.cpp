// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/workloads.hpp"

#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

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

} // namespace eventd::actors
