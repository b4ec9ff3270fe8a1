// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/container_runtime.hpp"

#include <algorithm>
#include <csignal>
#include <set>
#include <utility>

#include <sys/resource.h>
#include <unistd.h>

#include <spdlog/spdlog.h>

#include "actors/base/text/parsing.hpp"
#include "runtime/extensions/podnet/pod_network.hpp"
#include "runtime/extensions/program/instance_files.hpp"
#include "runtime/extensions/program/process_facts.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

using namespace std::chrono_literals;

namespace {

/// For each command but `pull`.
constexpr std::chrono::minutes runtime_timeout{1};

template <class... Ts>
std::vector<std::string> runtime_words(const Ts&... xs) {
  return {std::string{xs}...};
}

std::string last_line_of_runtime(std::string_view output) {
  constexpr size_t line_bytes_max = 1'024;
  std::string made = "the container runtime has failed, and has not said why";
  for (auto line : actors::split_at(output, "\n"))
    if (!line.empty() && line.find(" --help'") == line.npos)
      made = line.starts_with("Error: ") ? line.substr(sizeof "Error:") : line;
  actors::keep_last_lines(made, line_bytes_max);
  return made;
}

failure with_pod_reason(failure x, const char* reason) {
  x.reason = reason;
  return x;
}

failure start_given_up() {
  return {ec::shutting_down, "the start was given up"};
}

/// podman asks for higher limits than it may have, and then fails.
std::string ulimit_option(const std::string& name, decltype(RLIMIT_NPROC) what,
                          rlim_t wanted) {
  rlimit own{};
  ::getrlimit(what, &own);
  auto n = std::to_string(std::min(own.rlim_max, wanted));
  return "--ulimit=" + name + '=' + n + ':' + n;
}

/// Among the containers with this label, `is_orphan` can be trusted.
std::string machine_label() {
  return "dev.eventd.machine=" + machine_word();
}

bool is_on_disk(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

} // namespace

container_runtime::container_runtime(net::io_context& context,
                                     std::string program, std::string node,
                                     neighbours around)
  : context_(context), program_(std::move(program)), node_(std::move(node)),
    around_(std::move(around)), own_files_(own_program_files()),
    work_(context) {}

task<result<std::string>> container_runtime::run_tool(std::string program,
                                                      words arguments,
                                                      std::string folder,
                                                      instance* puller) {
  auto changed = puller ? puller->changed : std::make_shared<wakeup>(context_);
  auto& line = puller ? pulls_ : calls_;
  auto timeout = puller ? pull_timeout : runtime_timeout;
  auto gives_up = [puller] { return puller && puller->is_ending(); };
  co_await line.enter(*changed, gives_up);
  result<std::shared_ptr<child_process>> child = start_given_up();
  if (!gives_up())
    child = child_process::watch(
      context_.get_executor(), start_tool(program, arguments, folder), changed);
  if (child) {
    (*child)->keep_only_last_output();
    auto is_over = [&] { return (*child)->status() || gives_up(); };
    co_await changed->wait_for(is_over, wakeup::clock::now() + timeout);
  }
  line.leave(*changed);
  if (!child)
    co_return child.error();
  if (!(*child)->status()) {
    (*child)->send(SIGKILL);
    co_return failure{ec::timeout, "'" + program + ' ' + arguments.front()
                                     + "' has not ended after "
                                     + std::to_string(timeout.count())
                                     + " min"};
  }
  auto output = (*child)->take_output();
  if ((*child)->status() != 0)
    co_return failure{ec::io_error, last_line_of_runtime(output)};
  co_return output;
}

task<result<std::string>> container_runtime::inspect(const instance& x,
                                                     std::string fields) {
  auto format = "--format=value=" + fields;
  EVENTD_CO_ASSIGN(auto output, co_await call(runtime_words(
                                  "container", "inspect", format, x.name)));
  // The output may also have warnings.
  for (auto line : actors::split_at(output, "\n"))
    if (take_word(line, '=') == "value")
      co_return std::string{line};
  co_return failure{ec::io_error, last_line_of_runtime(output)};
}

task<result<void>> container_runtime::prepare() {
  wakeup turn{context_};
  auto is_needless = [this] { return is_prepared_; };
  co_await preparations_.enter(turn, is_needless);
  result<void> done;
  if (!is_prepared_) {
    done = co_await detect();
    name_filter is_own = [this](auto x) { return x.starts_with(node_ + '-'); };
    if (done)
      done
        = co_await remove_labelled(node_label + ('=' + node_), is_own, is_own);
    if (done)
      co_await remove_orphans();
    is_prepared_ = done.has_value();
  }
  preparations_.leave(turn);
  co_return done;
}

task<result<void>> container_runtime::detect() {
  EVENTD_CO_ASSIGN(auto version, co_await call(runtime_words("--version")));
  EVENTD_CO_ASSIGN(auto info, co_await call(runtime_words(
                                "info", "--format=" + facts_format(version))));
  facts_ = facts_of(version, info);
  auto& options = facts_.options;
  options.push_back("--label=" + machine_label());
  if (!facts_.is_podman)
    co_return result<void>{};
  constexpr rlim_t files_max = 65'536;
  constexpr rlim_t processes_max = 16'384; // Linux counts them by user.
  options.push_back(ulimit_option("nofile", RLIMIT_NOFILE, files_max));
  options.push_back(ulimit_option("nproc", RLIMIT_NPROC, processes_max));
  // crun refuses a mix of both versions of cgroups.
  if (is_on_disk("/sys/fs/cgroup/unified")
      && info.find("runtime=crun") != info.npos)
    options.emplace_back("--runtime=runc");
  co_return result<void>{};
}

task<result<void>> container_runtime::remove_labelled(std::string label,
                                                      name_filter containers,
                                                      name_filter secrets) {
  auto filter = "--filter=label=" + label;
  auto done = co_await remove_listed(
    runtime_words("ps", "--all", filter, "--format={{.Names}}"),
    runtime_words("rm", "--force", "--volumes"), containers);
  if (done && facts_.is_podman)
    done = co_await remove_listed(
      runtime_words("secret", "ls", "--format={{.Name}}"),
      runtime_words("secret", "rm"), secrets);
  co_return done;
}

task<> container_runtime::remove_orphans() {
  // After a restore, no node will start in their data directory again.
  std::set<std::string, std::less<>> found;
  name_filter is_left = [&](std::string_view name) {
    if (is_orphan(name) && found.emplace(name).second)
      spdlog::info("removing the container {}, whose eventd has exited", name);
    return found.contains(name);
  };
  name_filter is_theirs = [&](std::string_view secret) {
    return found.contains(secret.substr(0, secret.rfind('-')));
  };
  auto done = co_await remove_labelled(machine_label(), is_left, is_theirs);
  if (!done)
    spdlog::warn(
      "cannot remove the containers of an eventd that has exited: {}",
      done.error().detail);
}

task<result<void>> container_runtime::remove_listed(words list, words remove,
                                                    name_filter chosen) {
  // podman removes none if one has vanished since the list.
  constexpr int tries_max = 3;
  result<void> done;
  for (int i = 0; i < tries_max; ++i) {
    EVENTD_CO_ASSIGN(auto names, co_await call(list));
    auto command = remove;
    for (auto name : actors::split_at(names, " \t\n"))
      if (chosen(name))
        command.emplace_back(name);
    if (command.size() == remove.size())
      co_return result<void>{};
    auto removed = co_await call(std::move(command));
    done = removed ? result<void>{} : removed.error();
  }
  co_return done;
}

task<result<void>> container_runtime::start(instance& x) {
  constexpr const char* not_created = "CreateContainerError";
  auto done = co_await prepare();
  if (!done)
    co_return with_pod_reason(done.error(), not_created);
  auto pin = co_await provide_image(x);
  if (!pin)
    co_return with_pod_reason(pin.error(), "ErrImagePull");
  if (x.what.is_dry_run)
    co_return done;
  x.update.pin = *pin;
  x.update.output += x.what.notes;
  if (!facts_.limits_memory)
    warn(x, "the container runtime cannot enforce the limit of memory: it "
            "needs root, or cgroups v2 with the controller memory");
  if (!facts_.limits_tasks)
    warn(x, "the container runtime cannot enforce the limit of processes");
  auto gives_up = [&] { return x.is_ending(); };
  co_await starts_.enter(*x.changed, gives_up);
  done = start_given_up();
  if (!gives_up())
    done = co_await create_connected(x);
  auto is_created = x.may_have_container;
  if (done)
    done = co_await attach(x);
  starts_.leave(*x.changed);
  if (!done)
    co_return with_pod_reason(done.error(),
                              is_created ? "RunContainerError" : not_created);
  co_return done;
}

void container_runtime::warn(instance& x, const std::string& text) {
  constexpr size_t remembered_max = 16;
  x.update.warning += (x.update.warning.empty() ? "" : "; ") + text;
  x.update.output += "eventd: warning: " + text + '\n';
  if (std::ranges::count(last_warnings_, text) > 0)
    return;
  spdlog::warn("{}: {}", x.what.host_name, text);
  last_warnings_.push_back(text);
  if (last_warnings_.size() > remembered_max)
    last_warnings_.pop_front();
}

task<result<void>> container_runtime::create_connected(instance& x) {
  container_setting setting{facts_,        node_,
                            x.name,        x.directory,
                            x.host_port,   x.what.memory_bytes_max,
                            x.probe_ports, x.update.pin.id};
  result<void> done;
  if (!facts_.is_podman)
    done = co_await connect(x, setting);
  if (done)
    done = co_await create(x, setting);
  if (done && facts_.is_podman)
    done = co_await connect(x, setting);
  co_return done;
}

task<result<void>> container_runtime::create(instance& x,
                                             const container_setting& setting) {
  EVENTD_CO_ASSIGN(auto command, make_container_command(x.what, setting));
  EVENTD_CO_TRY(
    co_await write_private_files(work_, x.directory, command.files));
  while (x.secrets < command.secrets) {
    auto name = secret_name(x.name, x.secrets);
    auto file = x.directory + command.files[x.secrets].path;
    EVENTD_CO_TRY(co_await call(runtime_words("secret", "create", name, file)));
    ++x.secrets;
  }
  auto made = co_await call(command.create);
  x.may_have_container = made || made.error() == ec::timeout;
  co_return made ? result<void>{} : made.error();
}

task<result<void>> container_runtime::attach(instance& x) {
  if (x.is_ending())
    co_return start_given_up();
  auto command = runtime_words("start", "--attach", x.name);
  if (facts_.is_podman) // Its own warnings would be in the container's log.
    command.insert(command.begin() + 1, "--log-level=fatal");
  EVENTD_CO_ASSIGN(
    auto child, child_process::watch(context_.get_executor(),
                                     start_tool(program_, command, x.directory),
                                     x.changed));
  x.child = child;
  auto until = wakeup::clock::now() + runtime_timeout;
  auto has_exited = [&] { return x.has_exited(); };
  for (auto pause = 40ms; wakeup::clock::now() < until; pause += pause / 4) {
    co_await x.changed->wait_for(has_exited, wakeup::clock::now() + pause);
    if (x.has_exited())
      break;
    auto state = co_await inspect(
      x, "{{.State.Status}} {{.State.Pid}} {{.Config.StopSignal}}");
    // It may have ended already, and wait for somebody to take its output.
    if (state
        && (state->starts_with("exited") || state->starts_with("stopped")))
      co_return result<void>{};
    auto rest = state ? std::string_view{*state} : "";
    if (take_word(rest) == "running") {
      x.container_process
        = static_cast<pid_t>(parse_number(take_word(rest)).value_or(0));
      if (actors::is_alnum_or(rest, "+-"))
        x.stop_signal = rest;
      co_return result<void>{};
    }
  }
  if (!x.has_exited())
    co_return failure{ec::timeout, "the container has not started after 1 min"};
  if (x.child->status() == 0)
    co_return result<void>{};
  auto status = co_await inspect(x, "{{.State.Status}}");
  if (status && (*status == "exited" || *status == "stopped"))
    co_return result<void>{};
  co_return failure{ec::io_error, last_line_of_runtime(x.child->take_output())};
}

task<> container_runtime::terminate(instance& x) {
  auto look
    = [process = x.container_process] { return would_die_of_sigterm(process); };
  auto signal = x.stop_signal;
  if (signal.empty() || signal == "15" || signal.ends_with("TERM")) {
    auto is_deaf = co_await work_.run("/proc", look);
    signal = is_deaf && *is_deaf ? "KILL" : "TERM";
  }
  // This fails if the container has just ended. Otherwise, SIGKILL follows.
  co_await call(runtime_words("kill", "--signal=" + signal, x.name));
}

task<> container_runtime::kill(instance& x) {
  co_await call(runtime_words("kill", "--signal=KILL", x.name));
}

task<bool> container_runtime::was_out_of_memory(instance& x) {
  // podman 4.3 does not know it, but its monitor leaves this file.
  if (is_on_disk(x.directory + "/oom"))
    co_return true;
  auto answer = co_await inspect(x, "{{.State.OOMKilled}}");
  co_return answer && *answer == "true";
}

task<> container_runtime::remove(instance& x) {
  if (x.network)
    x.network->close();
  std::vector<words> commands;
  if (x.may_have_container)
    commands.push_back({"rm", "--force", "--volumes", x.name});
  if (x.may_have_sandbox)
    commands.push_back({"rm", "--force", sandbox_name(x.name)});
  if (x.secrets > 0)
    commands.push_back({"secret", "rm"});
  for (size_t i = 0; i < x.secrets; ++i)
    commands.back().push_back(secret_name(x.name, i));
  for (const auto& command : commands) {
    auto done = co_await call(command);
    if (!done)
      spdlog::warn("cannot remove the container {} before the next start: {}",
                   x.name, done.error().detail);
  }
}

} // namespace eventd::runtime
