// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <condition_variable>
#include <list>
#include <thread>

#include "runtime/engine/driver.hpp"
#include "runtime/engine/rabbitmq/prober.hpp"
#include "runtime/engine/rabbitmq/worker.hpp"
#include "runtime/schedule/job_pool.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

/// Each sink and each source has a connection and a thread. The calls of
/// further ones fail.
constexpr size_t workers_max = 512;

failure too_many_workers() {
  return unreachable("this node cannot open more connections to RabbitMQ");
}

class exchange_log final : public actors::engine_log {
public:
  /// @param x is null if it could not be started
  explicit exchange_log(std::shared_ptr<publisher> x) : worker_(std::move(x)) {}
  ~exchange_log() override {
    if (worker_)
      worker_->stop();
  }

  void append(event_batch events,
              std::function<void(actors::append_report)> then) override {
    if (worker_)
      worker_->append(std::move(events), std::move(then));
    else
      then(actors::refuse_all(events.size(), too_many_workers()));
  }

private:
  std::shared_ptr<publisher> worker_;
};

class rabbitmq_driver final : public actors::engine {
public:
  rabbitmq_driver(actors::engine_access access, driver_wiring wiring)
    : access_(std::move(access)), wiring_(std::move(wiring)),
      watchdog_([this] { watch(); }) {}

  ~rabbitmq_driver() override {
    std::unique_lock lock{mutex_};
    is_closed_ = true;
    lock.unlock();
    changed_.notify_all();
    watchdog_.join();
  }

  void ensure(actors::topic_plan plan, actors::topic_check,
              actors::engine_handler<actors::topic_state> then) override {
    checks_.run(std::move(then),
                [this, plan = std::move(plan)] { return check(plan); });
  }

  void remove(actors::topic_plan, actors::engine_handler<bool> then) override {
    then(false);
  }

  std::unique_ptr<actors::engine_log> open(const actors::topic_plan& plan,
                                           std::optional<uint32_t>) override {
    auto made = make_publisher(plan, access_, wiring_);
    return std::make_unique<exchange_log>(
      start(made, made.get(), plan.owner) ? made : nullptr);
  }

  std::unique_ptr<actors::engine_inbox>
  open(const actors::inbox_plan& plan) override {
    auto made = make_consumer(plan, access_, wiring_);
    if (!start(made))
      return refused_inbox(too_many_workers());
    return std::make_unique<inbox_handle>(
      [made](inbox_handler then) { made->next(std::move(then)); },
      [made] { made->stop(); });
  }

private:
  struct running {
    std::shared_ptr<worker> work;
    publisher* sink = nullptr; ///< `work`, if it is one.
    std::string owner;
    std::thread thread;
    bool has_ended = false;
  };

  result<actors::topic_state> check(const actors::topic_plan& plan) {
    auto done = check_names({plan.name, plan.subject});
    if (!done)
      return done.error();
    auto look = [&] {
      return plan.name.empty() ? declare_queue(checker_, plan.subject, false)
                               : declare_exchange(checker_, plan.name, false);
    };
    auto was_connected = checker_.is_connected();
    done = look();
    // The server may have closed the connection since the last check.
    if (!done && was_connected && !checker_.is_connected()
        && done.error() != ec::timeout)
      done = look();
    if (!done)
      return done.error();
    auto why = last_refusal(plan.owner);
    auto was_forbidden = why && *why == ec::forbidden;
    if (done = prober_.check(plan, was_forbidden); !done)
      why = done.error();
    else if (was_forbidden)
      why.reset();
    return actors::topic_state{1, false, why};
  }

  std::optional<failure> last_refusal(const std::string& owner) {
    std::lock_guard lock{mutex_};
    for (const auto& x : workers_)
      if (x.sink != nullptr && x.owner == owner)
        if (auto why = x.sink->refusal())
          return why;
    return {};
  }

  bool start(const std::shared_ptr<worker>& work, publisher* sink = nullptr,
             const std::string& owner = {}) {
    std::lock_guard lock{mutex_};
    if (workers_.size() >= workers_max || !work->can_run())
      return false;
    auto& x = workers_.emplace_back();
    x.work = work;
    x.sink = sink;
    x.owner = owner;
    x.thread = std::thread{[this, &x] {
      x.work->run();
      std::lock_guard ending{mutex_};
      x.has_ended = true;
      changed_.notify_all();
    }};
    return true;
  }

  /// Ends writes that are stuck, and joins the threads that have ended.
  void watch() {
    std::unique_lock lock{mutex_};
    while (!is_closed_ || !workers_.empty()) {
      changed_.wait_for(lock, std::chrono::milliseconds{500});
      for (auto& x : workers_) {
        x.work->cut_if_stuck();
        if (x.has_ended)
          x.thread.join();
      }
      workers_.remove_if([](const running& x) { return x.has_ended; });
    }
  }

  const actors::engine_access access_;
  const driver_wiring wiring_;
  /// It never publishes, so the server never blocks it. The checks come often
  /// enough to count as its heartbeats.
  connection checker_{access_, wiring_};
  prober prober_{access_, wiring_};

  std::mutex mutex_;
  std::condition_variable changed_;
  std::list<running> workers_;
  bool is_closed_ = false;
  job_pool checks_{1}; ///< Its jobs use the members above.
  std::thread watchdog_;
};

} // namespace

} // namespace eventd::runtime::engine::rabbitmq

namespace eventd::runtime::engine {

std::unique_ptr<actors::engine>
make_rabbitmq_driver(actors::engine_access access,
                     const driver_wiring& wiring) {
  return std::make_unique<rabbitmq::rabbitmq_driver>(std::move(access), wiring);
}

std::string rabbitmq_library() {
  return std::string{"librabbitmq "} + amqp_version();
}

} // namespace eventd::runtime::engine
