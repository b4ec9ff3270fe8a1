// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/host/program_requests.hpp"
#include "runtime/net/deadline.hpp"
#include "runtime/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// What one program may use of this machine, and how it ends.
struct program_limits {
  /// How much each of its processes may allocate, unless its manifest sets a
  /// limit. Beyond it, allocations fail.
  uint64_t memory_bytes = uint64_t{512} << 20;
  /// How many processes it may have at a time, including itself. Beyond it,
  /// eventd kills all of them.
  size_t processes_max = 64;
  /// A program counts as started once it has run for this long.
  std::chrono::milliseconds settle{1'000};
  /// The time between SIGTERM and SIGKILL.
  std::chrono::milliseconds grace{5'000};
  /// How often its processes are counted.
  std::chrono::milliseconds count_interval{2'000};
};

/// How many programs one node runs. A ContainerSource that needs one more fails
/// until another has ended.
inline constexpr size_t programs_max = 256;

/// Runs programs for sources, one for each lane. The processes that a program
/// has started end with it, and all programs end with eventd.
/// Threads: the context's. That thread must live until this object ends,
/// because its programs die with it. Blocking: for milliseconds.
class program_runs {
public:
  /// @param folders absolute paths without symbolic links. It runs only
  ///   programs in or below them
  program_runs(net::io_context& context, std::vector<std::string> folders,
               program_limits limits = {});
  /// Kills the programs that still run.
  ~program_runs();
  program_runs(const program_runs&) = delete;
  program_runs& operator=(const program_runs&) = delete;

  /// Ends the lane's program, if it has one, and then starts this one. Returns
  /// when the new program has settled or ended.
  /// @errors `ec::invalid_request`, `ec::not_found`, `ec::io_error`,
  ///   `ec::overloaded`; the detail is for the user
  task<result<actors::program_news>> run(std::string lane,
                                         actors::run_program what);

  /// Waits until the program has written something or has ended. After the
  /// timeout, it returns empty news. Once it has reported the end, it forgets
  /// the program.
  /// @errors `ec::not_found`: the lane has no program
  task<result<actors::program_news>> more(std::string lane, int64_t timeout_ms);

  /// Sends SIGTERM to the lane's program and all that it has started. Those
  /// that still run after `grace` get SIGKILL.
  void end(const std::string& lane);

  /// Ends all programs in that way, and starts no more. The context runs out of
  /// work as soon as they have ended.
  void close();

private:
  struct program;
  using program_ptr = std::shared_ptr<program>;

  result<actors::program_news> tell(const program_ptr& x);
  result<void> start(const program_ptr& x, actors::run_program what);
  program_ptr leaving(const std::string& lane) const;
  void drop_ended();
  void count_processes();

  static task<> listen(program_ptr x);
  static task<> await_end(program_ptr x);

  net::io_context& context_;
  const std::vector<std::string> folders_;
  const program_limits limits_;
  std::map<std::string, program_ptr> programs_; ///< By lane.
  std::vector<program_ptr> leaving_; ///< Asked to end, but still running.
  deadline next_count_;
  bool is_closed_ = false;
};

} // namespace eventd::runtime
