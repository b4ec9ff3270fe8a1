// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <set>

#include "storage/model/backoff.hpp"

namespace eventd::actors {

/// The messages of a queue that have come back too often, and now wait before
/// each delivery. Pure.
class paused_messages {
public:
  /// The pause doubles with each return.
  static constexpr int64_t first_pause_ms = 250;
  static constexpr int64_t pause_ms_max = 30'000;

  struct message {
    std::optional<uint64_t> bytes;
    int64_t stored_ms = 0;
    int64_t due_ms = 0; ///< Before `set_time`: the negated pause.
  };

  /// By offset.
  const std::map<uint64_t, message>& all() const { return all_; }
  uint64_t bytes() const { return bytes_; }

  /// The due time and the offset of each, the earliest first.
  const std::set<std::pair<int64_t, uint64_t>>& by_time() const {
    return by_time_;
  }

  /// The pause begins at the next `set_time`.
  void add(uint64_t offset, message x, uint64_t earlier_pauses) {
    x.due_ms = -backoff(first_pause_ms, pause_ms_max, earlier_pauses);
    insert(offset, x);
  }

  /// Begins the new pauses, and shortens others if the clock was set back.
  void set_time(int64_t now_ms) {
    auto move = [this](uint64_t offset, int64_t due_ms) {
      auto x = remove(offset);
      x.due_ms = due_ms;
      insert(offset, x);
    };
    while (!all_.empty() && by_time_.begin()->first < 0)
      move(by_time_.begin()->second, now_ms - by_time_.begin()->first);
    while (!all_.empty() && by_time_.rbegin()->first > now_ms + pause_ms_max)
      move(by_time_.rbegin()->second, now_ms + pause_ms_max);
  }

  /// @pre it has the message
  message remove(uint64_t offset) {
    auto x = all_.extract(offset).mapped();
    by_time_.erase({x.due_ms, offset});
    bytes_ -= x.bytes.value_or(0);
    return x;
  }

private:
  void insert(uint64_t offset, const message& x) {
    all_.emplace(offset, x);
    bytes_ += x.bytes.value_or(0);
    by_time_.emplace(x.due_ms, offset);
  }

  std::map<uint64_t, message> all_;
  std::set<std::pair<int64_t, uint64_t>> by_time_;
  uint64_t bytes_ = 0;
};

} // namespace eventd::actors
