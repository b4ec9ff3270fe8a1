// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/launch.hpp"

#include <algorithm>
#include <set>

#include "actors/extensions/workload/container_access.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/label_selector.hpp"
#include "actors/kind/workloads/program_spec.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace launching {

constexpr uint16_t port_default = 8080; ///< As in Knative.

/// Linux starts no process with a longer variable or argument, or with much
/// more of them in all. The reason is then BadVariable.
constexpr size_t word_bytes_max = 128 * 1024 - 1;
constexpr size_t words_bytes_max = size_t{2} << 20;

/// Each instance gets a copy of its files. With more, the reason is
/// FilesTooLarge.
constexpr size_t files_max = 256;
constexpr size_t files_bytes_max = size_t{4} << 20;

failure missing_key(const reference& from, const std::string& key) {
  return {ec::invalid_resource,
          from.kind + ' ' + from.namespace_name + '/' + from.name
            + " has no key " + key,
          because{from.kind + "KeyNotFound"}};
}

class launcher {
public:
  launcher(const workload_spec& spec, const launch_context& in)
    : spec_(spec), x_(spec.program), in_(in) {}

  result<run_program> make() {
    made_.folder = x_.folder;
    made_.memory_bytes_max = x_.memory_bytes_max;
    made_.grace_ms = x_.grace_ms;
    made_.probes = x_.probes;
    made_.empty_dirs = x_.empty_dirs;
    made_.port = !x_.ports.empty() ? x_.ports[0].number
                 : listens()       ? port_default
                                   : uint16_t{0};
    if (const auto& why = in_.as_image ? x_.not_as_image : x_.not_as_program)
      return with_reason(*why);
    if (in_.as_image) {
      made_.image = full_image_name(x_.image);
      made_.pull_policy = x_.pull_policy;
      made_.user = x_.user;
    }
    auto ok = find_variables();
    for (const auto& mount : x_.mounts)
      if (ok)
        ok = add_files(mount);
    if (ok)
      ok = add_words();
    if (!ok)
      return ok.error();
    if (in_.as_image)
      add_container_access(made_, x_, in_);
    return std::move(made_);
  }

private:
  bool listens() const { return spec_.shape == workload_shape::on_demand; }

  /// Returns the decoded entries of a Secret or ConfigMap.
  result<variable_map> entries_of(const reference& from, bool is_optional,
                                  bool with_binary = false) const {
    auto document = in_.find(from);
    if (!document && !is_optional)
      return failure{ec::invalid_resource,
                     from.kind + ' ' + from.namespace_name + '/' + from.name
                       + " does not exist",
                     because{from.kind + "NotFound"}};
    variable_map made;
    auto add = [&](std::string_view member, bool is_encoded) {
      for (const auto& x : object_at(*document, member))
        if (const auto* text = x.value().if_string())
          made[x.key()]
            = is_encoded ? from_base64(*text).value_or("") : std::string{*text};
    };
    if (document)
      add("data", from.kind == "Secret");
    if (document && with_binary)
      add("binaryData", true);
    return made;
  }

  void set(const std::string& name, std::string value) {
    bytes_ += name.size() + value.size();
    pod_names_.erase(name);
    variables_[name] = std::move(value);
  }

  result<void> look_up(const program_variable& x, const reference& from) {
    auto entries = EVENTD_TRY(entries_of(from, x.is_optional));
    if (!x.key.empty()) {
      auto found = entries.find(x.key);
      if (found != entries.end())
        set(x.name, found->second);
      else if (!x.is_optional)
        return missing_key(from, x.key);
      return {};
    }
    // As in a pod, keys that cannot be variables are left out.
    for (const auto& [key, value] : entries)
      if (problem_of_variable(x.name + key, in_.as_image).empty())
        set(x.name + key, value);
    return {};
  }

  /// Returns the value of a `program_variable::field`.
  std::string field_of_pod(std::string_view path) const {
    if (path == "spec.nodeName")
      return in_.node_name;
    if (path.starts_with("status.podIP"))
      return in_.as_image ? "0.0.0.0" : "127.0.0.1";
    if (path.starts_with("status.hostIP"))
      return in_.as_image ? "host.containers.internal" : "127.0.0.1";
    auto is_label = take_word(path, '\'') == "metadata.labels[";
    const auto& all = is_label ? spec_.labels : spec_.annotations;
    auto found = strings_in(all.if_contains(take_word(path, '\'')));
    return found.empty() ? "" : found[0];
  }

