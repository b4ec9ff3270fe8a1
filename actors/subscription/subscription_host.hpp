// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <chrono>
#include <set>

#include <caf/send.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/subscription/attempt_throttle.hpp"
#include "actors/subscription/sender_team.hpp"
#include "actors/subscription/subscription.hpp"

namespace eventd::actors {

/// What the parts of a subscription need of the actor that they run in: its
/// clock, its timers and its requests.
class subscription_host {
public:
  subscription_host(subscription_self_actor::pointer self,
                    subscription_wiring wiring, std::function<void()> pump)
    : self_(self), wiring_(std::move(wiring)), pump_(std::move(pump)) {
    if (!wiring_.teams)
      wiring_.teams = std::make_shared<sender_teams>();
  }
  subscription_host(const subscription_host&) = delete;
  subscription_host& operator=(const subscription_host&) = delete;

  ~subscription_host() {
    if (team_)
      team_->leave(this);
  }

  /// Call it with each spec, because only a complete one names a replay's
  /// owner.
  void join_team(const subscription_spec& spec) {
    auto team
      = wiring_.teams->find(spec.namespace_name + '/'
                            + (spec.replay ? spec.replay->through : spec.name));
    if (team != team_) {
      if (team_)
        team_->leave(this);
      team_ = std::move(team);
      team_->join(this, [address = self_->address()] {
        if (auto member = caf::actor_cast<caf::actor>(address))
          caf::anon_send(member, atom::tick_v);
      });
    }
    if (!spec.replay)
      team_->set_rate(spec.rate);
  }

  /// @pre `join_team` was called
  sender_team& team() const { return *team_; }

  subscription_self_actor::pointer self() const { return self_; }
  const subscription_wiring& wiring() const { return wiring_; }
  /// Rounds down, so a subscription that keeps up rarely writes to the pool.
  void hold_memory(uint64_t bytes) {
    memory_.set(bytes - bytes % limits::small_portion_bytes);
  }
  bool is_memory_short() {
    return is_memory_short_ = is_pool_short(memory_.budget(), is_memory_short_);
  }
  /// Starts the next round. A part calls it after it has handled an answer.
  void pump() const { pump_(); }

  template <class Actor, class... Ts>
  auto ask(const Actor& whom, Ts&&... xs) {
    return self_->request(whom, caf::infinite, std::forward<Ts>(xs)...);
  }
  template <class... Ts>
  auto ask_channel(Ts&&... xs) {
    return ask(wiring_.channel, std::forward<Ts>(xs)...);
  }
  template <class T>
  auto promise() {
    return self_->make_response_promise<T>();
  }

  int64_t now_us() const {
    return std::chrono::duration_cast<std::chrono::microseconds>(
             self_->clock().now().time_since_epoch())
      .count();
  }
  int64_t now_ms() const { return now_us() / 1'000; }

  const storage::log_clock& shard_clock() const {
    return wiring_.stats->clocks[wiring_.info.shard.value];
  }
  /// Uses this node's wall time even before the shard's clock trusts it. A wait
  /// that begins before then must not count the clock's later jump.
  storage::channel_time shard_time() const {
    auto wall_ms = wiring_.wall_ms();
    return {shard_clock().now(wall_ms, now_ms()).log,
            log_time{static_cast<uint64_t>(wall_ms)}};
  }

  void wake_at(int64_t at_ms) {
    // CAF's timers cannot be cancelled, so reuse one that fires earlier.
    auto has_timer
      = [&] { return !ticks_.empty() && *ticks_.begin() <= at_ms; };
    if (has_timer()) // The usual case does not read the clock.
      return;
    auto now = now_ms();
    at_ms = std::clamp(at_ms, now + 1, now + timer_max_ms);
    if (has_timer())
      return;
    ticks_.insert(at_ms);
    self_->delayed_send(self_, std::chrono::milliseconds(at_ms - now),
                        atom::tick_v);
  }

  void on_tick() {
    ticks_.erase(ticks_.begin(), ticks_.upper_bound(now_ms()));
    pump_();
  }

private:
  /// The longest timer. An idle subscription wakes up now and then, and an
  /// outdated timer does not keep an ended actor's memory for long.
  static constexpr int64_t timer_max_ms = 60'000;

  subscription_self_actor::pointer self_;
  subscription_wiring wiring_;
  byte_budget::charge memory_{wiring_.stats->pool(memory_pool::subscriptions)};
  bool is_memory_short_ = false;
  std::shared_ptr<sender_team> team_;
  std::function<void()> pump_;
  std::set<int64_t> ticks_; ///< When the timers fire.
};

} // namespace eventd::actors
