// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include "actors/base/protocol/messages.hpp"
#include "actors/base/protocol/partition.hpp"

namespace eventd::actors {

/// The range of a channel that its leader has confirmed to one reader, like
/// Raft's ReadIndex. Committed events never change, so any node's copy may
/// supply those in this range, once it knows the same erases (decision 61).
class read_index {
public:
  /// After this time, the next page comes from the leader. So a long read sees
  /// that its channel is gone or trimmed, or that its node is cut off.
  static constexpr int64_t lifetime_ms = 1'000;

  /// Returns whether followers have the events of this channel.
  static bool is_replicated(const channel_info& channel) {
    return !channel.in_memory && !partition_in(channel.name);
  }

  /// @param status what the leader has answered after the read began
  read_index(const channel_status& status, int64_t now_ms)
    : channel_(status.info), earliest_(status.earliest), end_(status.end),
      erased_version_(status.erased.version),
      expires_ms_(now_ms + lifetime_ms) {}

  log_offset earliest() const { return earliest_; }

  /// Returns the request for a READER, or none if only the leader can answer.
  std::optional<stored_read_request> local_request(const read_request& request,
                                                   int64_t now_ms) const {
    if (now_ms >= expires_ms_ || request.from < earliest_
        || request.from >= end_)
      return {};
    return stored_read_request{.channel = channel_,
                               .what = request,
                               .end = end_,
                               .may_lag = true,
                               .erased_version = erased_version_};
  }

  /// Takes the leader's answer to a read.
  void renew(const result<read_result>& page, int64_t now_ms) {
    if (!page || page->epoch != channel_.epoch) {
      expires_ms_ = now_ms;
      return;
    }
    earliest_ = page->earliest;
    end_ = page->end;
    erased_version_ = page->erased.version;
    expires_ms_ = now_ms + lifetime_ms;
  }

private:
  channel_info channel_;
  log_offset earliest_;
  log_offset end_;
  raft_index erased_version_;
  int64_t expires_ms_;
};

} // namespace eventd::actors
