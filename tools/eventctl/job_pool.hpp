// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <list>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "tools/client/http_client.hpp"
#include "tools/eventctl/job.hpp"

namespace eventd::eventctl {

/// Runs a command for each job, in the order in which they came, and sends the
/// outcomes to eventd. The member's `credit` and `calls` limit how many wait.
///
/// eventd forgets its deliveries when it restarts, or when the group moves. The
/// pool keeps such an event for a while, because eventd may hand it out again.
///
/// Threads: one calls it, and it has one for each command that may run.
class job_pool {
public:
  struct settings {
    std::vector<std::string> command;
    int parallel = 1;
    tools::url server;
    tools::client_options how;
    /// How long to try to send an outcome.
    std::chrono::milliseconds max_wait{};
  };

  /// A message about an open event: its progress, or an outcome that is left.
  struct report {
    std::string token;
    std::string message;
    bool is_outcome = false;
  };

  explicit job_pool(settings x);

  /// Stops the commands, and waits for them.
  ~job_pool();

  /// Adds an `event` or `call` message. Its outcome is posted to `ack_target`.
  /// If the pool has that job already, it only takes over the new delivery.
  void add(std::string_view message, const std::string& ack_target);

  /// Drops a job, and stops its command. eventd is not told.
  void cancel(std::string_view token);
  void cancel_all();

  std::vector<report> reports();

  /// Takes eventd's answer to a report.
  void settle(const report& x, bool is_fenced);

  /// Returns how often to send reports, which is at most `longest`.
  std::chrono::milliseconds report_interval(std::chrono::milliseconds longest);

  /// Returns the value of `busy` for a take.
  std::string busy();

  /// Returns how many more commands can start. It blocks while that is 0, but
  /// no longer than `max_wait`.
  size_t await_room(std::chrono::milliseconds max_wait);

  /// Whether no job waits, runs, or is sending its outcome.
  bool is_idle();

private:
  using clock = std::chrono::steady_clock;

  enum class stage : uint8_t {
    waiting,
    running, ///< It has a thread.
    ended,   ///< eventd has not taken the outcome of this event yet.
  };

  struct entry {
    job what;          ///< As it came first.
    std::string token; ///< Of the newest delivery.
    std::string ack_target;
    std::string outcome;
    std::chrono::milliseconds timeout{};
    clock::time_point came_at;
    stage now_at = stage::waiting;
    bool is_fenced = false; ///< It waits for a new delivery.
    std::atomic<clock::time_point> deadline = clock::time_point::max();

    bool is_over() const { return clock::now() >= deadline.load(); }
    void cancel() { deadline = clock::time_point::min(); }

    /// Puts the newest token into a message that was made from `what`.
    std::string readdressed(std::string message) const;
  };

  void serve();
  bool can_begin(const entry& x) const;
  std::string carry_out(tools::http_client& server, const entry& x);
  result<void> send(tools::http_client& server, const entry& x,
                    const std::string& message);
  size_t room() const;
  void drop_ended();

  settings settings_;
  std::atomic<bool> is_closing_ = false;
  std::mutex lock_; ///< Guards `jobs_`, but not `what` and `deadline`.
  std::condition_variable changed_;
  std::condition_variable freed_;
  std::list<entry> jobs_;
  std::vector<std::thread> threads_;
};

} // namespace eventd::eventctl
