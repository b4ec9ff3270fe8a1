// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/base/host/program_requests.hpp"
#include "runtime/base/config/source_config.hpp"
#include "runtime/base/file/slow_work.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/extensions/program/container_runtime.hpp"
#include "runtime/extensions/program/instance.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// How many programs and containers one node runs. A workload that needs one
/// more fails until another has ended.
inline constexpr size_t programs_max = 256;

/// What programs may use of this machine.
struct program_limits {
  /// How much an instance may use, unless its manifest sets a limit.
  uint64_t memory_bytes = actors::memory_bytes_default;
  /// How many processes a program may have at a time, including itself. Beyond
  /// it, eventd kills all of them.
  size_t processes_max = 64;
  /// How often its processes are counted.
  std::chrono::milliseconds count_interval{2'000};
  size_t instances_max = programs_max;
};

/// Runs programs and containers, one for each reader. All that one has started
/// ends with it, and all of them end with eventd.
/// Threads: the context's. That thread must live until this object ends,
/// because its programs die with it, and the context must not run afterwards.
/// Blocking: for milliseconds.
class program_runs {
public:
  /// Begins by removing what an earlier eventd with this data directory has
  /// left: containers, processes and files. It also removes the containers and
  /// processes of each other eventd of this machine that has ended.
  /// @param data_dir if empty, nothing that needs files can start
  program_runs(net::io_context& context, source_config allowed,
               const std::string& data_dir, program_limits limits = {},
               neighbours around = {});
  /// Kills what still runs. It blocks until the containers are removed.
  ~program_runs();
  program_runs(const program_runs&) = delete;
  program_runs& operator=(const program_runs&) = delete;

  /// Ends the reader's program, if it has one, and then starts this one.
  /// Returns as soon as the new program runs.
  /// @errors `ec::invalid_request`, `ec::not_found`, `ec::io_error`,
  ///   `ec::timeout`, `ec::overloaded`; the detail is for the user
  task<result<actors::program_update>> run(std::string reader,
                                           actors::run_program what);

  /// Waits until the program writes, listens or ends. It returns an empty
  /// update after the timeout, or if the reader asks again. Once it has
  /// reported the end, it forgets the program.
  /// @errors `ec::not_found`: the reader has no program
  task<result<actors::program_update>> more(std::string reader,
                                            int64_t timeout_ms);

  bool has_program(const std::string& reader) const {
    return by_reader_.contains(reader);
  }

  /// Sends SIGTERM to the reader's program and all that it has started, and
  /// SIGKILL after the grace. `more` still reports on it.
  void terminate(const std::string& reader, int64_t grace_ms);

  /// Ends the reader's program with its own grace, and forgets it at once.
  void end(const std::string& reader);

  /// Ends all programs in that way, and starts no more. The context runs out of
  /// work as soon as they have ended.
  void close();

private:
  using instance_ptr = std::shared_ptr<instance>;

  result<actors::program_update> tell(const instance_ptr& x);
  bool is_current(const instance_ptr& x) const;

  task<> remove_leftovers();
  task<> live(instance_ptr x);
  task<result<void>> start(instance& x);
  result<void> admit(instance& x);
  task<result<void>> start_process(instance& x);
  task<> supervise(instance& x);
  task<> clean_up(instance& x);
  task<> watch_limits();

  net::io_context& context_;
  const source_config allowed_;
  const program_limits limits_;
  const std::string directory_; ///< Holds the private ones; may be empty.
  const std::string node_;      ///< Stands for the data directory.
  const std::string run_;       ///< How the names of our instances begin.
  const std::string mark_end_;  ///< Stands for the namespace of process ids.
  slow_work work_;
  container_runtime containers_;
  std::map<std::string, instance_ptr> by_reader_;
  std::vector<instance_ptr> alive_; ///< Those that are not done, oldest first.
  wakeup changed_{context_};        ///< For `alive_` and the flags below.
  bool has_leftovers_ = true;
  bool is_closed_ = false;
  bool is_counting_ = false;
  uint64_t started_ = 0;
};

} // namespace eventd::runtime