  /// Returns the variables that a manifest cannot replace.
  variable_map own_variables() {
    variable_map own;
    if (const auto& sink = in_.sink) {
      own["K_SINK"] = sink->url;
      own["K_CE_OVERRIDES"]
        = sink->overrides.empty() ? x_.overrides : sink->overrides;
      if (x_.is_old)
        own["SINK"] = sink->url;
    }
    if (spec_.shape == workload_shape::job) {
      own["K_EVENT_PATH"] = x_.event_folder;
      made_.path_variables.emplace_back("K_EVENT_PATH");
    }
    // Only HOST knows the port of a program, and replaces $(PORT) itself.
    if (listens() && in_.as_image)
      own["PORT"] = std::to_string(made_.port);
    return own;
  }

  result<void> find_variables() {
    auto own = own_variables();
    variables_ = own;
    if (!in_.as_image)
      variables_.insert(
        {{"LANG", "C.UTF-8"}, {"PATH", "/usr/local/bin:/usr/bin:/bin"}});
    auto has_pod_name = in_.as_image || x_.use != program_use::source;
    for (const auto& x : x_.variables) {
      if (bytes_ > words_bytes_max)
        break;
      if (x.is_pod_name && has_pod_name) {
        variables_.erase(x.name);
        pod_names_.insert(x.name);
      } else if (!x.field.empty()) {
        set(x.name, field_of_pod(x.field));
      } else if (!x.from) {
        set(x.name, with_variables(x.value, variables_));
      } else if (auto found = look_up(x, *x.from); !found) {
        return found;
      }
    }
    for (const auto& [name, value] : own)
      set(name, value);
    if (made_.port != 0 && !in_.as_image)
      variables_.erase("PORT");
    return {};
  }

  result<void> add_words() {
    auto refuse = [](const std::string& why) {
      return failure{ec::invalid_resource, why, because{"BadVariable"}};
    };
    // Only HOST knows where a program has its files, and replaces these itself.
    auto known = variables_;
    for (const auto& name : made_.path_variables)
      if (!in_.as_image)
        known.erase(name);
    auto add = [&](const std::vector<std::string>& words, auto& out) {
      for (const auto& word : words)
        if (bytes_ <= words_bytes_max)
          bytes_ += out.emplace_back(with_variables(word, known)).size();
    };
    auto& last = in_.as_image ? made_.arguments : made_.command;
    add(x_.command, made_.command);
    add(x_.arguments, last);
    auto& [startup, readiness, liveness] = made_.probes;
    for (auto* probe : {&startup, &readiness, &liveness})
      if (*probe)
        add(std::exchange((*probe)->command, {}), (*probe)->command);
    if (x_.is_old && in_.sink
        && std::ranges::none_of(x_.arguments, [](const auto& word) {
             return word.starts_with("--sink=");
           }))
      last.push_back("--sink=" + in_.sink->plain_url);
    for (const auto& [name, value] : variables_) {
      if (value.find('\0') != value.npos)
        return refuse("the value of " + name
                      + " contains a NUL character, which a variable cannot "
                        "hold");
      if (name != "PORT" || !listens())
        made_.environment.push_back(name + '=' + value);
    }
    auto is_long = [](const auto& x) { return x.size() > word_bytes_max; };
    if (bytes_ > words_bytes_max || std::ranges::any_of(made_.command, is_long)
        || std::ranges::any_of(made_.arguments, is_long)
        || std::ranges::any_of(made_.environment, is_long))
      return refuse("a variable or argument must be shorter than 128 KiB, and "
                    "all of them together than 2 MiB");
    made_.name_variables.assign(pod_names_.begin(), pod_names_.end());
    return {};
  }

