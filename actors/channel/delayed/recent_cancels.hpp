// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <deque>
#include <string_view>

namespace eventd::actors {

/// Remembers the times of a channel's most recent cancels. A value.
class recent_cancels {
public:
  static constexpr size_t size_max = 1'000;

  void add(std::string_view source, std::string_view id, int64_t at_ms) {
    if (cancels_.size() == size_max)
      cancels_.pop_back();
    cancels_.push_front({hash(source), hash(id), at_ms});
  }

  /// Returns the time of the event's last cancel if that is after `after_ms`,
  /// or else 0. An empty source matches any.
  int64_t find(std::string_view source, std::string_view id,
               int64_t after_ms = 0) const {
    auto id_hash = hash(id);
    for (const auto& entry : cancels_) {
      if (entry.at_ms <= after_ms)
        break;
      if (entry.id == id_hash
          && (source.empty() || entry.source == hash(source)))
        return entry.at_ms;
    }
    return 0;
  }

private:
  static constexpr std::hash<std::string_view> hash{};

  struct cancel {
    size_t source = 0;
    size_t id = 0;
    int64_t at_ms = 0;
  };

  std::deque<cancel> cancels_; ///< The newest first.
};

} // namespace eventd::actors
