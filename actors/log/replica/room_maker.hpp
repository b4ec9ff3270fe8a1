// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/log/replica/copy_fetcher.hpp"
#include "actors/log/replica/entry_applier.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

/// Frees disk space on a follower that refuses events. The trims and deletions
/// in its leader's log come after those events, so the follower never gets
/// them. Instead, it asks for the leader's channels, and drops what the leader
/// has dropped.
class room_maker {
public:
  room_maker(replica_host& host, entry_applier& applier, copy_fetcher& fetcher)
    : host_(host), applier_(applier), fetcher_(fetcher) {}

  /// Call it with each heartbeat while the disk keeps this follower behind.
  void ask(uint64_t leader) {
    auto now = host_.now_ms();
    if (std::exchange(quiet_until_ms_, now + quiet_ms) <= now) {
      host_.note("refusing events until the disk has free space");
      next_ms_ = now + interval_ms;
    }
    if (is_asking_ || now < next_ms_ || !host_.wiring().link)
      return;
    is_asking_ = true;
    fetch_state(host_.self(), host_.wiring().link, storage::node_of(leader),
                state_pieces{{.shard = shard_,
                              .part = state_part::channels,
                              .applied_min = applier_.state().applied()}},
                [this](const result<storage::copied_state>& state) {
                  finish(state ? drop_hidden(*state) : state.error());
                });
  }

private:
  /// The pause between two requests. It is longer after a large state.
  static constexpr int64_t interval_ms = 2'000;
  static constexpr int64_t state_bytes_per_ms = 1'000;
  /// A disk that is full again within this time gets no new line in the log.
  static constexpr int64_t quiet_ms = 60'000;

  result<void> drop_hidden(const storage::copied_state& state) {
    state_bytes_ = static_cast<int64_t>(state.bytes.size());
    if (host_.has_failed() || fetcher_.is_installing()
        || state.applied < applier_.state().applied())
      return {};
    auto rows = EVENTD_TRY(storage::rows_of_state(shard_, state.bytes));
    auto prefix = storage::state_key(storage::state_row::channel, shard_);
    std::unordered_map<channel_id, storage::channel_row> channels;
    storage::reclaim_rules::channel_starts starts;
    for (const auto& row : rows) {
      if (row.what != storage::row_change::kind::put
          || row.where.which != storage::family::kind::state
          || !row.key.starts_with(prefix))
        continue;
      auto channel = EVENTD_TRY(storage::decode_channel(row.value));
      starts.emplace(channel.id, channel.start);
      channels.emplace(channel.id, channel);
    }
    applier_.trim_ahead(channels);
    fetcher_.trim_copy(state.applied, std::move(starts));
    return {};
  }

  void finish(const result<void>& done) {
    if (!std::exchange(has_failed_, !done) && !done)
      host_.note("cannot ask the leader what to free: " + done.error().detail);
    next_ms_ = host_.now_ms() + interval_ms + state_bytes_ / state_bytes_per_ms;
    is_asking_ = false;
  }

  replica_host& host_;
  shard_id shard_ = host_.wiring().shard;
  entry_applier& applier_;
  copy_fetcher& fetcher_;
  bool is_asking_ = false;
  int64_t state_bytes_ = 0;
  int64_t next_ms_ = 0;
  int64_t quiet_until_ms_ = 0;
  bool has_failed_ = false;
};

} // namespace eventd::actors