  result<void> add_files(const program_mount& x) {
    auto entries = EVENTD_TRY(entries_of(x.from, x.is_optional, true));
    auto items = x.items;
    if (items.empty())
      for (const auto& entry : entries)
        items.push_back({entry.first, entry.first, x.mode});
    // It also hides the files of a mount around it.
    std::erase_if(made_.files, [&](const program_file& file) {
      return (file.path + '/').starts_with(x.path + '/');
    });
    auto before = made_.files.size();
    for (const auto& [key, path, mode] : items) {
      auto found = entries.find(key);
      if (found == entries.end() && !x.is_optional)
        return missing_key(x.from, key);
      // What follows `subPath`: nothing if it names the file itself.
      auto inner = '/' + path;
      auto outer = x.sub_path.empty() ? "" : '/' + x.sub_path;
      if (found == entries.end() || !(inner + '/').starts_with(outer + '/'))
        continue;
      file_bytes_ += found->second.size();
      if (made_.files.size() == files_max || file_bytes_ > files_bytes_max)
        return failure{ec::invalid_resource,
                       "the volumes of a container may have at most 256 files "
                       "and 4 MiB",
                       because{"FilesTooLarge"}};
      made_.files.push_back(
        {x.path + inner.substr(outer.size()), found->second, mode});
    }
    if (!x.sub_path.empty() && !x.is_optional && made_.files.size() == before)
      return missing_key(x.from, x.sub_path);
    if (x.sub_path.empty()
        || (made_.files.size() > before && made_.files.back().path != x.path))
      made_.mounted_dirs.push_back(x.path);
    return {};
  }

  const workload_spec& spec_;
  const program_spec& x_;
  const launch_context& in_;
  run_program made_;
  variable_map variables_;
  std::set<std::string> pod_names_;
  size_t bytes_ = 0;
  size_t file_bytes_ = 0;
};

} // namespace launching

} // namespace

result<run_program> make_launch(const workload_spec& x,
                                const launch_context& in) {
  return launching::launcher{x, in}.make();
}

run_program for_instance(run_program x, const std::string& pod_name,
                         const std::string& event) {
  constexpr std::string_view event_path = "K_EVENT_PATH=";
  for (const auto& each : x.environment)
    if (!x.path_variables.empty() && each.starts_with(event_path))
      x.files.push_back({each.substr(event_path.size()) + "/event", event});
  for (const auto& name : x.name_variables) {
    auto mark = "$(" + name + ')';
    for (auto* list : {&x.command, &x.arguments, &x.environment})
      for (auto& word : *list)
        for (auto at = word.find(mark); at != word.npos;
             at = word.find(mark, at + pod_name.size()))
          word.replace(at, mark.size(), pod_name);
    x.environment.push_back(name + '=' + pod_name);
  }
  x.host_name = pod_name;
  if (std::ranges::none_of(x.environment, [](const auto& each) {
        return each.starts_with("HOSTNAME=");
      }))
    x.environment.push_back("HOSTNAME=" + pod_name);
  return x;
}

std::string with_variables(std::string_view text, const variable_map& known) {
  std::string made;
  while (made.size() <= launching::word_bytes_max) {
    auto at = text.find('$');
    made += text.substr(0, at);
    if (at == text.npos)
      break;
    text.remove_prefix(at);
    auto end = text.starts_with("$(") ? text.find(')') : text.npos;
    if (end == text.npos) {
      made += '$';
      text.remove_prefix(text.starts_with("$$") ? 2 : 1);
      continue;
    }
    auto found = known.find(text.substr(2, end - 2));
    made += found == known.end() ? text.substr(0, end + 1)
                                 : std::string_view{found->second};
    text.remove_prefix(end + 1);
  }
  return made;
}

bool binds(const json::object& binding, const resource_kind& kind,
           const json::object& workload) {
  const auto& subject = object_at(binding, "spec.subject");
  if (!kind.read_workload || kind.role == kind_role::source
      || string_at(binding, "metadata.namespace")
           != string_at(workload, "metadata.namespace")
      || kind_of_manifest(string_at(subject, "apiVersion"),
                          string_at(subject, "kind"))
           != &kind)
    return false;
  const auto* selector = subject.if_contains("selector");
  if (selector && selector->is_object())
    return selects(selector->get_object(),
                   object_at(workload, "metadata.labels"));
  return string_at(subject, "name") == string_at(workload, "metadata.name");
}

uint16_t target_port_of(const json::object& service, const workload_spec& x) {
  const auto& known = x.program.ports;
  auto usual = known.empty() ? launching::port_default : known[0].number;
  const auto* served = served_port_of(service);
  if (!served)
    return usual;
  const auto& port = *served;
  if (auto name = string_at(port, "targetPort"); !name.empty()) {
    auto found = std::ranges::find(known, name, &program_port::name);
    return found == known.end() ? usual : found->number;
  }
  auto number = number_at(port, "targetPort");
  return static_cast<uint16_t>(
    number > 0 && number <= UINT16_MAX ? number : number_at(port, "port"));
}

} // namespace eventd::actors
