// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/pod_shapes.hpp"

#include <set>

#include "actors/extensions/workload/launch.hpp"
#include "tests/actors/kind/workloads/templates.hpp"

namespace eventd::actors {

namespace {

namespace heeded_paths {

constexpr const char* container = R"(, "command": ["a"], "args": ["a"],
  "workingDir": "/a", "imagePullPolicy": "Never", "resizePolicy": [1],
  "restartPolicy": "Always", "stdin": true, "stdinOnce": true, "tty": true,
  "terminationMessagePath": "/a", "terminationMessagePolicy": "a",
  "resources": {"limits": {"memory": "1Gi", "cpu": 2}, "claims": [1],
    "requests": {"cpu": 1}},
  "securityContext": {"runAsUser": 1, "runAsGroup": 1, "runAsNonRoot": true,
    "readOnlyRootFilesystem": true, "capabilities": {"drop": ["ALL"]}},
  "ports": [{"containerPort": 80, "name": "web", "hostIP": "::1"},
    {"containerPort": 53, "protocol": "UDP"}],
  "env": [{"name": "A", "value": "a"},
    {"name": "B", "valueFrom": {"secretKeyRef":
      {"name": "a", "key": "none", "optional": true}}},
    {"name": "C", "valueFrom": {"configMapKeyRef":
      {"name": "a", "key": "none", "optional": true}}},
    {"name": "D", "valueFrom": {"fieldRef":
      {"fieldPath": "metadata.labels['a']", "apiVersion": "v2"}}},
    {"name": "E", "valueFrom": {"resourceFieldRef":
      {"resource": "limits.cpu", "divisor": "1m", "containerName": "b"}}}],
  "envFrom": [{"prefix": "p", "secretRef": {"name": "a"}},
    {"secretRef": {"name": "none", "optional": true}},
    {"configMapRef": {"name": "none", "optional": true}}],
  "startupProbe": {"exec": {"command": ["a"]}, "successThreshold": 2},
  "livenessProbe": {"tcpSocket": {"port": 81, "host": "a"},
    "terminationGracePeriodSeconds": 2},
  "readinessProbe": {"httpGet": {"path": "/a", "port": "web", "host": "a",
      "httpHeaders": [{"name": "a", "value": "a"}]},
    "initialDelaySeconds": 2, "periodSeconds": 2, "timeoutSeconds": 2,
    "successThreshold": 2, "failureThreshold": 2,
    "terminationGracePeriodSeconds": 2},
  "volumeMounts": [{"name": "a", "mountPath": "/a", "subPath": "key"},
    {"name": "b", "mountPath": "/b", "mountPropagation": "HostToContainer"},
    {"name": "c", "mountPath": "/c", "readOnly": true, "subPathExpr": "a"}])";

constexpr const char* pod = R"(, "terminationGracePeriodSeconds": 1,
  "securityContext": {"fsGroup": 1}, "restartPolicy": "Never",
  "serviceAccountName": "a", "imagePullSecrets": [{"name": "a"}],
  "hostAliases": [1],
  "topologySpreadConstraints": [1], "hostUsers": false, "unheardOf": 1,
  "volumes": [{"name": "a", "secret": {"secretName": "a", "defaultMode": 256}},
    {"name": "b", "configMap": {"name": "a", "unheardOf": 1,
      "items": [{"key": "key", "path": "a", "mode": 493}]}},
    {"name": "c", "emptyDir": {"sizeLimit": "1Mi", "medium": "HugePages"}}])";

/// Members of a container and of its pod. A refusal hides all other fields.
constexpr std::pair<const char*, const char*> samples[]{
  {container, pod},
  {R"(, "livenessProbe": {"grpc": {"port": 1, "service": "a"}})", ""},
  {R"(, "livenessProbe": {"httpGet": {"scheme": "HTTPS"}})", ""},
  {R"(, "lifecycle": {"preStop": 1})", ""},
  {R"(, "volumeDevices": [1])", ""},
  {R"(, "ports": [{"hostPort": 1}])", ""},
  {"", R"(, "initContainers": [1])"},
  {"", R"(, "hostNetwork": true)"},
  {"", R"(, "hostPID": true)"},
  {"", R"(, "hostIPC": true)"},
};

/// Returns what starts, and all that the user is told.
auto outcome_of(const json::object& service) {
  launch_context context;
  context.as_image = true;
  context.find = [](const reference& x) -> std::optional<json::object> {
    if (x.name != "a")
      return {};
    return tests::document(R"({"data": {"key": "YW55"}})");
  };
  auto told = knative_service_kind.warn(service);
  auto read = tests::workload_in(service);
  auto launch = read ? make_launch(*read, context) : read.error();
  told.push_back(launch ? read->program.name : launch.error().detail);
  return std::pair{launch ? *launch : run_program{}, told};
}

/// Adds the path of each member without which the outcome is another.
void find_heeded(const json::object& service, json::value& x,
                 const std::string& path, std::set<std::string>& all,
                 std::set<std::string>& heeded) {
  if (auto* list = x.if_array())
    for (auto& each : *list)
      find_heeded(service, each, path, all, heeded);
  if (!x.is_object())
    return;
  const auto whole = x.get_object();
  auto before = outcome_of(service);
  for (const auto& member : whole) {
    auto inner = path_to(path, member.key());
    all.insert(inner);
    x.get_object().stable_erase(member.key());
    if (outcome_of(service) != before)
      heeded.insert(inner);
    x = whole;
    find_heeded(service, x.get_object()[member.key()], inner, all, heeded);
  }
}

void add_paths(const schema& x, const std::string& path,
               std::set<std::string>& all) {
  if (x.items)
    add_paths(*x.items, path, all);
  for (const auto& each : x.fields)
    add_paths(*each.type, *all.insert(path_to(path, each.name)).first, all);
}

} // namespace heeded_paths

} // namespace

TEST_CASE("each field of a pod has an effect, a warning or a refusal",
          "[kind][workloads]") {
  std::set<std::string> all;
  std::set<std::string> heeded;
  heeded_paths::add_paths(pod_shapes::pod, "", all);
  for (auto [container, pod] : heeded_paths::samples) {
    auto service = tests::knative_service_with(tests::template_with(
      R"("name": "a", "image": "a")" + std::string{container}, pod));
    auto& spec = service["spec"].as_object()["template"].as_object()["spec"];
    heeded_paths::find_heeded(service, spec, "", all, heeded);
  }
  for (const auto& path : all) {
    INFO(path);
    CHECK(heeded.contains(path));
  }
}

TEST_CASE("protobuf cannot drop a probe", "[kind][workloads]") {
  for (const auto& x : pod_shapes::container_fields)
    if (x.name.ends_with("Probe"))
      CHECK((x.number != 0 && x.type == &pod_shapes::probe));
}

} // namespace eventd::actors
