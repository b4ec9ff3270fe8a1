// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/io_loop.hpp"

#include <utility>

#include <boost/asio/post.hpp>

#include "runtime/base/threads/run_queue.hpp"
#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime {

namespace {

/// A thread that has run more handlers since the last write does not wait for
/// the disk, because many others would wait with it.
constexpr size_t handlers_to_wait_max = 24;

/// The same if a worker is of little use.
constexpr size_t handlers_to_wait_alone_max = 256;

/// About what it takes to read a request, pass it on and answer it.
constexpr size_t handlers_per_request = 3;

class io_loop final : public volunteer {
public:
  explicit io_loop(boost::asio::io_context& context)
    : context_(context), stand_in_([this] { stand_in(); }) {
    current = this;
  }

  ~io_loop() override {
    current = nullptr;
    set(duty::ended);
    stand_in_.join();
  }

  /// Actors run outside the context's own loop. Inside it, Asio would keep what
  /// they post to itself until the handler ends, where no stand-in finds it.
  void run() {
    for (;;) {
      handlers_ += context_.run();
      auto queue = promised_;
      if (!queue)
        return;
      run_actors(*queue);
    }
  }

  bool offer(run_queue& queue) override {
    if (promised_)
      return promised_.get() == &queue;
    promised_ = queue.shared_from_this();
    context_.stop();
    return true;
  }

  /// Counts handlers on the calling thread's loop, if it has one.
  static void count(size_t handlers) {
    if (auto* loop = dynamic_cast<io_loop*>(current))
      loop->handlers_ += handlers;
  }

  void on_late() override { set(duty::serving); }

private:
  /// What the stand-in is to do.
  enum class duty : uint8_t { none, serving, leaving, ended };

  /// Returns when no write is due, or a worker has taken it over.
  void run_actors(run_queue& queue) {
    auto may_write = false;
    while (help(queue, may_write)) {
      // Handlers that are ready go before a write. They may send what the
      // actors have just made, such as the same entry to a follower.
      while (!promised_ && is_quiet(queue) && context_.poll_one() > 0)
        ++handlers_;
      may_write = !promised_ && is_quiet(queue);
      if (promised_)
        continue;
      handlers_ = 0;
      if (!may_write)
        return queue.hand_over();
    }
  }

  bool is_quiet(const run_queue& queue) const {
    return handlers_ <= handlers_to_wait_max
           || (handlers_ <= handlers_to_wait_alone_max
               && queue.is_worker_of_little_use());
  }

  bool help(run_queue& queue, bool may_write) {
    if (std::exchange(promised_, nullptr))
      context_.restart();
    auto is_write_due = queue.help(*this, may_write);
    take_back();
    return is_write_due;
  }

  void set(duty x) {
    std::lock_guard guard{mutex_};
    duty_ = x;
    changed_.notify_all();
  }

  void take_back() {
    if (duty_ == duty::none)
      return;
    set(duty::leaving);
    boost::asio::post(context_, [] {}); // It may be waiting for a socket.
    std::unique_lock held{mutex_};
    changed_.wait(held, [this] { return duty_ == duty::none; });
  }

  void stand_in() {
    set_up_thread("eventd.stand-in");
    std::unique_lock held{mutex_};
    for (;;) {
      changed_.wait(held, [this] { return duty_ != duty::none; });
      if (duty_ == duty::ended)
        return;
      held.unlock();
      while (duty_ == duty::serving && context_.run_one() > 0) {
      }
      held.lock();
      changed_.wait(held, [this] { return duty_ == duty::leaving; });
      duty_ = duty::none;
      changed_.notify_all();
    }
  }

  boost::asio::io_context& context_;
  std::shared_ptr<run_queue> promised_; ///< Gets help after this handler.
  size_t handlers_ = 0;                 ///< Run since a write was last due.

  std::mutex mutex_;
  std::condition_variable changed_;
  std::atomic<duty> duty_{duty::none}; ///< Changes only under the mutex.
  std::thread stand_in_;
};

} // namespace

void run_io_loop(boost::asio::io_context& context) {
  io_loop{context}.run();
}

no_help::no_help() : before_(std::exchange(volunteer::current, nullptr)) {}

no_help::~no_help() {
  volunteer::current = before_;
}

void count_further_request() {
  io_loop::count(handlers_per_request);
}

void count_long_work() {
  io_loop::count(handlers_to_wait_alone_max + 1);
}

} // namespace eventd::runtime
