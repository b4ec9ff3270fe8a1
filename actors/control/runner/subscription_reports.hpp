// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "actors/base/protocol/messages.hpp"

namespace eventd::actors {

/// Remembers the parts of each SUBSCRIPTION's last report that matter to its
/// conditions and to an operator. Pure. Threads: one.
class subscription_reports {
public:
  /// What to tell an operator about a report. The text may be empty.
  struct update {
    std::string text;
    std::string reason; ///< The worst part of it, in one word.
    bool is_bad = false;
    bool changes_conditions = false;

    void add(const std::string& what, bool is_bad_too, const char* why);
  };

  /// The first report after a start is reported only if it is bad.
  update take(const subscription_status& now);

  /// Returns the fields of the last report that conditions need, if any.
  std::optional<subscription_status> last(const std::string& uid) const;

  /// Forgets the reports of its partitions, too.
  void forget(const std::string& uid) {
    seen_.erase(seen_.lower_bound(uid), seen_.lower_bound(uid + '!'));
  }

private:
  struct entry {
    uint64_t delivered = 0;
    uint64_t given_up = 0;
    uint64_t dead_lettered = 0;
    uint64_t lost = 0;
    /// Since its events were last on time.
    std::set<std::pair<wait_reason, wait_block>> told;
    bool filter_fails = false;
    std::string paused_reason;
    bool ready = false;
    bool paused = false;
    bool stuck = false; ///< The operator was told that it cannot deliver.
  };

  static void tell_of_losses(const backlog& own, entry& x, update& made);
  static void tell_of_backlog(const subscription_status& now, entry& x,
                              update& made);

  std::map<std::string, entry> seen_; ///< By uid.
};

} // namespace eventd::actors
