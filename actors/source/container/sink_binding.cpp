// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include <boost/json/serialize.hpp>

#include "actors/kind/shapes.hpp"
#include "actors/kind/sink.hpp"
#include "actors/kind/workloads/program_spec.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

namespace {

namespace binding_parts {

constexpr object_schema subject({
  {"apiVersion", &schemas::text, "Version of the object, such as apps/v1.", 0,
   true},
  {"kind", &schemas::text, "Kind of the object, such as Deployment.", 0, true},
  {"name", &schemas::text, "Name of the object."},
  {"namespace", &schemas::text,
   "Its namespace. It must be that of the SinkBinding, which is the default."},
  {"selector", &schemas::open_object,
   "Selects the objects by their labels, instead of by name."},
});
constexpr object_schema spec({
  {"subject", &subject, "The workload that sends the events.", 0, true},
  shapes::sink,
  shapes::overrides,
});
constexpr shapes::source_document
  whole(spec, "Which workload sends events, and to which sink.");

constexpr auto aliases
  = std::to_array<std::string_view>({"v1beta1", "v1alpha2"});
constexpr auto condition_names = std::to_array<resource_kind::renamed>({
  {"Deployed", "SinkBindingAvailable"},
});

} // namespace binding_parts

result<void> admit_sink_binding(const json::object& given,
                                const json::object* current) {
  std::optional<failure> problem;
  auto spec = strict_reader{given, "", problem}.object("spec");
  auto subject = spec.object("subject");
  if (subject.has("name") == subject.has("selector"))
    subject.refuse("must have either a name or a selector");
  auto space = string_at(given, "metadata.namespace");
  if (subject.string("namespace").value_or(std::string{space}) != space)
    subject.refuse("namespace", "must be '" + std::string{space}
                                  + "', the namespace of the SinkBinding");
  if (problem)
    return *problem;
  return admit_source(given, current);
}

/// eventd cannot set variables in a workload that it does not run. The
/// condition then tells the user what to do instead.
result<std::shared_ptr<const source_plan>>
plan_binding(const json::object& document, const source_context& in) {
  // WORKLOAD sets the variables, so the binding itself has nothing to do.
  if (in.runs_subject && in.runs_subject(document))
    return std::make_shared<source_plan>();
  const auto& subject = object_at(document, "spec.subject");
  auto kind = std::string{string_at(subject, "kind")};
  auto name = std::string{string_at(subject, "name")};
  auto who = name.empty() ? "each " + kind + " with the labels of the selector"
                          : kind + ' ' + name;
  if (kind_of_manifest(string_at(subject, "apiVersion"), kind)
      && kind.ends_with("Source"))
    return failure{ec::invalid_resource,
                   who + " has a sink of its own, in spec.sink: set it there",
                   because{"SubjectHasSink"}};
  auto set = "K_SINK=" + in.sink_url;
  if (!object_at(document, "spec.ceOverrides.extensions").empty())
    set += " and K_CE_OVERRIDES=" + overrides_of(document);
  return failure{ec::invalid_resource,
                 "eventd does not run " + who
                   + ": create it here, or start it yourself with " + set,
                 because{"SubjectNotRun"}};
}

} // namespace

const resource_kind sink_binding_kind = as_source({
  .group = "sources.knative.dev",
  .version = "v1",
  .name = "SinkBinding",
  .plural = "sinkbindings",
  .about = "Gives a Service, a Deployment or a JobSink the address of a sink.",
  .aliases = binding_parts::aliases,
  .fields = &binding_parts::whole,
  .admit = admit_sink_binding,
  .read_source = plan_binding,
  .condition_names = binding_parts::condition_names,
});

} // namespace eventd::actors
