// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/child.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <iostream>
#include <sstream>
#include <system_error>

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/base/file/file_access.hpp"
#include "tools/client/command_line.hpp"

namespace eventd::eventctl {

namespace {

using runtime::open_file;

/// A dead letter quotes 768 bytes of a failure, which also has the exit code.
constexpr size_t child_errors_bytes_max = 700;
constexpr std::chrono::seconds child_stop_time{2};
constexpr int child_poll_ms = 50;

struct child_pipe {
  open_file ours;
  open_file theirs;

  bool open() {
    std::array<int, 2> ends{-1, -1};
    auto is_open = ::pipe2(ends.data(), O_CLOEXEC) == 0;
    ours = open_file{ends[0]};
    theirs = open_file{ends[1]};
    return is_open && ::fcntl(ours.fd(), F_SETFL, O_NONBLOCK) == 0;
  }

  /// Returns what has come, without waiting. One call empties the pipe.
  std::string read() {
    if (ours.fd() < 0)
      return {};
    std::string bytes(std::max(::fcntl(ours.fd(), F_GETPIPE_SZ), 4'096), '\0');
    auto n = ::read(ours.fd(), bytes.data(), bytes.size());
    if (n == 0)
      ours = open_file{};
    bytes.resize(std::max<ssize_t>(n, 0));
    return bytes;
  }
};

/// Returns a file in memory. Unlike a pipe, it needs no reader.
open_file file_with(std::string_view data) {
  open_file file{::memfd_create("stdin", MFD_CLOEXEC)};
  auto n = ::pwrite(file.fd(), data.data(), data.size(), 0);
  return n == std::ssize(data) ? std::move(file) : open_file{};
}

std::vector<char*> c_strings(const std::vector<std::string>& texts) {
  std::vector<char*> made(texts.size() + 1);
  std::ranges::transform(texts, made.begin(),
                         [](auto& x) { return const_cast<char*>(x.c_str()); });
  return made;
}

std::vector<std::string> with_inherited(const std::vector<std::string>& own) {
  auto all = own;
  for (auto each = environ; *each != nullptr; ++each) {
    std::string_view x{*each};
    auto name = x.substr(0, x.find('=') + 1);
    if (std::ranges::none_of(own, [&](auto& y) { return y.starts_with(name); }))
      all.emplace_back(x);
  }
  return all;
}

/// Returns 0 or an `errno`. `files` become stdin, stdout and stderr; for -1 the
/// child shares ours.
int spawn_child(pid_t& child, const std::vector<std::string>& command,
                const std::vector<std::string>& variables,
                std::array<int, 3> files) {
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  for (int i = 0; i < 3; ++i)
    if (files[i] >= 0)
      ::posix_spawn_file_actions_adddup2(&actions, files[i], i);
  // Our connections to eventd must stay ours.
  ::posix_spawn_file_actions_addclosefrom_np(&actions, 3);
  sigset_t ignored;
  ::sigemptyset(&ignored);
  ::sigaddset(&ignored, SIGPIPE);
  posix_spawnattr_t how;
  ::posix_spawnattr_init(&how);
  ::posix_spawnattr_setsigdefault(&how, &ignored);
  ::posix_spawnattr_setflags(&how, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGDEF);
  auto why = ::posix_spawnp(&child, command[0].c_str(), &actions, &how,
                            c_strings(command).data(),
                            c_strings(with_inherited(variables)).data());
  ::posix_spawnattr_destroy(&how);
  ::posix_spawn_file_actions_destroy(&actions);
  return why;
}

void collect_output(child_pipe& out, child_pipe& err, child_outcome& made) {
  if (auto more = out.read(); made.output.size() <= child_output_bytes_max)
    made.output += more;
  auto more = err.read();
  std::cerr << more;
  made.errors += more;
  if (made.errors.size() > child_errors_bytes_max)
    made.errors.erase(0, made.errors.size() - child_errors_bytes_max);
}

/// Waits for the process, not for its pipes, which its children may keep open.
child_outcome await_child(pid_t child, child_pipe& out, child_pipe& err,
                          const std::function<bool()>& must_stop) {
  using clock = std::chrono::steady_clock;
  child_outcome made;
  siginfo_t end{};
  auto kill_at = clock::time_point::max();
  for (int pause_ms = 1; end.si_pid == 0;) {
    std::array<pollfd, 2> pipes{
      {{out.ours.fd(), POLLIN, 0}, {err.ours.fd(), POLLIN, 0}}};
    // The pipes close just before the process ends, so look again soon.
    auto is_ready = ::poll(pipes.data(), pipes.size(), pause_ms) > 0;
    pause_ms = is_ready ? 1 : std::min(2 * pause_ms, child_poll_ms);
    // WNOWAIT keeps the id of the group ours until the last signal is sent.
    ::waitid(P_PID, child, &end, WEXITED | WNOHANG | WNOWAIT);
    collect_output(out, err, made);
    if (end.si_pid == 0 && !made.was_stopped && must_stop()) {
      made.was_stopped = true;
      kill_at = clock::now() + child_stop_time;
      ::kill(-child, SIGTERM);
    }
    if (made.was_stopped && (end.si_pid != 0 || clock::now() >= kill_at))
      ::kill(-child, SIGKILL);
  }
  ::waitpid(child, nullptr, 0);
  if (end.si_code != CLD_EXITED || end.si_status != 0)
    made.code = (end.si_code == CLD_EXITED ? "exit_" : "signal_")
                + std::to_string(end.si_status);
  return made;
}

} // namespace

result<void> check_program(const std::string& name) {
  auto can_run = [](const std::filesystem::path& x) {
    std::error_code ignored;
    return is_regular_file(x, ignored) && ::access(x.c_str(), X_OK) == 0;
  };
  if (name.find('/') != name.npos) {
    if (can_run(name))
      return {};
    return failure{ec::not_found, "'" + name + "' is not an executable file"};
  }
  auto path = tools::environment("PATH");
  std::istringstream folders{(path.empty() ? "/bin:/usr/bin" : path) + ':'};
  for (std::string folder; std::getline(folders, folder, ':');)
    if (can_run(std::filesystem::path{folder} / name))
      return {};
  return failure{ec::not_found, "there is no program '" + name
                                  + "' in PATH; for a line of shell, write "
                                    "sh -c 'LINE'"};
}

result<child_outcome> run_child(const std::vector<std::string>& command,
                                const child_input& input,
                                const std::function<bool()>& must_stop) {
  // If our parent has ignored this signal, Linux would drop the exit code.
  std::signal(SIGCHLD, SIG_DFL);
  child_pipe out;
  child_pipe err;
  pid_t child = 0;
  auto in = file_with(input.data);
  auto why = in.fd() < 0 || !err.open() || (input.keeps_output && !out.open())
               ? errno
               : spawn_child(child, command, input.variables,
                             {in.fd(), out.theirs.fd(), err.theirs.fd()});
  if (why != 0 || child <= 0)
    return failure{ec::io_error, command[0] + " does not start: "
                                   + std::generic_category().message(why)};
  in = open_file{};
  out.theirs = open_file{};
  err.theirs = open_file{};
  return await_child(child, out, err, must_stop);
}

} // namespace eventd::eventctl
