// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "runtime/net/byte_budget.hpp"

namespace eventd::runtime {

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
  };

  explicit answer_budget(size_t bytes_max) : all_(bytes_max) {}

  /// Returns false, and changes nothing, if the share cannot grow to `bytes`.
  /// @param has_begun the answer can no longer be refused. It may then exceed
  ///   its caller's part, but not by taking the last eighth of the budget
  bool resize(share& x, size_t bytes, bool has_begun = false);

  size_t used() const { return all_.used(); }

  /// Notes that an answer was cut short for lack of room.
  void note_shortage() { all_.note_shortage(); }

  /// Whether clients that do not read should lose their connections.
  bool is_scarce() const {
    return all_.was_short_lately() && used() > all_.bytes_max() / 4;
  }

private:
  bool is_fair(const share& x, size_t bytes) const;

  byte_budget all_;
  std::mutex mutex_;
  /// By caller and route. None is empty or 0.
  std::map<std::string, std::map<std::string_view, size_t>> held_;
};

} // namespace eventd::runtime
