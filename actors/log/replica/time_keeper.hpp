// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/log/replica/replica_host.hpp"
#include "storage/log/log_clock.hpp"

namespace eventd::actors {

/// Runs the clock of a shard while this replica leads it. It stores the time at
/// intervals, so that the next leader knows how long the shard was quiet.
class time_keeper {
public:
  time_keeper(const replica_host& host, const storage::shard_state& state)
    : host_(host), state_(state) {}

  /// Call it when the leader has applied all earlier entries, before it serves.
  void start() {
    auto last = newest_stored_time();
    stored_ = last.log;
    clock_.resume(last, host_.now_ms());
    tick();
  }

  /// Call it several times in each interval, while the leader serves.
  void tick() {
    const auto& wiring = host_.wiring();
    auto steady_ms = host_.now_ms();
    auto interval_ms = wiring.time_interval_ms;
    // The last third allows for a slow commit, and for an election.
    if (!clock_.is_settled() && knows_time(wiring.map.get())) {
      is_urgent_ = has_stamp_ahead();
      clock_.settle(wiring.wall_ms(), steady_ms,
                    is_urgent_ ? 0 : interval_ms * 4 / 3);
    }
    auto now = clock_.now(wiring.wall_ms(), steady_ms);
    if (now.log < stored_ + (is_urgent_ ? 1 : interval_ms)
        || state_.channels().empty())
      return;
    stored_ = now.log;
    is_urgent_ = false;
    // If this fails, the next interval or the next leader makes up for it.
    host_.self()
      ->request(shard_actor{host_.self()}, caf::infinite, atom::commit_v,
                cursor_commit{std::string{storage::shard_time_row},
                              storage::no_channel, encode(now), true})
      .then([](caf::unit_t) {}, [](const caf::error&) {});
  }

private:
  /// Whether a clock that is ahead has stamped an event since the stored time.
  /// Only log time tells the age of such an event, so log time must not jump.
  bool has_stamp_ahead() const {
    log_time latest{
      static_cast<uint64_t>(host_.wiring().wall_ms() + clock_skew_ms_max)};
    return std::ranges::any_of(state_.channels(), [&](const auto& channel) {
      return channel.second.logged_at >= stored_
             && channel.second.stored_at > latest;
    });
  }

  /// Older versions kept a log time for each channel, so the two times may come
  /// from different channels. A wall time in the future is of no use.
  storage::channel_time newest_stored_time() const {
    log_time wall{static_cast<uint64_t>(host_.wiring().wall_ms())};
    storage::channel_time newest;
    auto take = [&](storage::channel_time time) {
      newest.log = std::max(newest.log, time.log);
      if (time.wall <= wall + clock_skew_ms_max)
        newest.wall = std::max(newest.wall, time.wall);
    };
    take(storage::decode_time(state_.cursor_of(storage::shard_time_row)));
    for (const auto& [id, channel] : state_.channels())
      take({channel.logged_at, channel.stored_at});
    return {newest.log.value != 0 ? newest.log : wall,
            newest.wall.value != 0 ? newest.wall : wall};
  }

  const replica_host& host_;
  const storage::shard_state& state_;
  storage::log_clock& clock_
    = host_.wiring().stats->clocks.at(host_.wiring().shard.value);
  log_time stored_;
  /// Store the time at once, or the next leader could add no time either.
  bool is_urgent_ = false;
};

} // namespace eventd::actors
