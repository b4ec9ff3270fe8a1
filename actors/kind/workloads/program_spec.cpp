// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/program_spec.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <boost/json/serialize.hpp>

#include "actors/base/text/parsing.hpp"
#include "actors/kind/warnings.hpp"
#include "actors/kind/workloads/pod_parts.hpp"
#include "actors/kind/workloads/pod_shapes.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace pod_reading {

constexpr std::string_view off_host
  = "is not supported: no container may reach its node";
constexpr std::string_view no_volumes
  = "has no effect here: a program sees the files of its node, and no volumes";
/// Knative adds this volume to each job.
constexpr std::string_view event_volume = "jobsink-event";

/// Whether a member is set to something other than null, false, "", {} or [].
bool asks(const json::value* x) {
  return x && *x != false && !says_nothing(*x);
}

/// Whether each part is a name, so that the path cannot leave its directory.
bool is_plain_path(std::string_view x) {
  return x.size() <= 1'024
         && std::ranges::all_of(split_at(x, "/"), [](std::string_view part) {
              return is_alnum_or(part, "._-+@") && part != "." && part != "..";
            });
}

void refuse_if_set(strict_reader& from, std::string_view key,
                   std::string_view why) {
  if (asks(from.any(key)))
    from.refuse(key, std::string{why});
}

std::vector<std::string> texts(strict_reader& from, std::string_view key) {
  auto made = strings_in(from.any(key));
  for (const auto& x : made)
    if (x.find('\0') != x.npos)
      from.refuse(key, "cannot contain a NUL character");
  return made;
}

class reader {
public:
  reader(const json::object& document, program_spec& made)
    : document_(document), made_(made) {}

  void read(strict_reader& pod, strict_reader& container) {
    made_.image = container.string("image").value_or("");
    refuse_if_set(pod, "initContainers",
                  "is not supported: eventd runs only one container; let it do "
                  "this work first");
    read_volumes(pod, container);
    std::ranges::sort(made_.mounts, {}, &program_mount::path);
    read_account(pod);
    refuse_if_set(container, "lifecycle",
                  "is not supported: its hooks would not be run");
    refuse_if_set(container, "volumeDevices", off_host);
    for (const auto* key : {"hostNetwork", "hostPID", "hostIPC"})
      if (asks(pod.any(key)))
        not_for_image(pod, key, off_host);
    read_rights(pod.object("securityContext"));
    read_rights(container.object("securityContext"));
    if (!group_.empty() && made_.user.empty())
      container.refuse("securityContext", "needs a runAsUser for runAsGroup");
    made_.user += group_;
    read_process(container);
    read_variables(pod, container);
    read_ports(container);
    if (const auto* x = pod.any("terminationGracePeriodSeconds");
        x && x->is_int64())
      made_.grace_ms
        = std::clamp<int64_t>(x->get_int64(), 0, grace_s_max) * 1'000;
  }

private:
  bool is_source() const { return made_.use == program_use::source; }

  void not_for_program(strict_reader& from, std::string_view key,
                       std::string_view why) {
    if (made_.image.empty())
      from.refuse(key, std::string{why});
    else if (!made_.not_as_program)
      made_.not_as_program = invalid_field(from.path_of(key), std::string{why});
  }

  /// The programs of sources have always ignored these fields.
  void not_for_image(strict_reader& from, std::string_view key,
                     std::string_view why) {
    not_for_image(from, invalid_field(from.path_of(key), std::string{why}));
  }

  void not_for_image(strict_reader& from, failure why) {
    if (!is_source())
      from.refuse(std::move(why));
    else if (!made_.not_as_image)
      made_.not_as_image = std::move(why);
  }

  reference beside(std::string_view kind, std::string name) const {
    return {"v1", std::string{kind},
            std::string{string_at(document_, "metadata.namespace")},
            std::move(name)};
  }

  void read_account(strict_reader& pod) {
    made_.account = beside("ServiceAccount", "default");
    for (const auto* key : {"serviceAccount", "serviceAccountName"})
      if (const auto* x = pod.any(key); asks(x) && x->is_string())
        made_.account.name = x->get_string();
    if (const auto* all = pod.any("imagePullSecrets"); all && all->is_array())
      for (const auto& x : all->get_array())
        if (x.is_object())
          made_.pull_secrets.emplace_back(string_at(x.get_object(), "name"));
  }

  void read_rights(strict_reader from) {
    constexpr std::string_view no_more
      = "is not supported: a container never gets extra privileges";
    refuse_if_set(from, "privileged", no_more);
    auto more = from.object("capabilities");
    refuse_if_set(more, "add", no_more);
    auto read_id = [&](const char* key, const std::string& what) {
      auto id = from.integer(key);
      if (id)
        not_for_program(from, key,
                        "has no effect here: a program runs as the " + what
                          + " of eventd");
      if (id && (*id < 0 || *id > INT32_MAX))
        from.refuse(key, "must be 0 to 2147483647");
      return id;
    };
    if (auto id = read_id("runAsGroup", "group"))
      group_ = ':' + std::to_string(*id);
    if (auto id = read_id("runAsUser", "user"))
      made_.user = std::to_string(*id);
  }

