// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "tests/actors/kind/admission.hpp"

/// Workloads as the leader stores them.
namespace eventd::tests {

inline const actors::workload_policy allows_opt{{"/opt"}, false, {}};

/// Returns the Service or Deployment `prod/shop`, after somebody has written a
/// template that runs `program` over `old`.
inline boost::json::object
written_workload(const actors::resource_kind& kind, const std::string& program,
                 const boost::json::object* old = nullptr,
                 actors::template_author author
                 = actors::template_author::allowed) {
  auto made = object_of(
    kind, R"("spec": {"template": {"metadata": {"labels": {"a": "b"}},
             "spec": {"containers": [{"name": "c", "command": [")"
            + program + R"("]}]}}})");
  if (&kind == &actors::deployment_kind)
    made["spec"].get_object()["selector"]
      = document(R"({"matchLabels": {"a": "b"}})");
  if (old && old->contains("status"))
    made["status"] = old->at("status");
  actors::note_template(made, old, author);
  return made;
}

} // namespace eventd::tests
