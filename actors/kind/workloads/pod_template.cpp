// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/pod_template.hpp"

#include <algorithm>

#include "actors/kind/check.hpp"
#include "actors/kind/warnings.hpp"
#include "actors/kind/workloads/pod_shapes.hpp"
#include "actors/object/metadata.hpp"
#include "actors/text/quantity.hpp"

namespace eventd::actors {

namespace {

namespace template_parts {

/// Kubernetes and Knative fill these in, so exported manifests have them.
bool is_default(std::string_view key, const json::value& x) {
  static const json::object defaults{
    {"completions", 1},
    {"dnsPolicy", "ClusterFirst"},
    {"parallelism", 1},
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

void idle_fields::add_pod(const std::string& path, program_use use,
                          std::initializer_list<std::string_view> used) {
  const auto& pod = object_at(document_, path);
  add_members(pod, path,
              {"containers", "volumes", "securityContext", "restartPolicy",
               "terminationGracePeriodSeconds"},
              used);
  add_all_but(path + ".securityContext", {"runAsUser", "runAsGroup"});
  auto inner = path;
  const auto& container = container_in(pod, inner);
  auto add_in
    = [&](const char* key, std::initializer_list<std::string_view> known) {
        add_members(object_at(container, key), inner + '.' + key, known);
      };
  auto listens = use == program_use::server;
  add_members(container, inner,
              {"name", "image", "command", "args", "env", "envFrom",
               "workingDir", "resources", "securityContext", "imagePullPolicy",
               "volumeMounts"},
              {listens ? "ports" : "", listens ? "readinessProbe" : ""});
  add_in("securityContext", {"runAsUser", "runAsGroup"});
  add_in("resources", {"limits"});
  add_in("resources.limits", {"memory"});
  if (!listens)
    return;
  // Opening the port is the test that always applies.
  add_in("readinessProbe", {"httpGet", "tcpSocket"});
  add_in("readinessProbe.httpGet", {"path", "port", "scheme"});
}

std::vector<std::string>
idle_fields::warnings(const resource_kind& kind) const {
  if (auto read = kind.read_workload(document_); !read)
    return {"eventd does not start this " + std::string{kind.name} + ": "
            + read.error().detail};
  std::vector<std::string> made;
  made.reserve(found_.size());
  for (const auto& path : found_)
    made.push_back(path + " has no effect");
  return made;
}

} // namespace eventd::actors
