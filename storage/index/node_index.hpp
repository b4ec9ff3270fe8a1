// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <set>

#include "storage/index/index_files.hpp"
#include "storage/index/recent_subjects.hpp"
#include "storage/model/event.hpp"

namespace eventd::storage {

/// Hands committed events from the replicas to the INDEXER, so that it need not
/// read them again. It drops what does not fit; the log has all of it.
/// Threads: any. Blocking: a short lock.
class index_feed {
public:
  struct entry {
    shard_id shard;
    channel_id channel;
    event_batch events;
  };

  struct contents {
    std::vector<entry> entries;
    std::set<shard_id> incomplete; ///< These have events that were not fed.
    /// These have got another state, so their earlier events may be gone.
    std::set<shard_id> replaced;
    /// These were trimmed without a `removal_record`.
    std::set<channel_id> unrecorded;
  };

  explicit index_feed(size_t bytes_max) : bytes_max_(bytes_max) {}

  /// `wake` is called, under the lock, when the feed is an eighth full,
  /// or has something urgent.
  void on_filling(std::function<void()> wake) {
    const std::lock_guard guard{mutex_};
    wake_ = std::move(wake);
  }

  void add(shard_id shard, channel_id channel, const event_batch& events) {
    constexpr size_t entry_overhead_bytes = 256;
    const std::lock_guard guard{mutex_};
    if (bytes_ >= bytes_max_) {
      held_.incomplete.insert(shard);
      return;
    }
    held_.entries.push_back({shard, channel, events});
    auto was_low = bytes_ < bytes_max_ / 8;
    bytes_ += events.records().size() + entry_overhead_bytes;
    if (was_low && bytes_ >= bytes_max_ / 8 && wake_)
      wake_();
  }

  /// Notes that a shard has taken a snapshot's state.
  void note_replaced(shard_id shard) {
    const std::lock_guard guard{mutex_};
    std::erase_if(held_.entries,
                  [shard](const entry& old) { return old.shard == shard; });
    held_.replaced.insert(shard);
    held_.incomplete.insert(shard);
  }

  void note_unrecorded(channel_id channel) {
    const std::lock_guard guard{mutex_};
    if (held_.unrecorded.insert(channel).second && wake_)
      wake_();
  }

  contents take() {
    const std::lock_guard guard{mutex_};
    bytes_ = 0;
    return std::exchange(held_, {});
  }

private:
  const size_t bytes_max_;
  std::mutex mutex_;
  std::function<void()> wake_;
  contents held_;
  size_t bytes_ = 0;
};

/// Tests make these small.
struct index_tuning {
  /// Events become a run when they are this many, or this large. Until then, a
  /// lookup scans them.
  size_t run_events = 4'096;
  uint64_t run_bytes = uint64_t{2} << 20;
  /// The newest events of a dedup window, which need no look at the disk.
  size_t recent_events = 65'536;
  uint64_t hash_mask = UINT64_MAX; ///< The bits of a short hash that count.
};

/// All that the actors of a node share of its lookup index. Threads: any.
class node_index {
public:
  /// @param memory_bytes is shared by the feed, unwritten runs and `recent`
  node_index(index_files::options settings, size_t memory_bytes,
             index_tuning sizes = {})
    : tuning(sizes), buffer_bytes_max(memory_bytes / 8 * 3),
      files(std::move(settings)), feed(memory_bytes / 2),
      recent(memory_bytes / 8) {}

  /// Call it when a shard has taken a snapshot's state. The feed comes first,
  /// so the INDEXER never takes old events for those of the new history.
  void note_replaced(shard_id shard) {
    feed.note_replaced(shard);
    files.distrust_all();
  }

  const index_tuning tuning;
  const size_t buffer_bytes_max;
  index_files files;
  index_feed feed;
  recent_subjects recent;
};

using index_ptr = std::shared_ptr<node_index>;

} // namespace eventd::storage
