// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/kind/shapes.hpp"
#include "actors/source/container/container.hpp"
#include "actors/source/container/program_order.hpp"
#include "actors/source/container/program_plan.hpp"
#include "actors/source/sink.hpp"

namespace eventd::actors {

namespace {

namespace container_parts {

constexpr std::string_view no_effect = "Kept, but without an effect.";

constexpr auto key_fields = std::to_array<field>({
  {"name", &schemas::text, "Name of the object.", 0, true},
  {"key", &schemas::text, "Which of its values.", 0, true},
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
   "Its value. $(NAME) in it stands for another variable."},
  {"valueFrom", &origin, "Where its value is, if it is not here."},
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
  {"prefix", &schemas::text, "What the names of the variables begin with."},
  {"secretRef", &all_reference, "All values of a Secret."},
  {"configMapRef", &all_reference, "All values of a ConfigMap."},
});
constexpr schema group{value_type::object, group_fields};
constexpr schema groups{value_type::list, {}, &group};

constexpr auto resource_fields = std::to_array<field>({
  {"limits", &schemas::open_object,
   "memory: what each process of the program may allocate, such as 256Mi. By "
   "default, that is 512Mi. Others are kept, but without an effect."},
  {"requests", &schemas::open_object, no_effect},
  {"claims", &schemas::any, no_effect},
});
constexpr schema resources{value_type::object, resource_fields};

constexpr field image{
  "image", &schemas::text,
  "Kept, but without an effect: eventd runs programs, not images."};
constexpr field command{
  "command", &schemas::texts,
  "The program, as an absolute path below --program-dir, and arguments. No "
  "shell reads them. $(NAME) in them stands for a variable."};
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
  {"envFrom", &groups, "Variables from all values of an object."},
  {"workingDir", &schemas::text,
   "Folder in which the program begins, below --program-dir. By default, that "
   "is the folder of the program."},
  {"resources", &resources, "What the program may use."},
  {"securityContext", &schemas::open_object,
   "Cannot give the program more rights than eventd has. Otherwise kept, but "
   "without an effect."},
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
  {"containers", &containers, "One program.", 0, true},
});
/// A pod has many fields that only choose or prepare its machine.
constexpr schema pod{
  .type = value_type::object, .fields = pod_fields, .is_open = true};
constexpr auto template_fields = std::to_array<field>({
  {"metadata", &schemas::open_object, no_effect},
  {"spec", &pod,
   "The program, as in a pod. Volumes and initContainers cannot be set. "
   "Other fields are kept, but without an effect.",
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
constexpr auto fields = std::to_array<field>({
  {"spec", &spec, "Which program sends events, and where to."},
  shapes::status(shapes::source_status),
});
constexpr schema whole{value_type::object, fields};

constexpr auto old_spec_fields = std::to_array<field>({
  image,
  {"command", &schemas::texts,
   "Not in the form of 2019, but needed here: the program, as an absolute path "
   "below --program-dir."},
  {"args", &schemas::texts,
   "Arguments. --sink=URL is added if none of them begins so."},
  {"env", &variables,
   "Variables of the program. It also gets K_SINK and SINK, the URL to send "
   "events to, and K_CE_OVERRIDES."},
  {"template", &pod_template, "The same as in the newer form."},
  shapes::old_sink,
  shapes::overrides,
  shapes::node_name,
  {"serviceAccountName", &schemas::text, no_effect},
});
constexpr schema old_spec{value_type::object, old_spec_fields};
constexpr auto old_fields = std::to_array<field>({
  {"spec", &old_spec, "Which program sends events, and where to."},
  shapes::status(shapes::source_status),
});
constexpr schema old_whole{value_type::object, old_fields};

constexpr auto aliases
  = std::to_array<std::string_view>({"v1beta1", "v1alpha2"});
constexpr auto condition_names = std::to_array<resource_kind::renamed>({
  {"SinkProvided", "SinkBindingReady"},
  {"Deployed", "ReceiveAdapterReady"},
});

} // namespace container_parts

result<void> admit_container(const json::object& given,
                             const json::object* current) {
  if (auto read = read_program(given); !read)
    return read.error();
  return admit_source(given, current);
}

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
  .about = "Runs a program that sends events, in the form of 2019.",
  .categories = shapes::source_categories,
  .since = sources_protocol,
  .fields = &container_parts::old_whole,
  .columns = shapes::source_columns,
  .role = kind_role::source,
  .admit = admit_container,
  .read_source = plan_container,
};

} // namespace eventd::actors
