// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include <caf/execution_unit.hpp>
#include <caf/resumable.hpp>

namespace eventd::runtime {

class run_queue;

/// A thread that has work of its own, and runs actors in between.
class volunteer {
public:
  /// The volunteer of the calling thread, or null.
  static thread_local volunteer* current;

  virtual ~volunteer() = default;

  /// The thread has just made an actor runnable.
  /// @returns whether it will soon call `queue.help`
  virtual bool offer(run_queue& queue) = 0;

  /// An actor keeps the thread for long, so another must do its own work.
  /// Threads: the watchdog's, while `help` runs. Blocking: never.
  virtual void on_late() = 0;
};

/// The actors that have messages, and the threads that run them.
///
/// Waking a thread costs more than most messages do. So the thread that makes
/// an actor runnable runs it next, if it is a worker or a volunteer. A watchdog
/// wakes another thread where that takes too long.
/// Threads: any.
class run_queue final : public caf::execution_unit,
                        public std::enable_shared_from_this<run_queue> {
public:
  /// @param width how many threads run actors side by side, not counting those
  ///   that one actor keeps for long
  run_queue(caf::actor_system* system, size_t width);

  void start();

  /// Waits for the actors that are running.
  /// @returns those that were still waiting, each with its reference
  std::vector<caf::resumable*> stop();

  /// Names the one actor that may wait for the disk.
  void let_block(const caf::resumable* actor) { blocker_ = actor; }

  /// Takes over one reference to `job`.
  void exec_later(caf::resumable* job) override;

  /// Runs actors on the calling thread, for a short time.
  /// @param may_write whether it may run the blocker once, if the disk is quick
  /// @returns whether only the blocker is left. No thread was woken for it, so
  ///   the caller must soon call this again, or `hand_over`
  bool help(volunteer& who, bool may_write);

  /// Returns whether a worker would gain little over a volunteer that writes.
  /// With so few cores, it would wait for one at each step of the write.
  bool is_worker_of_little_use() const { return width_ == 1; }

  /// Leaves the blocker to a worker.
  void hand_over();

private:
  using clock = std::chrono::steady_clock;
  using lock = std::unique_lock<std::mutex>;

  /// A thread inside `work`.
  struct runner {
    run_queue* queue = nullptr;
    volunteer* guest = nullptr; ///< Null: one of our workers.
    bool may_block = true;
    bool is_counted = true; ///< In `running_`.
    bool was_seen = false;  ///< By the watchdog, in its current job.
    bool has_woken = false; ///< Its job has made an actor runnable.
  };

  struct sleeper {
    std::condition_variable changed;
    bool is_woken = false;
  };

  void serve();
  void work(lock& held, runner me);
  bool admit_overtaker();
  caf::resumable* take(runner& me);
  void run(lock& held, runner& me, caf::resumable* job);
  void push(caf::resumable* job);
  bool is_disk_quick() const;
  void set_counted(runner& x, bool is_counted);
  bool wake_if_needed();
  void ask_watchdog();
  void watch();

  bool has_jobs() const { return !jobs_.empty() || blocking_job_ != nullptr; }

  static thread_local runner* this_runner;

  const size_t width_;
  std::atomic<const caf::resumable*> blocker_{nullptr};
  std::vector<std::thread> threads_;

  std::mutex mutex_; ///< Guards all that follows.
  std::deque<caf::resumable*> jobs_;
  caf::resumable* blocking_job_ = nullptr; ///< The blocker, if it is runnable.
  size_t overtakers_ = 0;                  ///< Jobs taken while it has waited.
  clock::time_point overtaking_ends_;
  clock::duration disk_time_{}; ///< Its longest recent turn.
  size_t running_ = 0; ///< Threads that will soon take a job if there is one.
  std::vector<runner*> runners_;
  std::vector<sleeper*> sleepers_; ///< The last has the warmest cache.
  std::condition_variable watchdog_;
  bool is_watching_ = false;
  bool was_asked_ = false; ///< To watch, since its last look.
  bool stops_ = false;
};

} // namespace eventd::runtime
