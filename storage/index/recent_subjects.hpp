// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <mutex>
#include <span>
#include <unordered_map>
#include <vector>

#include "storage/index/subject_table.hpp"

namespace eventd::storage {

/// The subject hashes of the events after a channel's last run. A lookup adds
/// those that it had to scan, so that the next one need not.
/// Threads: any. Blocking: a short lock.
class recent_subjects {
public:
  explicit recent_subjects(size_t bytes_max) : bytes_max_(bytes_max) {}

  /// The most events that it keeps of one channel.
  uint64_t events_max() const { return bytes_max_ / 2 / sizeof(uint32_t); }

  /// Makes the hashes of a channel begin at `first`, and returns their end.
  /// @param history as in `index_files`; hashes of another one are dropped
  log_offset begin_at(channel_id channel, log_offset first, uint64_t history) {
    const std::lock_guard guard{mutex_};
    if (bytes_ > bytes_max_ || history > history_) {
      channels_.clear();
      bytes_ = 0;
      history_ = std::max(history_, history);
    }
    auto [found, is_new] = channels_.try_emplace(channel);
    auto& own = found->second;
    bytes_ += is_new ? channel_bytes : 0;
    if (first != own.first) {
      auto kept
        = first < own.first ? 0 : own.end() - std::min(first, own.end());
      bytes_ -= own.hashes.capacity() * sizeof(uint32_t);
      own
        = {first,
           {own.hashes.end() - static_cast<ptrdiff_t>(kept), own.hashes.end()}};
      bytes_ += own.hashes.capacity() * sizeof(uint32_t);
    }
    return own.end();
  }

  /// Does nothing unless these events are the next ones.
  void add(channel_id channel, log_offset first,
           std::span<const uint32_t> hashes, uint64_t history) {
    const std::lock_guard guard{mutex_};
    auto found = channels_.find(channel);
    if (history != history_ || found == channels_.end()
        || found->second.end() != first)
      return;
    auto& own = found->second.hashes;
    bytes_ -= own.capacity() * sizeof(uint32_t);
    own.insert(own.end(), hashes.begin(), hashes.end());
    bytes_ += own.capacity() * sizeof(uint32_t);
  }

  /// Searches as much as it has of `part`, from its beginning.
  /// @param wanted sorted
  subject_hits find(channel_id channel, std::span<const uint32_t> wanted,
                    offset_range part) const {
    const std::lock_guard guard{mutex_};
    auto found = channels_.find(channel);
    if (found == channels_.end() || part.first < found->second.first
        || part.first >= found->second.end())
      return {{}, part.first};
    const auto& own = found->second;
    subject_hits hits{{}, std::min(part.end, own.end())};
    for (auto i : positions_of(std::span{own.hashes}.subspan(
                                 part.first - own.first, hits.end - part.first),
                               wanted))
      hits.offsets.push_back(part.first + i);
    return hits;
  }

private:
  static constexpr size_t channel_bytes = 96;

  struct of_channel {
    log_offset first;
    std::vector<uint32_t> hashes;

    log_offset end() const { return first + hashes.size(); }
  };

  const size_t bytes_max_;
  mutable std::mutex mutex_;
  std::unordered_map<channel_id, of_channel> channels_;
  size_t bytes_ = 0;
  uint64_t history_ = 0;
};

} // namespace eventd::storage
