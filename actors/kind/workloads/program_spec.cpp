// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/program_spec.hpp"

#include <algorithm>
#include <array>

#include <boost/json/serialize.hpp>

#include "actors/host/program_requests.hpp"
#include "actors/text/parsing.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// These variables make a loader, a shell, an interpreter or its libraries run
/// code other than the allowed program. BASH_ENV can even hold that code
/// itself. '*' matches any ending, because new versions bring new names.
constexpr auto unsafe_variables = std::to_array<std::string_view>({
  "ASPNETCORE_HOSTINGSTARTUP*",
  "AWKLIBPATH",
  "AWKPATH",
  "BASH*",
  "BUNDLE*",
  "BUN_*",
  "CDPATH",
  "CLASSPATH",
  "COMPlus_*",
  "CORECLR_*",
  "DENO_*",
  "DOTNET_*",
  "ELIXIR_ERL_OPTIONS",
  "ENV",
  "ERL_*",
  "FPATH",
  "GCONV_PATH",
  "GEM_*",
  "GLIBC_TUNABLES",
  "GOENV",
  "GOFLAGS",
  "GOPATH",
  "GOROOT",
  "GUILE_*",
  "HOME",
  "IFS",
  "JAVA_*",
  "JDK_*",
  "JULIA_*",
  "LD_*",
  "LOCPATH",
  "LUA_*",
  "NODE_COMPILE_CACHE",
  "NODE_OPTIONS",
  "NODE_PATH",
  "NPM_CONFIG_*",
  "OPENSSL_*",
  "PATH",
  "PERL*",
  "PHPRC",
  "PHP_INI_SCAN_DIR",
  "PIP_*",
  "PS4",
  "PYTHON*",
  "RUBY*",
  "R_*",
  "SHELL",
  "SHELLOPTS",
  "TCL*",
  "UV_*",
  "XDG_*",
  "ZDOTDIR",
  "_JAVA_*",
  "npm_config_*",
});

/// Exceptions from that list, which are common and harmless.
constexpr auto safe_variables = std::to_array<std::string_view>({
  "DOTNET_ENVIRONMENT",
  "PYTHONDONTWRITEBYTECODE",
  "PYTHONHASHSEED",
  "PYTHONIOENCODING",
  "PYTHONUNBUFFERED",
  "PYTHONUTF8",
});

bool runs_other_code(std::string_view name) {
  return std::ranges::count(safe_variables, name) == 0
         && std::ranges::any_of(unsafe_variables, [name](auto x) {
              return x.ends_with('*')
                       ? name.starts_with(x.substr(0, x.size() - 1))
                       : name == x;
            });
}

/// Fields that would change what a program sees or may do.
struct refused_field {
  std::string_view name;
  std::string_view why;
};
constexpr auto refused_in_pod = std::to_array<refused_field>({
  {"initContainers", "eventd runs only one program; let it do this work first"},
  {"volumes", "a program sees the files of its node, and no volumes"},
});
constexpr auto refused_in_container = std::to_array<refused_field>({
  {"lifecycle", "its hooks are not run"},
  {"volumeDevices", "a program sees the devices of its node"},
  {"volumeMounts", "a program sees the files of its node, and no volumes"},
});
constexpr auto refused_rights = std::to_array<refused_field>({
  {"privileged", "a program never gets more rights than eventd"},
  {"runAsGroup", "a program runs as the group of eventd"},
  {"runAsUser", "a program runs as the user of eventd"},
});

/// Whether a member is set to something other than null, false, {} or [].
bool asks(const json::value* x) {
  if (!x || x->is_null() || *x == false)
    return false;
  if (const auto* list = x->if_array())
    return !list->empty();
  const auto* object = x->if_object();
  return !object || !object->empty();
}

template <size_t N>
void refuse_all(strict_reader& from, const std::array<refused_field, N>& all) {
  for (const auto& [name, why] : all)
    if (asks(from.any(name)))
      from.refuse(name, "has no effect here: " + std::string{why});
}

void check_rights(strict_reader from) {
  refuse_all(from, refused_rights);
  auto more = from.object("capabilities");
  if (asks(more.any("add")))
    more.refuse("add", "has no effect here: a program never gets more rights "
                       "than eventd");
}

std::vector<std::string> texts(strict_reader& from, std::string_view key) {
  auto made = strings_in(from.any(key));
  for (const auto& x : made)
    if (x.find('\0') != x.npos)
      from.refuse(key, "cannot contain a NUL character");
  return made;
}

// -- variables ----------------------------------------------------------------

/// Whether Kubernetes allows the name. A shell could take others for functions.
bool is_variable(std::string_view x) {
  return is_alnum_or(x, "_-.") && !(x[0] >= '0' && x[0] <= '9');
}

