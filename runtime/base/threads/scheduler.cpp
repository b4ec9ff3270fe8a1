// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/scheduler.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/detail/thread_safe_actor_clock.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include "runtime/base/threads/run_queue.hpp"
#include "runtime/base/threads/thread_setup.hpp"

namespace eventd::runtime {

namespace {

/// What CAF asks of a scheduler: a queue, and a clock with its thread.
class caf_scheduler final : public caf::scheduler::abstract_coordinator {
public:
  caf_scheduler(caf::actor_system& system, size_t width)
    : abstract_coordinator(system),
      queue_(std::make_shared<run_queue>(&system, width)) {}

  run_queue& queue() { return *queue_; }

  void enqueue(caf::resumable* job) override { queue_->exec_later(job); }

  caf::actor_clock& clock() noexcept override { return clock_; }

  void start() override {
    queue_->start();
    timer_ = std::thread{[this] {
      set_up_thread("eventd.clock");
      clock_.run_dispatch_loop();
    }};
    abstract_coordinator::start();
  }

  void stop() override {
    stop_actors();
    // An actor that ends may make others runnable.
    for (auto left = queue_->stop(); !left.empty(); left = queue_->stop())
      for (auto* job : left)
        cleanup_and_release(job);
    clock_.cancel_dispatch_loop();
    timer_.join();
  }

private:
  std::shared_ptr<run_queue> queue_;
  caf::detail::thread_safe_actor_clock clock_;
  std::thread timer_;
};

} // namespace

void use_scheduler(caf::actor_system_config& config, size_t width) {
  config.module_factories.emplace_back([width](caf::actor_system& system) {
    return new caf_scheduler(system, width);
  });
}

void let_block(const caf::actor& actor) {
  auto* body = caf::actor_cast<caf::abstract_actor*>(actor);
  dynamic_cast<caf_scheduler&>(body->home_system().scheduler())
    .queue()
    .let_block(dynamic_cast<caf::resumable*>(body));
}

} // namespace eventd::runtime