  void read_process(strict_reader& from) {
    made_.name = from.string("name").value_or("");
    made_.command = texts(from, "command");
    made_.arguments = texts(from, "args");
    if (made_.command.empty() && made_.image.empty())
      from.refuse("command", "is required: name a program, or set image");
    made_.folder = from.string("workingDir").value_or("");
    made_.pull_policy = from.string("imagePullPolicy").value_or("");
    if (!made_.pull_policy.empty()
        && std::ranges::count(pod_shapes::pull_policies, made_.pull_policy)
             == 0)
      not_for_image(from, "imagePullPolicy",
                    "must be Always, IfNotPresent or Never");
    auto limits = from.object("resources").object("limits");
    made_.memory_bytes_max = read_byte_size(limits, "memory");
  }

  void read_ports(strict_reader& from) {
    if (const auto* all = from.any("ports"); all && all->is_array())
      for (const auto& x : all->get_array())
        if (x.is_object() && number_at(x.get_object(), "hostPort") != 0)
          not_for_image(from, {ec::invalid_resource,
                               from.path_of("ports")
                                 + ": cannot have a hostPort: no container may "
                                   "reach its node",
                               from.path_of("ports") + ".hostPort"});
    if (made_.use != program_use::server)
      return;
    for_each_object(from, "ports", [&](strict_reader x) {
      auto number = x.integer("containerPort").value_or(0);
      if (number < 0 || number > UINT16_MAX)
        x.refuse("containerPort", "must be 1 to 65535");
      else if (number > 0 && x.string("protocol").value_or("TCP") == "TCP")
        made_.ports.push_back(
          {x.string("name").value_or(""), static_cast<uint16_t>(number)});
    });
    read_probes(from, made_);
  }

  /// Reads a `secretKeyRef`, a `configMapRef` or the like.
  void read_origin(strict_reader& from, std::string_view field,
                   program_variable& made) const {
    auto to = from.object(field);
    if (!to.present())
      return;
    std::string kind = field.starts_with("secret") ? "Secret" : "ConfigMap";
    made.from = beside(kind, to.string("name").value_or(""));
    if (made.from->name.empty())
      to.refuse("name", "is required: which " + kind + '?');
    made.key = to.string("key").value_or("");
    made.is_optional = asks(to.any("optional"));
  }

  program_variable read_variable(strict_reader from, strict_reader& pod,
                                 strict_reader& container) {
    program_variable made;
    made.name = from.string("name").value_or("");
    made.value = from.string("value").value_or("");
    if (auto why = problem_of_variable(made.name, true); !why.empty())
      from.refuse("name", "'" + made.name + "' " + why);
    if (auto why = problem_of_variable(made.name); !why.empty())
      not_for_program(from, "name", "'" + made.name + "' " + why);
    auto origin = from.object("valueFrom");
    for (const auto* key : {"secretKeyRef", "configMapKeyRef"})
      read_origin(origin, key, made);
    if (made.from && made.key.empty())
      origin.refuse("needs a key");
    if (origin.has("fieldRef"))
      read_field_ref(origin.object("fieldRef"), document_, pod, made,
                     made_.warnings);
    else if (origin.has("resourceFieldRef") && !made.from)
      made.value
        = read_resource_ref(origin.object("resourceFieldRef"), container);
    else if (origin.present() && !made.from)
      origin.refuse("must have a secretKeyRef, configMapKeyRef or fieldRef");
    return made;
  }

  void read_variables(strict_reader& pod, strict_reader& from) {
    for_each_object(from, "envFrom", [&](strict_reader x) {
      program_variable all;
      all.name = x.string("prefix").value_or("");
      for (const auto* key : {"secretRef", "configMapRef"})
        read_origin(x, key, all);
      if (!all.from)
        x.refuse("must have a secretRef or configMapRef");
      made_.variables.push_back(std::move(all));
    });
    for_each_object(from, "env", [&](strict_reader x) {
      made_.variables.push_back(read_variable(std::move(x), pod, from));
    });
  }

  uint16_t read_mode(strict_reader& from, const char* key, uint16_t usual) {
    const auto* x = from.any(key);
    auto mode = x && x->is_int64() ? x->get_int64() : -1;
    if (x && (mode < 0 || mode > 0777))
      made_.warnings.push_back(
        from.path_of(key)
        + " has no effect beyond the bits 0777, or 511 in JSON");
    return mode < 0 ? usual : static_cast<uint16_t>(mode & 0777);
  }

