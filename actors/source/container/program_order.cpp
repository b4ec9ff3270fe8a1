// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/container/program_order.hpp"

#include <algorithm>

#include "storage/model/base64.hpp"

namespace eventd::actors {

namespace {

/// Returns the decoded entries of a Secret or ConfigMap.
variable_map entries_of(const json::object& document) {
  variable_map made;
  auto is_secret = string_at(document, "kind") == "Secret";
  for (const auto& [key, value] : object_at(document, "data"))
    if (const auto* text = value.if_string())
      made[key]
        = is_secret ? from_base64(*text).value_or("") : std::string{*text};
  return made;
}

result<void> look_up(const program_variable& x, const source_context& in,
                     variable_map& made) {
  auto wanted
    = x.from->kind + ' ' + x.from->namespace_name + '/' + x.from->name;
  auto document = in.find(*x.from);
  if (!document && !x.is_optional)
    return failure{ec::invalid_resource, wanted + " does not exist",
                   x.from->kind + "NotFound"};
  auto entries = document ? entries_of(*document) : variable_map{};
  if (!x.key.empty()) {
    auto found = entries.find(x.key);
    if (found == entries.end() && !x.is_optional)
      return failure{ec::invalid_resource, wanted + " has no key " + x.key,
                     x.from->kind + "KeyNotFound"};
    if (found != entries.end())
      made[x.name] = found->second;
    return {};
  }
  // As in a pod, keys that cannot be variables are left out.
  for (const auto& [key, value] : entries)
    if (problem_of_variable(x.name + key).empty())
      made[x.name + key] = value;
  return {};
}

/// Returns the whole environment of the program.
result<variable_map> variables_of(const program_spec& x,
                                  const source_context& in) {
  variable_map made{
    {"LANG", "C.UTF-8"},
    {"PATH", "/usr/local/bin:/usr/bin:/bin"},
  };
  auto sink = in.sink_url;
  if (!in.sink_token.empty())
    sink += "?access_token=" + in.sink_token;
  variable_map own{{"K_SINK", sink}, {"K_CE_OVERRIDES", x.overrides}};
  if (x.is_old)
    own["SINK"] = sink;
  made.insert(own.begin(), own.end());
  for (const auto& each : x.variables) {
    if (!each.from)
      made[each.name] = with_variables(each.value, made);
    else if (auto found = look_up(each, in, made); !found)
      return found.error();
  }
  for (const auto& [name, value] : own)
    made[name] = value;
  for (const auto& [name, value] : made)
    if (value.find('\0') != value.npos)
      return failure{
        ec::invalid_resource,
        "the value of " + name
          + " contains a NUL character, which a variable cannot hold",
        "BadVariable"};
  return made;
}

} // namespace

result<run_program> make_program(const program_spec& x,
                                 const source_context& in) {
  if (x.command.empty())
    return failure{ec::invalid_resource,
                   "eventd runs programs, not images: set command to a program "
                   "below --program-dir, or run the container elsewhere with "
                   "K_SINK="
                     + in.sink_url,
                   "ImageNotSupported"};
  if (!x.command.front().starts_with('/'))
    return failure{ec::invalid_resource,
                   "the command '" + x.command.front()
                     + "' must be an absolute path below --program-dir. To run "
                       "a script, name the script itself, and let its first "
                       "line name the interpreter, such as "
                       "#!/usr/bin/env python3",
                   "CommandNotAbsolute"};
  auto variables = variables_of(x, in);
  if (!variables)
    return variables.error();
  run_program made;
  made.folder = x.folder;
  made.memory_bytes_max = x.memory_bytes_max;
  for (const auto* list : {&x.command, &x.arguments})
    for (const auto& word : *list)
      made.command.push_back(with_variables(word, *variables));
  if (x.is_old && std::ranges::none_of(x.arguments, [](const auto& word) {
        return word.starts_with("--sink=");
      }))
    made.command.push_back("--sink=" + in.sink_url);
  for (const auto& [name, value] : *variables)
    made.environment.push_back(name + '=' + value);
  return made;
}

std::string with_variables(std::string_view text, const variable_map& known) {
  std::string made;
  for (;;) {
    auto at = text.find('$');
    made += text.substr(0, at);
    if (at == text.npos)
      return made;
    text.remove_prefix(at);
    auto end = text.starts_with("$(") ? text.find(')') : text.npos;
    if (text.starts_with("$$")) {
      made += '$';
      text.remove_prefix(2);
    } else if (end != text.npos) {
      auto found = known.find(text.substr(2, end - 2));
      made += found == known.end() ? text.substr(0, end + 1)
                                   : std::string_view{found->second};
      text.remove_prefix(end + 1);
    } else {
      made += '$';
      text.remove_prefix(1);
    }
  }
}

} // namespace eventd::actors
