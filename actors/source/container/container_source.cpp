// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/kind/shapes.hpp"
#include "actors/kind/sink.hpp"
#include "actors/kind/workloads/pod_shapes.hpp"
#include "actors/kind/workloads/pod_template.hpp"
#include "actors/source/kinds.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace container_parts {

/// Released versions accepted any value for the ports and the probes.
constexpr auto container_fields = [] {
  auto fields = pod_shapes::container_fields;
  for (auto& field : fields)
    if (field.name == "ports" || field.name.ends_with("Probe"))
      field.type = &schemas::any;
  return fields;
}();
constexpr schema container{value_type::object, container_fields};
constexpr schema containers = pod_shapes::list_by("name", container);

constexpr open_schema pod({
  {"containers", &containers,
   "The container. It also gets the variables K_SINK, the URL to send events "
   "to, and K_CE_OVERRIDES. The list must have exactly one element.",
   0, true},
});
constexpr object_schema pod_template({
  {"metadata", &schemas::open_object, "Labels and annotations of its Pod."},
  {"spec", &pod, "What its Pod runs, as in a Deployment.", 0, true},
});

constexpr object_schema spec({
  {"template", &pod_template, "The program that sends the events.", 0, true},
  shapes::sink,
  shapes::overrides,
  shapes::node_name,
});
constexpr shapes::source_document
  whole(spec, "Which program sends events, and to which sink.");

constexpr object_schema old_spec({
  {"image", &schemas::text, pod_shapes::image.about},
  {"command", &schemas::texts,
   "The program, as an absolute path below --program-dir. Knative did not have "
   "this field."},
  {"args", &schemas::texts,
   "Arguments of the program. eventd adds --sink=URL unless one of them begins "
   "with --sink=."},
  {"env", &pod_shapes::variables,
   "Variables of the program. It also gets K_SINK and SINK, the URL to send "
   "events to, and K_CE_OVERRIDES."},
  {"template", &pod_template,
   "The program, as in a ContainerSource of sources.knative.dev."},
  shapes::old_sink,
  shapes::overrides,
  shapes::node_name,
  {"serviceAccountName", &schemas::text,
   "The ServiceAccount of the container, if there is no template."},
});
constexpr shapes::source_document
  old_whole(old_spec, "Which program sends events, and to which sink.");

constexpr auto aliases
  = std::to_array<std::string_view>({"v1beta1", "v1alpha2"});
constexpr auto condition_names = std::to_array<resource_kind::renamed>({
  {"SinkProvided", "SinkBindingReady"},
  {"Deployed", "ReceiveAdapterReady"},
});

} // namespace container_parts

/// The kind of 2019 may have its container in `spec` itself.
bool has_template(const json::object& source) {
  return !object_at(source, "spec.template").empty();
}

result<void> admit_container(const json::object& given,
                             const json::object* current) {
  auto read
    = read_program(given, has_template(given) ? "spec.template.spec" : "spec",
                   program_use::source);
  return read ? admit_source(given, current) : result<void>{read.error()};
}

result<workload_spec> read_container_source(const json::object& source) {
  auto workload = EVENTD_TRY(read_template(
    source, has_template(source) ? "spec.template" : "", program_use::source));
  auto& program = workload.program;
  // Only an absolute command can be a program.
  if (program.not_as_image && !program.image.empty()
      && (program.command.empty() || !program.command[0].starts_with('/')))
    return with_reason(*program.not_as_image);
  program.overrides = overrides_of(source);
  program.is_old = string_at(source, "apiVersion").ends_with("/v1alpha1");
  auto name = short_name_of(source);
  workload.pod_stem = short_name_of(source, 46) + "-deployment";
  workload.labels["sources.knative.dev/source"] = "container-source-controller";
  workload.labels["sources.knative.dev/containerSource"] = name;
  if (program.is_old)
    workload.labels["eventing.knative.dev/source"] = name;
  return workload;
}

std::vector<std::string> warn_of_container(const json::object& source) {
  idle_fields idle{source};
  if (has_template(source))
    idle.add_pod("spec.template.spec", program_use::source);
  return idle.warnings(container_source_kind);
}

} // namespace

const resource_kind container_source_kind = as_source({
  .group = "sources.knative.dev",
  .version = "v1",
  .name = "ContainerSource",
  .plural = "containersources",
  .about = "Runs a container or a program that sends events.",
  .aliases = container_parts::aliases,
  .fields = &container_parts::whole,
  .admit = admit_container,
  .warn = warn_of_container,
  .read_workload = read_container_source,
  .condition_names = container_parts::condition_names,
});

const resource_kind old_container_source_kind = as_source({
  .group = "sources.eventing.knative.dev",
  .version = "v1alpha1",
  .name = "ContainerSource",
  .plural = "containersources",
  .about = "A ContainerSource as Knative defined it in 2019.",
  .fields = &container_parts::old_whole,
  .admit = admit_container,
  .warn = warn_of_container,
  .read_workload = read_container_source,
});

} // namespace eventd::actors
