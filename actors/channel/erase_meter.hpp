// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "actors/channel/committed_log.hpp"

namespace eventd::actors {

/// Lets a READER measure a channel's erased events, and stores their
/// `erased_sizes`, so that they count in no size or quota (decision 75).
class erase_meter {
public:
  erase_meter(const channel_host& host, committed_log& log)
    : host_(host), log_(log) {}
  erase_meter(const erase_meter&) = delete;

  /// Measures all erased events again if the stored sizes lack some. An older
  /// release may have erased them, or a leader that has stopped since.
  void start(const channel_place& place);

  /// Takes the ranges of a committed erase, before the log knows of it.
  /// @param then is called when all nodes will count the new sizes, or after a
  ///   short wait
  void add(std::span<const storage::offset_range> ranges, raft_index version,
           std::function<void()> then);

  /// Stops waiting for the sizes. The next CHANNEL measures what is missing.
  void finish() { wake_until(version_); }

private:
  void begin_round();
  void measure();
  void take(const storage::measured_erasures& found);
  void store();
  void retry_in(int64_t wait_ms);
  void wake_until(raft_index version);

  const channel_host& host_;
  committed_log& log_;
  storage::erased_sizes sizes_;
  std::optional<erased_query> query_; ///< The rest of the current round.
  storage::erased_set waiting_;       ///< For the next round.
  raft_index round_version_;          ///< The newest erase of this round.
  raft_index version_;                ///< The newest erase.
  struct waiter {
    raft_index version;
    std::function<void()> then;
  };
  std::vector<waiter> waiters_;
};

} // namespace eventd::actors
