// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/kind/shapes.hpp"
#include "actors/kind/sink.hpp"
#include "actors/source/container/program_order.hpp"
#include "actors/source/container/program_plan.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

namespace {

namespace container_parts {

constexpr std::string_view no_effect = "Accepted, but has no effect.";

constexpr auto key_fields = std::to_array<field>({
  {"name", &schemas::text, "Name of the object.", 0, true},
  {"key", &schemas::text, "Key of the value in it.", 0, true},
  {"optional", &schemas::boolean,
   "Whether the program may run without the value."},
});
constexpr schema key_reference{value_type::object, key_fields};
constexpr auto path_fields = std::to_array<field>({
  {"fieldPath", &schemas::text, "metadata.name or metadata.namespace.", 0,
   true},
  {"apiVersion", &schemas::text, no_effect},
});
constexpr schema path_reference{value_type::object, path_fields};
constexpr auto origin_fields = std::to_array<field>({
  {"secretKeyRef", &key_reference, "A value of a Secret."},
  {"configMapKeyRef", &key_reference, "A value of a ConfigMap."},
  {"fieldRef", &path_reference, "A field of the source."},
});
constexpr schema origin{value_type::object, origin_fields};
constexpr auto variable_fields = std::to_array<field>({
  {"name", &schemas::text, "Name of the variable.", 0, true},
  {"value", &schemas::text,
   "Its value. eventd replaces $(NAME) in it with the value of that variable."},
  {"valueFrom", &origin, "Where to look up its value, instead of value."},
});
constexpr schema variable{value_type::object, variable_fields};
constexpr schema variables{value_type::list, {}, &variable, {}, {}, "name"};

constexpr auto all_fields = std::to_array<field>({
  {"name", &schemas::text, "Name of the object.", 0, true},
  {"optional", &schemas::boolean,
   "Whether the program may run without the object."},
});
constexpr schema all_reference{value_type::object, all_fields};
constexpr auto group_fields = std::to_array<field>({
  {"prefix", &schemas::text, "Prefix for the names of the variables."},
  {"secretRef", &all_reference, "All values of a Secret."},
  {"configMapRef", &all_reference, "All values of a ConfigMap."},
});
constexpr schema group{value_type::object, group_fields};
constexpr schema groups{value_type::list, {}, &group};

constexpr auto resource_fields = std::to_array<field>({
  {"limits", &schemas::open_object,
   "The key memory limits what each process of the program may allocate, such "
   "as 256Mi. By default, 512Mi. Other keys have no effect."},
  {"requests", &schemas::open_object, no_effect},
  {"claims", &schemas::any, no_effect},
});
constexpr schema resources{value_type::object, resource_fields};

constexpr field image{
  "image", &schemas::text,
  "Accepted, but has no effect: eventd runs programs, not images."};
constexpr field command{
  "command", &schemas::texts,
  "The program, as an absolute path below --program-dir, and its arguments. No "
  "shell reads them. eventd replaces $(NAME) in them with the value of that "
  "variable."};
constexpr field arguments{"args", &schemas::texts,
                          "More arguments, after those in command."};
constexpr field environment{
  "env", &variables,
  "Variables of the program. It also gets K_SINK, the URL to send events to, "
  "and K_CE_OVERRIDES."};

constexpr auto container_fields = std::to_array<field>({
  {"name", &schemas::text, no_effect},
  image,
  command,
  arguments,
  environment,
  {"envFrom", &groups,
   "Secrets and ConfigMaps whose values all become variables."},
  {"workingDir", &schemas::text,
   "Working directory of the program, below --program-dir. By default, the "
   "directory that holds the program."},
  {"resources", &resources, "What the program may use."},
  {"securityContext", &schemas::open_object,
   "Cannot give the program more rights than eventd has. Other settings have "
   "no effect."},
  {"imagePullPolicy", &schemas::text, no_effect},
  {"lifecycle", &schemas::any, "Cannot be set: its hooks would not be run."},
  {"livenessProbe", &schemas::any, no_effect},
  {"ports", &schemas::any, no_effect},
  {"readinessProbe", &schemas::any, no_effect},
  {"resizePolicy", &schemas::any, no_effect},
  {"restartPolicy", &schemas::text, no_effect},
  {"startupProbe", &schemas::any, no_effect},
  {"stdin", &schemas::boolean, no_effect},
  {"stdinOnce", &schemas::boolean, no_effect},
  {"terminationMessagePath", &schemas::text, no_effect},
  {"terminationMessagePolicy", &schemas::text, no_effect},
  {"tty", &schemas::boolean, no_effect},
  {"volumeDevices", &schemas::any, "Must be empty."},
  {"volumeMounts", &schemas::any,
   "Must be empty: a program sees the files of its node."},
});
constexpr schema container{value_type::object, container_fields};
constexpr schema containers{value_type::list, {}, &container, {}, {}, "name"};

constexpr auto pod_fields = std::to_array<field>({
  {"containers", &containers,
   "The program. The list must have exactly one element.", 0, true},
});
/// A pod has many fields that only choose or prepare its machine.
constexpr schema pod{
  .type = value_type::object, .fields = pod_fields, .is_open = true};
constexpr auto template_fields = std::to_array<field>({
  {"metadata", &schemas::open_object, no_effect},
  {"spec", &pod,
   "The program, as in a pod. Volumes and initContainers cannot be set. Other "
   "fields have no effect.",
   0, true},
});
constexpr schema pod_template{value_type::object, template_fields};

constexpr auto spec_fields = std::to_array<field>({
  {"template", &pod_template, "The program that sends the events.", 0, true},
  shapes::sink,
  shapes::overrides,
  shapes::node_name,
});
constexpr schema spec{value_type::object, spec_fields};
constexpr auto fields = shapes::source_document(
  spec, "Which program sends events, and to which sink.");
constexpr schema whole{value_type::object, fields};

constexpr auto old_spec_fields = std::to_array<field>({
  image,
  {"command", &schemas::texts,
   "The program, as an absolute path below --program-dir. Knative did not have "
   "this field, but eventd needs it."},
  {"args", &schemas::texts,
   "Arguments of the program. eventd adds --sink=URL unless one of them begins "
   "with --sink=."},
  {"env", &variables,
   "Variables of the program. It also gets K_SINK and SINK, the URL to send "
   "events to, and K_CE_OVERRIDES."},
  {"template", &pod_template,
   "The program, as in a ContainerSource of sources.knative.dev."},
  shapes::old_sink,
  shapes::overrides,
  shapes::node_name,
  shapes::unused_account,
});
constexpr schema old_spec{value_type::object, old_spec_fields};
constexpr auto old_fields = shapes::source_document(
  old_spec, "Which program sends events, and to which sink.");
constexpr schema old_whole{value_type::object, old_fields};

constexpr auto aliases
  = std::to_array<std::string_view>({"v1beta1", "v1alpha2"});
constexpr auto condition_names = std::to_array<resource_kind::renamed>({
  {"SinkProvided", "SinkBindingReady"},
  {"Deployed", "ReceiveAdapterReady"},
});

} // namespace container_parts

constexpr auto admit_container = admit_after<read_program>;

result<std::shared_ptr<const source_plan>>
plan_container(const json::object& document, const source_context& in) {
  auto read = read_program(document);
  auto made = read ? make_program(*read, in) : read.error();
  if (!made)
    return made.error();
  return plan_program(std::move(*made));
}

} // namespace

const resource_kind container_source_kind{
  .group = "sources.knative.dev",
  .version = "v1",
  .name = "ContainerSource",
  .plural = "containersources",
  .singular = "containersource",
  .about = "Runs a program that sends events.",
  .categories = shapes::source_categories,
  .aliases = container_parts::aliases,
  .since = sources_protocol,
  .fields = &container_parts::whole,
  .columns = shapes::source_columns,
  .role = kind_role::source,
  .admit = admit_container,
  .read_source = plan_container,
  .condition_names = container_parts::condition_names,
};

const resource_kind old_container_source_kind{
  .group = "sources.eventing.knative.dev",
  .version = "v1alpha1",
  .name = "ContainerSource",
  .plural = "containersources",
  .singular = "containersource",
  .about = "A ContainerSource as Knative defined it in 2019.",
  .categories = shapes::source_categories,
  .since = sources_protocol,
  .fields = &container_parts::old_whole,
  .columns = shapes::source_columns,
  .role = kind_role::source,
  .admit = admit_container,
  .read_source = plan_container,
};

} // namespace eventd::actors
