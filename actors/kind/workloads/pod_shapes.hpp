// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "actors/base/object/object_meta.hpp"
#include "actors/base/object/schema_types.hpp"

/// The schema of a pod template, with the merge keys and field numbers of
/// Kubernetes. pod_template.hpp warns about the fields that have no effect.
namespace eventd::actors::pod_shapes {

inline constexpr std::string_view no_effect = "Has no effect.";

/// A number for which 0 does not mean "not set", not even in protobuf.
inline constexpr schema count{value_type::integer, {}, nullptr, "int32"};

/// An object with any fields.
inline constexpr schema open{.type = value_type::object, .is_open = true};

/// The same for a probe. A wrong one gets a warning, and is not refused.
inline constexpr schema probe = open;

/// Returns a list whose elements patches match by this key.
constexpr schema list_by(std::string_view key, const schema& items = open) {
  return {value_type::list, {}, &items, {}, {}, key};
}

inline constexpr object_schema key_reference({
  {"name", &schemas::text, "Name of the object.", 0, true},
  {"key", &schemas::text, "Key of the value in it.", 0, true},
  {"optional", &schemas::boolean,
   "Whether the container may run without the value."},
});

inline constexpr object_schema path_reference({
  {"fieldPath", &schemas::text, "Such as metadata.name or spec.nodeName.", 0,
   true},
  {"apiVersion", &schemas::text, no_effect},
});

inline constexpr object_schema origin({
  {"secretKeyRef", &key_reference, "A value of a Secret."},
  {"configMapKeyRef", &key_reference, "A value of a ConfigMap."},
  {"fieldRef", &path_reference,
   "A field of the Pod. The program of a ContainerSource gets that of the "
   "source."},
  {"resourceFieldRef", &open, "The cpu or memory of its limits or requests."},
});

inline constexpr object_schema variable({
  {"name", &schemas::text, "Name of the variable.", 1, true},
  {"value", &schemas::text,
   "Its value. eventd replaces $(NAME) in it with the value of that variable.",
   2},
  {"valueFrom", &origin, "Where to look up its value, instead of value.", 3},
});
inline constexpr schema variables = list_by("name", variable);

inline constexpr object_schema all_reference({
  {"name", &schemas::text, "Name of the object.", 0, true},
  {"optional", &schemas::boolean,
   "Whether the container may run without the object."},
});
inline constexpr object_schema group({
  {"prefix", &schemas::text, "Prefix for the names of the variables."},
  {"secretRef", &all_reference, "All values of a Secret."},
  {"configMapRef", &all_reference, "All values of a ConfigMap."},
});
inline constexpr schema groups{value_type::list, {}, &group};

inline constexpr schema quantity{value_type::text, {}, nullptr, "quantity"};
inline constexpr schema quantities{value_type::map, {}, &quantity};
inline constexpr object_schema resources({
  {"limits", &quantities,
   "The key memory limits the container, or all processes of a program, such "
   "as 256Mi. By default, 512Mi. Other keys have no effect.",
   1},
  {"requests", &quantities, no_effect, 2},
  {"claims", &schemas::any, no_effect},
});

inline constexpr object_schema port({
  {"containerPort", &schemas::integer, "Number of the port.", 3, true},
  {"name", &schemas::text, "A name by which a Service can choose the port.", 1},
  {"protocol", &schemas::text, "Has no effect: eventd connects with TCP.", 4},
  {"hostPort", &schemas::integer, "Not supported.", 2},
  {"hostIP", &schemas::text, no_effect, 5},
});
inline constexpr schema ports = list_by("containerPort", port);

inline constexpr open_schema mount({
  {"name", &schemas::text, "Name of the volume.", 1, true},
  {"mountPath", &schemas::text, "Where the container sees it.", 3, true},
  {"subPath", &schemas::text, "One file of the volume, instead of all.", 4},
});
inline constexpr schema mounts = list_by("mountPath", mount);
inline constexpr schema devices = list_by("devicePath");

inline constexpr auto pull_policies
  = std::to_array<std::string_view>({"Always", "IfNotPresent", "Never"});

inline constexpr field image{"image", &schemas::text,
                             "The image to run, unless command is below "
                             "--program-dir. It must match an --allow-image.",
                             2};

inline constexpr auto container_fields = std::to_array<field>({
  {"name", &schemas::text, "Name of the container in its Pods.", 1},
  image,
  {"command", &schemas::texts,
   "A program, as an absolute path below --program-dir, or what to run in the "
   "image; and its arguments. No shell reads them. eventd replaces $(NAME) in "
   "them with the value of that variable.",
   3},
  {"args", &schemas::texts, "More arguments, after those in command.", 4},
  {"env", &variables, "Variables of the container.", 7},
  {"envFrom", &groups,
   "Secrets and ConfigMaps whose values all become variables.", 19},
  {"workingDir", &schemas::text,
   "The working directory. That of a program must be below --program-dir, and "
   "is by default the one that holds the program.",
   5},
  {"resources", &resources, "What the container may use.", 8},
  {"securityContext", &open,
   "runAsUser and runAsGroup apply to an image. Privileges and added "
   "capabilities are not supported. Other settings have no effect.",
   15},
  {"imagePullPolicy", &schemas::text,
   "When to pull the image: Always, IfNotPresent or Never.", 14},
  {"ports", &ports,
   "The ports of the container. They have no effect in a source or a job.", 6},
  {"readinessProbe", &probe,
   "A Pod gets requests only while this httpGet, tcpSocket or exec succeeds. "
   "Probes have no effect in a source or a job.",
   11},
  {"volumeMounts", &mounts,
   "Where an image sees its volumes. A program sees the files of "
   "its node instead.",
   9},
  {"lifecycle", &open, "Not supported: its hooks would not be run.", 12},
  {"volumeDevices", &devices, "Not supported.", 21},
  {"livenessProbe", &probe, "If this probe fails, the container is restarted.",
   10},
  {"resizePolicy", &schemas::any, no_effect},
  {"restartPolicy", &schemas::text, no_effect},
  {"startupProbe", &probe,
   "The other probes wait for this one. If it does not succeed in time, the "
   "container is restarted.",
   22},
  {"stdin", &schemas::boolean, no_effect},
  {"stdinOnce", &schemas::boolean, no_effect},
  {"terminationMessagePath", &schemas::text, no_effect},
  {"terminationMessagePolicy", &schemas::text, no_effect},
  {"tty", &schemas::boolean, no_effect},
});
inline constexpr schema container{value_type::object, container_fields};
inline constexpr schema containers = list_by("name", container);

inline constexpr open_schema secret({
  {"name", &schemas::text, "Name of a Secret.", 1},
});
inline constexpr schema secrets = list_by("name", secret);

inline constexpr schema by_name = list_by("name");
inline constexpr schema by_ip = list_by("ip");
inline constexpr schema by_topology = list_by("topologyKey");
/// A pod has many more fields, which only choose or prepare its machine.
inline constexpr open_schema pod({
  {"containers", &containers,
   "The container. eventd starts it only if the list has exactly one element.",
   2, true},
  {"volumes", &by_name,
   "Secrets and ConfigMaps that the container sees as files, and emptyDirs. "
   "Other volumes are not supported.",
   1},
  {"securityContext", &open,
   "Defaults for the securityContext of the container.", 14},
  {"terminationGracePeriodSeconds", &count,
   "The time between the stop signal and SIGKILL. The default is 5, and more "
   "than 300 "
   "counts as 300.",
   4},
  {"initContainers", &by_name, "Not supported.", 20},
  {"hostNetwork", &schemas::boolean, "Not supported.", 11},
  {"hostPID", &schemas::boolean, "Not supported.", 12},
  {"hostIPC", &schemas::boolean, "Not supported.", 13},
  {"restartPolicy", &schemas::text, no_effect, 3},
  {"serviceAccountName", &schemas::text,
   "The ServiceAccount whose permissions a container uses to call Services and "
   "to publish.",
   8},
  {"imagePullSecrets", &secrets,
   "Secrets with credentials for the image registry. By default, those of the "
   "ServiceAccount.",
   15},
  {"hostAliases", &by_ip, no_effect},
  {"topologySpreadConstraints", &by_topology, no_effect},
});

inline constexpr open_schema metadata({
  {"labels", &schemas::text_map, "Labels of each Pod.", 11},
  {"annotations", &schemas::text_map, "Annotations of each Pod.", 12},
});

inline constexpr object_schema pod_template({
  {"metadata", &metadata, "Labels and annotations of each Pod.", 1},
  {"spec", &pod, "What each Pod runs. Other fields of a pod have no effect.", 2,
   true},
});

/// Whether eventd cannot read this part of a pod from protobuf. Dropping it
/// would change what runs, so such a request is refused.
constexpr bool needs_json(const schema& x) {
  return &x == &open || &x == &origin || &x == &group;
}

} // namespace eventd::actors::pod_shapes
