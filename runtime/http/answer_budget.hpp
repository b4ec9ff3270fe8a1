// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "runtime/net/byte_budget.hpp"

namespace eventd::runtime {

enum class answer_stage : uint8_t {
  planned, ///< Its size is an estimate.
  built,
  /// It can no longer be refused. So it may exceed its caller's part, but not
  /// by taking the last eighth of the budget.
  sending,
};

/// The memory of large answers, from before they are built until their clients
/// have read them. One caller gets half of what the others leave for one route,
/// and three quarters for all routes. So slow readers mostly hold up
/// themselves. Threads: any. Blocking: a lock for a few look-ups.
class answer_budget {
public:
  /// The part of one answer. Change the names only while `bytes` is 0.
  struct share {
    std::string caller;
    std::string_view route; ///< It must live as long as the budget.
    size_t bytes = 0;
    size_t built_bytes = 0; ///< `bytes`, or 0 while it is planned.
  };

  explicit answer_budget(size_t bytes_max) : all_(bytes_max) {}

  /// Returns false, and changes nothing, if the share cannot grow to `bytes`.
  bool resize(share& x, size_t bytes, answer_stage stage = answer_stage::built);

  size_t used() const { return all_.used(); }

  /// The same without the answers that are only planned.
  size_t built() const { return built_; }

  /// Notes that an answer was cut short for lack of room.
  void note_shortage() { all_.note_shortage(); }

  /// Whether clients that do not read should lose their connections.
  bool is_scarce() const {
    return all_.was_short_lately() && used() > all_.bytes_max() / 4;
  }

private:
  bool is_fair(const share& x, size_t bytes) const;

  byte_budget all_;
  std::atomic<size_t> built_{0};
  std::mutex mutex_;
  /// By caller and route. None is empty or 0.
  std::map<std::string, std::map<std::string_view, size_t>> held_;
};

} // namespace eventd::runtime
