// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/pod_template.hpp"

#include <algorithm>
#include <set>

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/parsing.hpp"
#include "actors/base/text/quantity.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/warnings.hpp"
#include "actors/kind/workloads/pod_shapes.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace template_parts {

/// Kubernetes and Knative fill these in, so exported manifests have them.
bool is_default(std::string_view key, const json::value& x) {
  static const json::object defaults{
    {"apiVersion", "v1"},
    {"completions", 1},
    {"dnsPolicy", "ClusterFirst"},
    {"medium", "Memory"},
    {"mountPropagation", "None"},
    {"parallelism", 1},
    {"protocol", "TCP"},
    {"revisionHistoryLimit", 10},
    {"schedulerName", "default-scheduler"},
    {"successThreshold", 1},
    {"terminationMessagePath", "/dev/termination-log"},
    {"terminationMessagePolicy", "File"},
  };
  const auto* usual = defaults.if_contains(key);
  return says_nothing(x) || (usual && *usual == x);
}

/// Returns what a Pod shows of its template. It has only fields that have an
/// effect and have been checked, because clients refuse a Pod of another form.
json::object shown_spec(const json::object& container, const program_spec& x) {
  json::object shown{{"name", x.name}};
  for (const auto* key : {"image", "command", "args", "workingDir", "env",
                          "envFrom", "resources", "imagePullPolicy"})
    if (const auto* value = container.if_contains(key);
        value && !says_nothing(*value))
      shown[key] = *value;
  if (auto* all = shown.if_contains("resources"); all && all->is_object()) {
    all->get_object().clear();
    if (x.memory_bytes_max > 0)
      all->get_object()["limits"].emplace_object()["memory"]
        = quantity_of(x.memory_bytes_max);
  }
  json::array ports;
  for (const auto& [name, number] : x.ports) {
    json::object port{{"containerPort", number}, {"protocol", "TCP"}};
    if (!name.empty())
      port["name"] = name;
    ports.push_back(std::move(port));
  }
  if (!ports.empty())
    shown["ports"] = std::move(ports);
  json::object made{
    {"restartPolicy", x.use == program_use::job ? "Never" : "Always"},
    {"terminationGracePeriodSeconds", x.grace_ms / 1'000}};
  made["containers"].emplace_array().push_back(std::move(shown));
  return made;
}

} // namespace template_parts

} // namespace

result<workload_spec> read_template(const json::object& document,
                                    const std::string& path, program_use use) {
  auto pod_path = path.empty() ? "spec" : path + ".spec";
  auto program = read_program(document, pod_path, use);
  if (!program)
    return with_reason(program.error());
  auto inner = pod_path;
  const auto& container = container_in(object_at(document, pod_path), inner);
  std::optional<failure> problem;
  auto meta = read_metadata(
    {object_at(document, path + ".metadata"), path + ".metadata", problem});
  // A source may have anything there, because it used to have no effect.
  if (problem && use != program_use::source)
    return with_reason(*problem);
  if (problem)
    meta = {};
  // The schema of a Knative Service leaves its template open.
  if (use == program_use::server)
    if (auto ok = check(pod_shapes::container, container); !ok)
      return with_reason(
        {ec::invalid_resource, inner + '.' + ok.error().detail});
  workload_spec made;
  made.pod_spec = template_parts::shown_spec(container, *program);
  made.program = std::move(*program);
  made.labels = std::move(meta.labels);
  made.annotations = std::move(meta.annotations);
  made.pod_stem = short_name_of(document, 57);
  return made;
}

std::string short_name_of(const json::object& document, size_t size) {
  auto name = string_at(document, "metadata.name").substr(0, size);
  return std::string{name.substr(0, name.find_last_not_of("-.") + 1)};
}

void idle_fields::add_members(
  const json::object& members, const std::string& path,
  std::initializer_list<std::string_view> used,
  std::initializer_list<std::string_view> also_used) {
  for (const auto& x : members) {
    std::string_view key = x.key();
    if (std::ranges::count(used, key) + std::ranges::count(also_used, key) == 0
        && x.value() != false && !template_parts::is_default(key, x.value()))
      add(path_to(path, key));
  }
}

void idle_fields::add_all_but(const std::string& path,
                              std::initializer_list<std::string_view> used) {
  add_members(object_at(document_, path), path, used);
}

void idle_fields::add_below(const json::object& from, const std::string& path,
                            std::string_view inner,
                            std::initializer_list<std::string_view> used) {
  if (inner.empty())
    return add_members(from, path, used);
  auto key = take_word(inner, '.');
  auto next = path_to(path, key);
  add_below(object_at(from, key), next, inner, used);
  size_t i = 0;
  for (const auto* x : objects_at(from, key))
    add_below(*x, next + '[' + std::to_string(i++) + ']', inner, used);
}

