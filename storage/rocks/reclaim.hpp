// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "storage/model/erased_set.hpp"
#include "storage/rocks/log_contents.hpp"
#include "storage/rocks/reclaim_plan.hpp"

namespace rocksdb {
class CompactionFilterFactory;
}

namespace eventd::storage {

/// Says which log records nobody can read any more: below the Raft start, and
/// all their events below their channel's start. It also knows the erased
/// events. The REPLICAs write it; RocksDB's compaction threads and the READERs
/// ask it. Threads: any. Blocking: a short lock.
class reclaim_rules {
public:
  using channel_starts = std::unordered_map<channel_id, log_offset>;

  /// The records from `first` to below `end` may go if `starts` hides them.
  struct range {
    raft_index first;
    raft_index end;
    channel_starts starts;
    std::unordered_map<channel_id, erased_set> erased = {}; ///< None is empty.

    /// Whether the channel's events below this offset are hidden. A channel
    /// that is not known is deleted, because ids are never given again.
    bool hides(channel_id channel, log_offset below) const {
      auto found = starts.find(channel);
      return found == starts.end() || below <= found->second;
    }

    erased_set erased_of(channel_id channel) const {
      auto found = erased.find(channel);
      return found == erased.end() ? erased_set{} : found->second;
    }

    bool operator==(const range&) const = default;
  };

  explicit reclaim_rules(uint32_t shards);

  /// Records below `index` are committed and Raft needs them no more.
  void set_raft_start(shard_id shard, raft_index index);

  /// Events of the channel below `start` are hidden.
  void set_channel_start(shard_id shard, channel_id channel, log_offset start);

  void set_erased(shard_id shard, channel_id channel, erased_set erased);
  erased_set erased(shard_id shard, channel_id channel) const;

  /// The channel is deleted: all its events are hidden.
  void close_channel(shard_id shard, channel_id channel);

  /// An unfinished copy lies beyond the own log, so the leader's state decides
  /// about its records. Pass an empty range before the log grows into it.
  void set_copied(shard_id shard, range copied);

  /// True where the record may be removed. A record that can not be read is
  /// kept: damage is reported by who reads it.
  bool removable(shard_id shard, raft_index index,
                 std::string_view record) const;

  /// Returns the record without its erased events, or none if it stays as it
  /// is. One that Raft may still need stays, because applying it may move the
  /// position of a source.
  std::optional<std::string> blanked(shard_id shard, raft_index index,
                                     std::string_view record) const;

  /// Says of a file what can be given up. `contents` is null for a file that
  /// an eventd made which did not note them: all of it may be hidden.
  void judge(shard_id shard, const log_contents* contents, log_file& x) const;

  /// Returns what may go from the shard's own log now.
  range given_up(shard_id shard) const;

  /// Grows with each change: if it is the same as before, so is the rest.
  uint64_t version() const { return version_; }

private:
  struct shard_rules {
    mutable std::mutex mutex;
    range own; ///< It ends at the Raft start.
    range copied;

    const range& at(raft_index index) const {
      return copied.end > copied.first && index >= copied.first ? copied : own;
    }
  };
  std::vector<shard_rules> shards_;
  std::atomic<uint64_t> version_{0};
};

/// Makes compactions of a shard's log leave out what `rules`, which outlive
/// it, give up.
std::shared_ptr<rocksdb::CompactionFilterFactory>
reclaiming_filter(const reclaim_rules& rules, shard_id shard);

} // namespace eventd::storage
