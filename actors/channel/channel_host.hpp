// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <caf/typed_response_promise.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/channel/channel.hpp"
#include "actors/cluster/room_gauge.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

template <class... Ts>
using promise_of = caf::typed_response_promise<Ts...>;

/// Gives the parts of a channel access to the actor: its settings, the actors
/// that it talks to, its clocks, and a way to stop it.
class channel_host {
public:
  /// The time between two rounds of housekeeping, unless the channel is idle.
  static constexpr int64_t tick_ms = 1'000;

  channel_host(channel_whole_actor::pointer self, channel_info info,
               channel_settings settings, channel_wiring wiring,
               std::function<void(const caf::error&)> stop)
    : self_(self), info_(std::move(info)), settings_(std::move(settings)),
      wiring_(std::move(wiring)), stop_(std::move(stop)) {}

  channel_whole_actor::pointer self() const { return self_; }
  const channel_info& info() const { return info_; }
  const channel_settings& settings() const { return settings_; }
  const channel_wiring& wiring() const { return wiring_; }
  const shard_actor& shard() const { return wiring_.shard; }
  const reader_actor& reader() const { return wiring_.reader; }
  node_stats& stats() const { return *wiring_.stats; }
  room_gauge room() const { return room_gauge::of(wiring_); }

  failure refusal_of_writes() const {
    return {ec::not_found, "channel " + info_.namespace_name + "/" + info_.name
                             + " is being deleted, and can only be read"};
  }

  void configure(const channel_settings& settings) { settings_ = settings; }
  void set_epoch(incarnation epoch) { info_.epoch = epoch; }
  /// Refuses all open requests, and ends the actor.
  void stop(const caf::error& why) const { stop_(why); }

  template <class... Ts>
  auto ask(const auto& whom, Ts&&... message) const {
    return self_->request(whom, caf::infinite, std::forward<Ts>(message)...);
  }

  int64_t now_ms() const { return clock_ms(self_); }
  channel_time time() const { return clock().now(wiring_.wall_ms(), now_ms()); }
  log_time log_time_at(int64_t ms) const {
    return clock().now(/*wall_ms=*/0, ms).log;
  }

  /// Makes sure that a tick comes within this time. Rounds the time up, so that
  /// many calls share one tick.
  void tick_in(int64_t wait_ms = tick_ms) {
    constexpr int64_t grain_ms = 100;
    auto now = now_ms();
    auto at = (now + wait_ms + grain_ms - 1) / grain_ms * grain_ms;
    if (!ticks_.empty() && ticks_.back() <= at)
      return;
    ticks_.push_back(at);
    self_->delayed_send(self_, std::chrono::milliseconds{at - now},
                        atom::tick_v);
  }

  /// Returns false for the second of two ticks that came at the same time.
  bool take_due_ticks(int64_t now) {
    return std::erase_if(ticks_, [now](int64_t at) { return at <= now; }) > 0;
  }

private:
  const storage::log_clock& clock() const {
    return stats().clocks[info_.shard.value];
  }

  channel_whole_actor::pointer self_;
  channel_info info_;
  channel_settings settings_;
  channel_wiring wiring_;
  std::function<void(const caf::error&)> stop_;
  std::vector<int64_t> ticks_; ///< When they are due, the earliest last.
};

} // namespace eventd::actors