void idle_fields::add_probes(const json::object& container,
                             const std::string& path) {
  for (std::string key : {"startupProbe", "readinessProbe", "livenessProbe"}) {
    add_below(container, path, key,
              {"httpGet", "tcpSocket", "exec", "grpc", "initialDelaySeconds",
               "periodSeconds", "timeoutSeconds", "failureThreshold",
               key == "readinessProbe" ? "successThreshold"
                                       : "terminationGracePeriodSeconds"});
    add_below(container, path, key + ".httpGet",
              {"path", "port", "scheme", "httpHeaders"});
    add_below(container, path, key + ".tcpSocket", {"port"});
    add_below(container, path, key + ".grpc", {"port"});
    add_below(container, path, key + ".exec", {"command"});
  }
}

void idle_fields::add_ports(const json::object& container,
                            const std::string& path) {
  add_below(container, path, "ports", {"containerPort", "name", "hostPort"});
  for (const auto* x : objects_at(container, "ports"))
    if (string_at(*x, "name") == "h2c")
      found_.push_back(
        path
        + ".ports: the name h2c has no effect, and requests come as HTTP/1.1");
}

void idle_fields::add_mounts(const json::object& pod,
                             const json::object& container,
                             const std::string& path) {
  add_below(container, path, "volumeMounts",
            {"name", "mountPath", "subPath", "readOnly"});
  std::set<std::string_view> empty;
  for (const auto* x : objects_at(pod, "volumes"))
    if (x->contains("emptyDir"))
      empty.insert(string_at(*x, "name"));
  std::vector<std::string> mounted;
  size_t i = 0;
  for (const auto* x : objects_at(container, "volumeMounts")) {
    auto at = path + ".volumeMounts[" + std::to_string(i++) + ']';
    std::string name{string_at(*x, "name")};
    if (!empty.contains(name) || mounted.size() == mounts_max)
      continue;
    auto part
      = without_end_slashes(name + '/' + std::string{string_at(*x, "subPath")})
        + '/';
    auto overlaps = [&](const std::string& y) {
      return y.starts_with(part) || part.starts_with(y);
    };
    if (string_at(container, "image").empty())
      found_.push_back(
        at + " has no effect: a program sees the files of its node");
    else if (std::ranges::any_of(mounted, overlaps))
      found_.push_back(
        at + " shares no files with the other mounts of its emptyDir");
    mounted.push_back(std::move(part));
  }
}

void idle_fields::add_pod(const std::string& path, program_use use,
                          std::initializer_list<std::string_view> used) {
  const auto& pod = object_at(document_, path);
  auto inner = path;
  const auto& container = container_in(pod, inner);
  auto if_image = [&](const char* key) {
    return string_at(container, "image").empty() ? "" : key;
  };
  add_members(pod, path,
              {"containers", "volumes", "securityContext", "restartPolicy",
               "terminationGracePeriodSeconds", if_image("imagePullSecrets"),
               if_image("serviceAccountName"), if_image("serviceAccount")},
              used);
  add_all_but(path + ".securityContext", {"runAsUser", "runAsGroup"});
  if (auto x = string_at(pod, "restartPolicy");
      !x.empty() && (x == "Always") == (use == program_use::job))
    add(path + ".restartPolicy");
  if (const auto* x = pod.if_contains("hostUsers"); x && *x == false)
    add(path + ".hostUsers");
  add_below(pod, path, "volumes", {"name", "secret", "configMap", "emptyDir"});
  add_below(pod, path, "volumes.emptyDir", {"sizeLimit"});
  for (std::string key : {"volumes.secret", "volumes.configMap"}) {
    add_below(pod, path, key,
              {key == "volumes.secret" ? "secretName" : "name", "items",
               "optional", "defaultMode"});
    add_below(pod, path, key + ".items", {"key", "path", "mode"});
  }
  auto add_in
    = [&](const char* key, std::initializer_list<std::string_view> known) {
        add_below(container, inner, key, known);
      };
  auto listens = use == program_use::server;
  auto if_listens = [&](const char* key) { return listens ? key : ""; };
  add_members(container, inner,
              {"name", "image", "command", "args", "env", "envFrom",
               "workingDir", "resources", "securityContext", "volumeMounts",
               if_image("imagePullPolicy")},
              {if_listens("ports"), if_listens("startupProbe"),
               if_listens("readinessProbe"), if_listens("livenessProbe")});
  add_in("securityContext", {"runAsUser", "runAsGroup"});
  add_in("resources", {"limits"});
  add_in("resources.limits", {"memory"});
  add_in("env.valueFrom.fieldRef", {"fieldPath"});
  add_in("env.valueFrom.resourceFieldRef", {"resource", "divisor"});
  add_mounts(pod, container, inner);
  if (!listens)
    return;
  add_ports(container, inner);
  add_probes(container, inner);
}

std::vector<std::string>
idle_fields::warnings(const resource_kind& kind) const {
  auto read = kind.read_workload(document_);
  if (!read)
    return {"eventd does not start this " + std::string{kind.name} + ": "
            + read.error().detail};
  auto made = std::move(read->program.warnings);
  made.insert(made.end(), found_.begin(), found_.end());
  return made;
}

} // namespace eventd::actors
