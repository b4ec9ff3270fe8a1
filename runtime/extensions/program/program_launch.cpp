// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/program_launch.hpp"

#include <csignal>
#include <cstring>
#include <filesystem>

#include <sys/wait.h>
#include <unistd.h>

#include <boost/algorithm/string/replace.hpp>

#include "runtime/base/config/systemd.hpp"
#include "runtime/extensions/program/instance_files.hpp"
#include "runtime/extensions/transform/script.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

result<std::string> find_program(const actors::run_program& x,
                                 std::span<const std::string> folders) {
  if (x.command.empty())
    return failure{ec::invalid_request, "there is no command"};
  if (x.is_transform)
    return x.command.front();
  auto path = find_below(x.command.front(), folders);
  if (!path && path.error() == ec::invalid_request && !folders.empty())
    return failure{ec::invalid_request,
                   path.error().detail
                     + ". To run a script, name the script itself, and let its "
                       "first line name the interpreter, such as "
                       "#!/usr/bin/env python3"};
  return path;
}

void fill_in_port(std::vector<std::string>& words, const instance& x) {
  if (x.what.port != 0)
    for (auto& word : words)
      boost::replace_all(word, "$(PORT)", std::to_string(x.host_port));
}

void point_to_private_files(instance& x) {
  for (const auto& name : x.what.path_variables)
    for (auto& variable : x.what.environment)
      if (variable.starts_with(name + "=/")) {
        variable.insert(name.size() + 1, x.directory + manifest_files);
        for (auto& word : x.what.command)
          boost::replace_all(word, "$(" + name + ')',
                             variable.substr(name.size() + 1));
      }
}

} // namespace

void set_own_variable(actors::run_program& x, std::string_view name,
                      const std::string& value) {
  auto begin = std::string{name} + '=';
  std::erase_if(x.environment,
                [&](const auto& each) { return each.starts_with(begin); });
  x.environment.insert(x.environment.begin(), begin + value);
}

void add_transform_program(actors::run_program& x,
                           const source_config& allowed) {
  x.files.push_back({"/transform/main.cjs", std::string{transform_script()}});
  set_own_variable(x, "TRANSFORM_DIR", "/transform");
  x.path_variables = {"TRANSFORM_DIR"};
  x.command = {allowed.transform_runtime};
  if (sandbox::of_this_process().forbids_jit)
    x.command.emplace_back("--jitless");
  x.arguments = {"$(TRANSFORM_DIR)/main.cjs"};
}

result<void> check_program(const actors::run_program& x,
                           std::span<const std::string> folders) {
  auto found = find_program(x, folders);
  if (found && ::access(found->c_str(), X_OK) != 0)
    return failure{ec::invalid_request,
                   "eventd may not execute '" + *found + "'; use chmod +x"};
  if (auto flaw = found ? flaw_of_script(*found) : ""; !flaw.empty())
    return failure{ec::invalid_request, flaw};
  if (found && !x.folder.empty())
    found = find_below(x.folder, folders);
  return found ? result<void>{} : found.error();
}

result<started_program> launch_program(instance& x,
                                       std::span<const std::string> folders) {
  auto& what = x.what;
  auto path = EVENTD_TRY(find_program(what, folders));
  result<std::string> folder
    = std::filesystem::path{path}.parent_path().string();
  if (!what.folder.empty())
    folder = find_below(what.folder, folders);
  if (!folder)
    return folder.error();
  auto& words = what.command;
  words.insert(words.end(), what.arguments.begin(), what.arguments.end());
  fill_in_port(words, x);
  what.folder = *folder;
  for (const auto& each : what.empty_dirs)
    x.update.output
      += "eventd: a program gets no emptyDir at " + each.path + '\n';
  if (!x.directory.empty())
    point_to_private_files(x);
  set_own_variable(what, "HOME", *folder);
  set_own_variable(what, actors::mark_variable, x.mark);
  return start_program(path, *folder, what);
}

result<started_program> launch_beside(const instance& x,
                                      std::vector<std::string> command,
                                      const source_config& allowed) {
  if (x.is_container()) {
    command.insert(command.begin(), {"exec", "--", x.name});
    return start_tool(allowed.container_runtime, command, x.directory);
  }
  fill_in_port(command, x);
  actors::run_program what{std::move(command), x.what.environment,
                           x.what.folder};
  auto path = EVENTD_TRY(find_program(what, allowed.program_dirs));
  return start_program(path, what.folder, what);
}

void describe_exit(instance& x) {
  auto status = x.child->status().value_or(0);
  auto signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  constexpr int first_signal_code = 128;
  auto& update = x.update;
  update.exit_code = signal ? first_signal_code + signal : WEXITSTATUS(status);
  auto words = "exit code " + std::to_string(update.exit_code);
  if (signal) {
    const auto* name = ::sigdescr_np(signal);
    words = "killed by signal " + std::to_string(signal)
            + (name ? " (" + std::string{name} + ')' : "");
  }
  auto is_asked = signal == SIGTERM || signal == SIGKILL || x.is_ending();
  if (status != 0 && !is_asked && !x.is_container()) {
    // /usr/bin/env starts, and then does not find "python3\r".
    auto flaw = flaw_of_script(x.what.command.front());
    words += flaw.empty() ? sandbox::of_this_process().advice_for_program()
                          : "; " + flaw;
  }
  if (update.is_out_of_memory)
    words = "killed, because it needed more than its "
            + std::to_string(x.what.memory_bytes_max >> 20) + " MiB of memory";
  update.end = x.kill_reason.empty() ? words : x.kill_reason;
}

} // namespace eventd::runtime
