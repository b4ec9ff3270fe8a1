// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <unordered_map>

#include "storage/model/event.hpp"

namespace eventd::actors {

/// Lets all readers of a log entry share one copy of it, as they do in the tail
/// cache. It keeps no entry alive. Pure.
class shared_entries {
public:
  /// Gives the batch the buffer of an earlier read, if that is still in use.
  void share(event_batch& batch) {
    const std::string_view entry = *batch.buffer();
    if (entry.size() < entry_bytes_min)
      return;
    auto& known
      = entries_[std::hash<std::string_view>{}(entry.substr(0, hashed_bytes))];
    if (auto earlier = known.lock(); earlier && *earlier == entry)
      return batch.share_buffer(std::move(earlier));
    known = batch.buffer();
    if (entries_.size() > 2 * size_after_sweep_) {
      std::erase_if(entries_, [](const auto& x) { return x.second.expired(); });
      size_after_sweep_ = entries_.size();
    }
  }

private:
  /// For smaller entries, the look-up would slow a replay down.
  static constexpr size_t entry_bytes_min = 2'048;
  /// They cover the entry's checksum, channel and offset.
  static constexpr size_t hashed_bytes = 128;

  std::unordered_map<size_t, std::weak_ptr<const std::string>> entries_;
  size_t size_after_sweep_ = 0;
};

} // namespace eventd::actors
