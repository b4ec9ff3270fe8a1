// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <condition_variable>
#include <list>
#include <set>
#include <thread>

#include "runtime/base/threads/job_pool.hpp"
#include "runtime/base/threads/thread_setup.hpp"
#include "runtime/extensions/engine/driver.hpp"
#include "runtime/extensions/engine/rabbitmq/connection.hpp"
#include "runtime/extensions/engine/rabbitmq/worker.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

/// Each sink and each source has a connection and a thread. The calls of
/// further ones fail.
constexpr size_t workers_max = 512;

failure too_many_workers() {
  return unreachable("this node cannot open more connections to RabbitMQ");
}

/// With more, all are forgotten and probed again.
constexpr size_t allowed_exchanges_max = 4'096;

/// All sinks of a server share one look for an alarm in this time.
constexpr std::chrono::seconds alarm_pause{1};

/// Finds out whether the server lets us publish. It tells of rights and alarms
/// only in answer to a message. So this sends some that reach no queue.
/// Threads: one. Blocking: as `connection`.
class prober {
public:
  prober(const actors::engine_access& access, const driver_wiring& wiring)
    : link_(access, wiring) {}

  /// Call it every few seconds, which also serves as the heartbeat.
  /// @param doubts_right probes again, although an earlier probe has succeeded
  result<void> check(const actors::topic_plan& plan, bool doubts_right);

private:
  result<void> probe(const actors::topic_plan& plan, bool is_valid);

  connection link_;
  clock::time_point alarm_due_; ///< When to look for an alarm again.
  /// The exchanges and routing keys that this connection may publish to.
  std::set<std::pair<std::string, std::string>> allowed_;
};

result<void> prober::check(const actors::topic_plan& plan, bool doubts_right) {
  auto was_blocked = !link_.blockage().empty();
  auto got = link_.read();
  while (got && got->method != 0)
    got = link_.read();
  // The answer to the probe that has met the alarm may still come.
  if (was_blocked && link_.blockage().empty())
    link_.close();
  if (!link_.is_connected() || allowed_.size() >= allowed_exchanges_max)
    allowed_.clear();
  std::pair key{plan.name, plan.subject};
  if (doubts_right)
    allowed_.erase(key);
  if (link_.blockage().empty() && !allowed_.contains(key)) {
    // Another failure, such as a limit of connections, may be ours alone.
    if (auto done = probe(plan, false); !done)
      return done.error().server_code == AMQP_ACCESS_REFUSED ? done
                                                             : result<void>{};
    allowed_.insert(key);
    alarm_due_ = clock::now() + alarm_pause;
  } else if (link_.blockage().empty() && clock::now() >= alarm_due_) {
    // The default exchange has no queue without a name. If we may not write to
    // it, only events show an alarm.
    auto done = probe({}, true);
    alarm_due_ = !done && done.error() == ec::forbidden
                   ? clock::time_point::max()
                   : clock::now() + alarm_pause;
  }
  if (!link_.blockage().empty())
    return failure{ec::unreachable, link_.blockage(), because{"EngineFull"}};
  return {};
}

result<void> prober::probe(const actors::topic_plan& plan, bool is_valid) {
  // The server checks the rights first, and then finds that this is no number.
  amqp_basic_properties_t properties{};
  properties._flags = is_valid ? 0 : AMQP_BASIC_EXPIRATION_FLAG;
  properties.expiration
    = bytes_of("harmless: eventd tests its permission to publish");
  // The transaction undoes a message that the server takes.
  amqp_tx_select_t begin{};
  amqp_tx_rollback_t undo{};
  auto done = link_.open_and_call(AMQP_TX_SELECT_METHOD, &begin);
  if (done)
    done = link_.publish(plan, properties, "");
  if (done)
    done = link_.send(AMQP_TX_ROLLBACK_METHOD, &undo);
  if (!done)
    return done;
  for (auto end = clock::now() + max_wait; clock::now() < end;) {
    auto got = link_.read();
    if (!got && got.error().server_code != AMQP_PRECONDITION_FAILED)
      return got.error();
    if (!got || got->method != 0 || !link_.blockage().empty())
      return {};
    link_.wait(-1, 100);
  }
  link_.close();
  return unreachable("RabbitMQ does not answer a publisher");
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
      prepare_for_crash();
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
