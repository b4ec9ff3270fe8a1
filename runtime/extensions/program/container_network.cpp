// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Connects a container with its neighbours before its first process runs.

#include "runtime/extensions/podnet/pod_network.hpp"
#include "runtime/extensions/program/container_runtime.hpp"
#include "runtime/extensions/program/instance_files.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

task<result<std::vector<open_file>>>
container_runtime::await_sockets(instance& x, setup_inbox& inbox) {
  constexpr int64_t pause_ms = 10;
  constexpr int tries_max = 2'000;
  for (int tries = 1;; ++tries) {
    auto sockets = inbox.take();
    if (sockets || sockets.error() != ec::not_ready || x.is_ending()
        || tries == tries_max)
      co_return sockets;
    co_await sleep_ms(pause_ms);
    if (!x.may_have_sandbox || tries % 100 != 0)
      continue;
    words command{"logs", "--tail=1", sandbox_name(x.name)};
    if (auto said = co_await call(command); said && !said->empty())
      co_return failure{ec::io_error, said->substr(0, said->find('\n'))};
  }
}

task<result<std::string>> container_runtime::enter_network(instance& x) {
  // The monitor of the container starts now, and leaves its file "oom" here.
  words command{"init", x.name};
  auto said = co_await run_tool(program_, command, x.directory, nullptr);
  if (said)
    said = co_await inspect(x, "{{.State.Pid}} {{.ResolvConfPath}}");
  if (!said)
    co_return failure{ec::unreachable, said.error().detail};
  std::string_view path = *said;
  auto process = take_word(path);
  command = {std::string{pod_setup_flag}, x.what.account.namespace_name,
             std::string{path}, std::string{process}};
  co_return co_await run_tool("/proc/self/exe", command,
                              x.directory + setup_directory, nullptr);
}

task<result<std::string>>
container_runtime::start_sandbox(instance& x,
                                 const container_setting& setting) {
  if (!co_await find_image(sandbox_image, sandbox_image)) {
    std::vector<actors::program_file> files{
      {"/empty.tar", std::string(1'024, '\0')}};
    words command{"import", x.directory + files[0].path, sandbox_image};
    co_await write_private_files(work_, x.directory, files);
    EVENTD_CO_TRY(co_await call(command));
  }
  x.may_have_sandbox = true;
  co_return co_await call(make_sandbox_command(x.what, setting, own_files_));
}

/// If it has never worked, the machine may not allow it. Then the container
/// runs with a warning, because many need no neighbours. Other errors fail the
/// start.
task<result<void>> container_runtime::connect(instance& x,
                                              container_setting& setting) {
  if (!around_.services)
    co_return result<void>{};
  // podman makes no resolv.conf if the manifest mounts one.
  if (std::ranges::count(x.what.files, "/etc/resolv.conf",
                         &actors::program_file::path)
      > 0) {
    warn(x, "with its own resolv.conf, the container cannot reach Services and "
            "channels");
    co_return result<void>{};
  }
  std::vector<actors::program_file> folder{{setup_directory, {}}};
  auto done = co_await write_private_files(work_, x.directory, folder);
  if (!done)
    co_return done;
  setup_inbox inbox;
  done = inbox.open(x.directory + setup_directory);
  if (done) {
    auto starting
      = facts_.is_podman ? enter_network(x) : start_sandbox(x, setting);
    if (auto started = co_await std::move(starting); !started)
      done = started.error();
  }
  if (done) {
    auto sockets = co_await await_sockets(x, inbox);
    x.network
      = std::make_shared<pod_network>(context_, around_, x.what.account);
    done = sockets ? x.network->start(std::move(*sockets)) : sockets.error();
  }
  setting.has_sandbox = done && x.may_have_sandbox;
  has_connected_ = has_connected_ || done;
  if (has_connected_ || done.error() != ec::io_error)
    co_return done;
  if (words command{"rm", "--force", sandbox_name(x.name)}; x.may_have_sandbox)
    x.may_have_sandbox = !co_await call(command);
  warn(x, "the container cannot reach Services and channels: "
            + done.error().detail);
  co_return result<void>{};
}

} // namespace eventd::runtime
