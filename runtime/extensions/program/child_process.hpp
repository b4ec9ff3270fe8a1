// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string>

#include <boost/asio/posix/basic_stream_descriptor.hpp>

#include "runtime/base/net/wakeup.hpp"
#include "runtime/extensions/program/program_start.hpp"

namespace eventd::runtime {

/// A process that eventd has started, and its output. Its process group ends
/// with it. Threads: the executor's. Blocking: only `kill_now`.
class child_process {
public:
  /// @param changed is notified when the process writes or ends
  /// @errors those of `started`, and `ec::io_error`
  static result<std::shared_ptr<child_process>>
  watch(io_executor executor, result<started_program> started,
        std::shared_ptr<wakeup> changed);

  child_process(io_executor executor, pid_t process,
                std::shared_ptr<wakeup> changed);
  ~child_process() { kill_now(); }
  child_process(const child_process&) = delete;
  child_process& operator=(const child_process&) = delete;

  pid_t id() const { return process_; }

  /// What `waitpid` has returned. Once it is set, all output has been read.
  const std::optional<int>& status() const { return status_; }

  /// Sends a signal to its process group, unless it has ended.
  void send(int signal) const;

  /// Kills it if it still runs, and waits for that.
  void kill_now();

  bool has_output() const;

  /// Returns what it has written since the last call, as `plain_text`. If this
  /// is not called, the process soon has to wait.
  std::string take_output();

  /// From now on the process never waits, and its oldest output is dropped.
  void keep_only_last_output();

private:
  using descriptor = net::posix::basic_stream_descriptor<io_executor>;

  static task<> listen(std::shared_ptr<child_process> x);
  static task<> await_end(std::shared_ptr<child_process> x);
  ssize_t read_once();
  size_t ready_bytes() const;

  pid_t process_;
  descriptor handle_;
  descriptor output_;
  std::shared_ptr<wakeup> changed_;
  std::string written_;
  std::optional<int> status_;
  bool drops_output_ = false;
};

} // namespace eventd::runtime
