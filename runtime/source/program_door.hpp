// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/source/outside_program.hpp"
#include "runtime/net/deadline.hpp"
#include "runtime/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// What one program may use of this machine, and how it ends.
struct program_limits {
  /// What each of its processes may allocate, if its manifest does not say.
  /// Beyond it, the system refuses it more.
  uint64_t memory_bytes = uint64_t{512} << 20;
  /// Processes that it may have at a time, itself included. Beyond it, all of
  /// them are killed.
  size_t processes_max = 64;
  /// A program that has run for so long counts as started.
  std::chrono::milliseconds settle{1'000};
  /// Time to end after SIGTERM. Then it is killed.
  std::chrono::milliseconds grace{5'000};
  /// How often its processes are counted.
  std::chrono::milliseconds count_interval{2'000};
};

/// Programs on one node. A ContainerSource that asks for one more fails until
/// another has ended.
inline constexpr size_t programs_max = 256;

/// Runs programs for sources, one for each lane. What a program has started
/// ends with it, and all of them end with eventd.
/// Threads: the context's. That thread must live until this object ends,
/// because its programs die with it. Blocking: for milliseconds.
class program_door {
public:
  /// @param folders absolute, without symbolic links. Programs run only if they
  ///   are in one of these, or below
  program_door(net::io_context& context, std::vector<std::string> folders,
               program_limits limits = {});
  /// Kills what still runs.
  ~program_door();
  program_door(const program_door&) = delete;
  program_door& operator=(const program_door&) = delete;

  /// Ends the program that the lane has, if any; then starts this one, and
  /// answers when it has settled or ended.
  /// @errors `ec::invalid_request`, `ec::not_found`, `ec::io_error`,
  ///   `ec::overloaded`; the detail is for the user
  task<result<actors::program_news>> run(std::string lane,
                                         actors::run_program what);

  /// Waits until the program has written something or has ended; nothing new is
  /// told after the timeout. After the news of its end, it is forgotten.
  /// @errors `ec::not_found`: the lane has no program, or no longer
  task<result<actors::program_news>> more(std::string lane, int64_t timeout_ms);

  /// Sends SIGTERM to the lane's program and all that it has started, and
  /// SIGKILL to what is left after a while.
  void end(const std::string& lane);

  /// Does so for all, and starts no more. The context runs out of work as soon
  /// as they have ended.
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
  std::vector<program_ptr> leaving_; ///< Asked to end, and still there.
  deadline next_count_;
  bool is_closed_ = false;
};

} // namespace eventd::runtime