/// Reads a `secretKeyRef`, a `configMapRef` or the like.
void read_origin(strict_reader& from, std::string_view field,
                 const std::string& space, program_variable& made) {
  auto to = from.object(field);
  if (!to.present())
    return;
  const auto* kind = field.starts_with("secret") ? "Secret" : "ConfigMap";
  auto name = to.string("name").value_or("");
  if (name.empty())
    to.refuse("name", "is required: which " + std::string{kind} + '?');
  made.from = reference{"v1", kind, space, name};
  made.key = to.string("key").value_or("");
  const auto* is_optional = to.any("optional");
  made.is_optional = is_optional && *is_optional == true;
}

program_variable read_variable(strict_reader from,
                               const json::object& document) {
  auto space = std::string{string_at(document, "metadata.namespace")};
  program_variable made;
  made.name = from.string("name").value_or("");
  made.value = from.string("value").value_or("");
  if (auto why = problem_of_variable(made.name); !why.empty())
    from.refuse("name", "'" + made.name + "' " + why);
  auto origin = from.object("valueFrom");
  for (const auto* key : {"secretKeyRef", "configMapKeyRef"})
    read_origin(origin, key, space, made);
  if (made.from && made.key.empty())
    origin.refuse("needs a key");
  if (auto field = origin.object("fieldRef"); field.present()) {
    auto path = field.string("fieldPath").value_or("");
    if (path != "metadata.name" && path != "metadata.namespace")
      field.refuse("fieldPath",
                   "must be metadata.name or metadata.namespace, which are "
                   "those of the source: there is no pod");
    made.value = string_at(document, path);
  } else if (origin.present() && !made.from) {
    origin.refuse("must have a secretKeyRef, configMapKeyRef or fieldRef");
  }
  return made;
}

void read_variables(strict_reader& from, const json::object& document,
                    program_spec& made) {
  auto space = std::string{string_at(document, "metadata.namespace")};
  for_each_object(from, "envFrom", [&](strict_reader x) {
    program_variable all;
    all.name = x.string("prefix").value_or("");
    for (const auto* key : {"secretRef", "configMapRef"})
      read_origin(x, key, space, all);
    if (!all.from)
      x.refuse("must have a secretRef or configMapRef");
    made.variables.push_back(std::move(all));
  });
  for_each_object(from, "env", [&](strict_reader x) {
    made.variables.push_back(read_variable(std::move(x), document));
  });
}

void read_memory(strict_reader limits, program_spec& made) {
  const auto* given = limits.any("memory");
  if (!given)
    return;
  auto text = given->is_string() ? std::string{given->get_string()}
                                 : json::serialize(*given);
  auto size = parse_size(text);
  if (!size || *size == 0)
    return limits.refuse("memory",
                         "'" + text + "' must be a size such as 256Mi");
  made.memory_bytes_max = *size;
}

program_spec read_container(strict_reader from, const json::object& document) {
  program_spec made;
  refuse_all(from, refused_in_container);
  check_rights(from.object("securityContext"));
  made.command = texts(from, "command");
  made.arguments = texts(from, "args");
  if (made.command.empty() && !from.string("image"))
    from.refuse("command", "is required: name the program to run");
  made.folder = from.string("workingDir").value_or("");
  read_memory(from.object("resources").object("limits"), made);
  read_variables(from, document, made);
  return made;
}

} // namespace

std::string problem_of_variable(std::string_view name) {
  if (!is_variable(name))
    return "must be letters, digits, '_', '-' and '.', and cannot begin with a "
           "digit";
  if (name == mark_variable)
    return "is set by eventd, which uses it to find the processes of a program";
  if (runs_other_code(name))
    return "can make a program run other code; set it in a script that starts "
           "the program";
  return {};
}

result<program_spec> read_program(const json::object& document) {
  std::optional<failure> problem;
  auto spec = strict_reader{document, "", problem}.object("spec");
  program_spec made;
  if (auto pod = spec.object("template").object("spec"); pod.present()) {
    refuse_all(pod, refused_in_pod);
    check_rights(pod.object("securityContext"));
    size_t containers = 0;
    for_each_object(pod, "containers", [&](strict_reader x) {
      if (containers++ == 0)
        made = read_container(std::move(x), document);
    });
    if (containers != 1)
      pod.refuse("containers", "must have one element, and has "
                                 + std::to_string(containers)
                                 + ": each program needs a source of its own");
  } else {
    made = read_container(spec, document);
  }
  made.overrides = overrides_of(document);
  made.is_old = string_at(document, "apiVersion").ends_with("/v1alpha1");
  if (problem)
    return *problem;
  return made;
}

std::string overrides_of(const json::object& document) {
  return json::serialize(json::object{
    {"extensions", object_at(document, "spec.ceOverrides.extensions")}});
}

} // namespace eventd::actors
