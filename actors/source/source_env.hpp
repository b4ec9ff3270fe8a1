// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <set>

#include "actors/source/source.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

/// The actor as the parts of a source see it: its settings, its neighbours, its
/// clocks and its timer.
class source_env {
public:
  /// The due time of work that is not scheduled.
  static constexpr int64_t never = INT64_MAX;

  source_env(source_actor::pointer self, source_wiring wiring,
             source_order order, std::function<void()> tick)
    : self_(self), wiring_(std::move(wiring)), order_(std::move(order)),
      tick_(std::move(tick)) {}

  source_actor::pointer self() const { return self_; }
  const source_wiring& wiring() const { return wiring_; }
  const source_order& order() const { return order_; }
  bool sink_is_channel() const { return !order_.channel.empty(); }
  bool sink_is_engine() const { return !order_.engine_log.empty(); }
  bool sink_is_log() const { return sink_is_channel() || sink_is_engine(); }

  template <class... Ts>
  auto ask(const auto& whom, Ts&&... message) const {
    return self_->request(whom, caf::infinite, std::forward<Ts>(message)...);
  }

  auto look_up(const std::string& log) const {
    return ask(wiring_.directory, atom::lookup_v,
               order_.namespace_name + "/" + log);
  }

  bool is_stopping() const { return stop_due_ms_ != never; }
  int64_t stop_due_ms() const { return stop_due_ms_; }
  void stop_by(int64_t at_ms) { stop_due_ms_ = at_ms; }

  int64_t wall_ms() const { return wiring_.wall_ms(); }
  /// Returns the monotonic time, which all due times use.
  int64_t now_ms() const { return clock_ms(self_); }

  /// Makes sure that a tick comes by this time. If an earlier tick is pending,
  /// this does nothing, and that tick must call `wake_at` again.
  void wake_at(int64_t at_ms) {
    if (at_ms >= (ticks_.empty() ? never : *ticks_.begin()))
      return;
    ticks_.insert(at_ms);
    run_after(self_, at_ms - now_ms(), [this, at_ms] {
      ticks_.erase(at_ms);
      tick_();
    });
  }

  /// Returns the due time.
  int64_t wake_in(int64_t wait_ms) {
    auto at_ms = now_ms() + wait_ms;
    wake_at(at_ms);
    return at_ms;
  }

private:
  source_actor::pointer self_;
  source_wiring wiring_;
  source_order order_;
  std::function<void()> tick_;
  std::set<int64_t> ticks_; ///< When timers fire.
  int64_t stop_due_ms_ = never;
};

} // namespace eventd::actors
