// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/schedule/io_loop.hpp"

#include <ctime>
#include <utility>

#include <boost/asio/post.hpp>
#include <caf/detail/set_thread_name.hpp>

#include "runtime/schedule/run_queue.hpp"

namespace eventd::runtime {

namespace {

long knob(const char* name, long x) {
  return getenv(name) ? atol(getenv(name)) : x;
}

/// A thread that was busier than this leaves the actors to the workers, and one
/// that was busier than that does not wait for the disk. Unit: percent.
const long load_to_help_max = knob("K_HELP", 90);
const long load_to_wait_max = knob("K_WAIT", 50);

/// The load is measured over at least this time.
constexpr std::chrono::milliseconds load_period{4};

std::chrono::nanoseconds thread_time() {
  timespec x{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &x);
  return std::chrono::seconds{x.tv_sec} + std::chrono::nanoseconds{x.tv_nsec};
}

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
    while (context_.run(), promised_) {
      context_.restart();
      std::exchange(promised_, nullptr)->help(*this);
      take_back();
    }
  }

  bool offer(run_queue& queue) override {
    if (promised_)
      return promised_.get() == &queue;
    measure_load();
    if (load_ > load_to_help_max)
      return false;
    promised_ = queue.shared_from_this();
    context_.stop();
    return true;
  }

  bool can_wait() const override { return load_ <= load_to_wait_max; }

  void on_late() override { set(duty::serving); }

private:
  /// What the stand-in is to do.
  enum class duty : uint8_t { none, serving, leaving, ended };

  void measure_load() {
    auto now = std::chrono::steady_clock::now();
    if (now - measured_at_ < load_period)
      return;
    auto used = thread_time();
    load_ = 100 * (used - used_) / (now - measured_at_);
    measured_at_ = now;
    used_ = used;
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
    caf::detail::set_thread_name("eventd.stand-in");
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
  std::chrono::steady_clock::time_point measured_at_;
  std::chrono::nanoseconds used_{0}; ///< Processor time until then.
  int64_t load_ = 0;                 ///< Unit: percent.

  std::mutex mutex_;
  std::condition_variable changed_;
  std::atomic<duty> duty_{duty::none}; ///< Changes only under the mutex.
  std::thread stand_in_;
};

} // namespace

void run_io_loop(boost::asio::io_context& context) {
  io_loop{context}.run();
}

} // namespace eventd::runtime
