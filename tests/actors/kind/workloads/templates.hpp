// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/kind/workloads/workload_spec.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "tests/actors/kind/admission.hpp"
#include "tests/fixtures/print.hpp"

/// Workloads named `prod/shop`, for tests.
namespace eventd::tests {

/// Returns a pod template as text.
/// @param container members of its container
/// @param pod more members of the pod, after a comma
/// @param annotations members of its annotations
inline std::string template_with(const std::string& container,
                                 const std::string& pod = "",
                                 const std::string& annotations = "") {
  return R"({"metadata": {"labels": {"a": "b"}, "annotations": {)" + annotations
         + R"(}}, "spec": {"containers": [{)" + container + "}]" + pod + "}}";
}

/// @param spec more members of its `spec`, after a comma
inline boost::json::object knative_service_with(const std::string& pod_template,
                                                const std::string& spec = "") {
  return object_of(actors::knative_service_kind,
                   R"("spec": {"template": )" + pod_template + spec + '}');
}

inline boost::json::object deployment_with(const std::string& pod_template,
                                           const std::string& spec = "") {
  return object_of(actors::deployment_kind,
                   R"("spec": {"selector": {"matchLabels": {"a": "b"}},
                      "template": )"
                     + pod_template + spec + '}');
}

inline boost::json::object
job_sink_with(const std::string& pod_template, const std::string& spec = "",
              const std::string& annotations = "{}") {
  return object_of(actors::job_sink_kind,
                   R"("spec": {"job": {"spec": {"template": )" + pod_template
                     + spec + "}}}",
                   annotations);
}

inline result<actors::workload_spec> workload_in(const boost::json::object& x) {
  return actors::kind_of_manifest(actors::string_at(x, "apiVersion"),
                                  actors::string_at(x, "kind"))
    ->read_workload(x);
}

/// Returns the reason of a failure, or an empty text.
template <class T>
std::string refusal_of(const result<T>& x) {
  return x ? "" : x.error().reason;
}

} // namespace eventd::tests
