// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include <caf/event_based_actor.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/host/engine_driver.hpp"

/// Drivers answer on threads of their own. These bring the answer back to the
/// actor that has asked.
namespace eventd::actors {

/// Returns a function that any thread may call, once. The actor then calls
/// `then`, unless it has ended.
std::function<void()> resume_in(caf::scheduled_actor& self,
                                std::function<void()> then);

/// The same for a function that takes the result of a driver.
template <class T>
engine_handler<T> answer_in(caf::scheduled_actor& self,
                            engine_handler<T> then) {
  auto slot = std::make_shared<result<T>>();
  auto resume = resume_in(self, [slot, then] { then(std::move(*slot)); });
  return [slot, resume](result<T> x) {
    *slot = std::move(x);
    resume();
  };
}

/// An actor whose open calls fail when it ends, so that no request to it stays
/// without an answer.
class driver_caller : public caf::event_based_actor {
public:
  explicit driver_caller(caf::actor_config& config);

protected:
  template <class T>
  engine_handler<T> later(engine_handler<T> then) {
    auto id = ++last_call_;
    calls_[id] = [then](const failure& why) { then(why); };
    return answer_in<T>(*this, [this, id, then](result<T> x) {
      if (calls_.erase(id) > 0)
        then(std::move(x));
    });
  }

  /// Appends, and reports all events as `ec::timeout` if the actor ends first.
  void append_to(engine_log& log, event_batch events,
                 std::function<void(append_report)> then);

  /// Fails the open calls with `ec::not_ready`, and quits.
  virtual void end(const caf::error& why);

  static failure stopped() {
    return {ec::not_ready, "the channel has stopped on this node"};
  }

  int64_t steady_ms() { return clock_ms(this); }

  bool has_ended = false;

private:
  std::map<uint64_t, std::function<void(const failure&)>> calls_;
  uint64_t last_call_ = 0;
};

} // namespace eventd::actors