  program_mount read_volume(strict_reader& volume) {
    program_mount made;
    refuse_if_set(volume, "hostPath", off_host);
    auto is_secret = volume.has("secret");
    auto from = volume.object(is_secret ? "secret" : "configMap");
    if (!from.present())
      volume.refuse(
        "is not supported: a volume must be a secret, configMap or emptyDir");
    const auto* name_key = is_secret ? "secretName" : "name";
    made.from = beside(is_secret ? "Secret" : "ConfigMap",
                       from.string(name_key).value_or(""));
    if (made.from.name.empty())
      from.refuse(name_key, "is required");
    made.is_optional = asks(from.any("optional"));
    made.mode = read_mode(from, "defaultMode", made.mode);
    for_each_object(from, "items", [&](strict_reader x) {
      auto path = x.string("path").value_or("");
      made.items.push_back(
        {x.string("key").value_or(""), path, read_mode(x, "mode", made.mode)});
      if (!is_plain_path(path))
        x.refuse("path", "must be a relative path without '..'");
    });
    return made;
  }

  void read_volumes(strict_reader& pod, strict_reader& container) {
    auto is_event = [&](const std::string& name) {
      return made_.use == program_use::job && name == event_volume;
    };
    std::map<std::string, program_mount> volumes;
    std::map<std::string, uint64_t> empty; // With their sizes.
    for_each_object(pod, "volumes", [&](strict_reader x) {
      auto name = x.string("name").value_or("");
      if (is_event(name))
        return refuse_if_set(x, "hostPath", off_host);
      if (x.has("emptyDir") && !x.has("secret") && !x.has("configMap")) {
        auto dir = x.object("emptyDir");
        empty[name] = read_byte_size(dir, "sizeLimit");
        return refuse_if_set(x, "hostPath", off_host);
      }
      not_for_program(pod, "volumes", no_volumes);
      volumes[name] = read_volume(x);
    });
    for_each_object(container, "volumeMounts", [&](strict_reader x) {
      auto name = x.string("name").value_or("");
      if (!is_event(name) && !empty.contains(name))
        not_for_program(container, "volumeMounts", no_volumes);
      auto path = without_end_slashes(x.string("mountPath").value_or(""));
      if (!path.starts_with('/') || !is_plain_path(path.substr(1)))
        x.refuse("mountPath", "must be an absolute path of letters, digits and "
                              "\"._-+@\", without '..'");
      if (is_event(name)) {
        made_.event_folder = path;
        return refuse_if_set(x, "subPath", "is not supported for the event");
      }
      if (!volumes.contains(name) && !empty.contains(name))
        return x.refuse("name", "'" + name + "' is not one of the volumes");
      if (made_.mounts.size() + made_.empty_dirs.size() == mounts_max)
        return x.refuse("exceeds the limit: a container can have "
                        + std::to_string(mounts_max) + " mounts");
      if (empty.contains(name))
        return made_.empty_dirs.push_back(
          {path, empty[name], asks(x.any("readOnly"))});
      refuse_if_set(x, "subPathExpr", "is not supported");
      auto& mount = made_.mounts.emplace_back(volumes[name]);
      mount.path = path;
      mount.sub_path = x.string("subPath").value_or("");
    });
  }

  const json::object& document_;
  program_spec& made_;
  std::string group_; ///< ":1000"
};

} // namespace pod_reading

} // namespace

const json::object& container_in(const json::object& pod, std::string& path) {
  static const json::object none;
  if (const auto& all = array_at(pod, "containers"); !all.empty()) {
    path += ".containers[0]";
    return all[0].is_object() ? all[0].get_object() : none;
  }
  if (path == "spec")
    return pod;
  path += ".container";
  return object_at(pod, "container");
}

result<program_spec> read_program(const json::object& document,
                                  const std::string& path, program_use use) {
  const auto& given = object_at(document, path);
  auto count = array_at(given, "containers").size()
               + (path == "spec" || !object_at(given, "container").empty());
  if (count != 1)
    return invalid_field(path + ".containers",
                         "must have one element, and has "
                           + std::to_string(count)
                           + ": eventd runs one container in each Pod");
  std::optional<failure> problem;
  strict_reader pod{given, path, problem};
  auto inner = path;
  const auto& members = container_in(given, inner);
  strict_reader container{members, inner, problem};
  program_spec made;
  made.use = use;
  pod_reading::reader{document, made}.read(pod, container);
  if (problem)
    return *problem;
  if (!is_label(made.name))
    made.name = use == program_use::source ? "source" : "user-container";
  return made;
}

failure with_reason(failure why) {
  constexpr auto rights = std::to_array<std::string_view>(
    {".privileged", ".capabilities.add", ".hostNetwork", ".hostPID", ".hostIPC",
     ".hostPath", ".hostPort", ".volumeDevices"});
  auto is_right = std::ranges::any_of(
    rights, [&](auto x) { return why.field.ends_with(x); });
  why.reason = is_right ? "PrivilegesRefused" : "TemplateRefused";
  return why;
}

std::string overrides_of(const json::object& document) {
  return json::serialize(json::object{
    {"extensions", object_at(document, "spec.ceOverrides.extensions")}});
}

} // namespace eventd::actors
