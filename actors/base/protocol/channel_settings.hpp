// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/model/units.hpp"

namespace eventd::actors {

struct topic_plan; // actors/base/host/engine_plan.hpp

/// How long a queue or an exchange keeps events that no reader waits for.
enum class copy_policy : uint8_t {
  retained, ///< As its retention says.
  if_room,  ///< The same, but only until room is short.
  none,
};

/// The sources of a channel whose senders retry for days. The channel looks
/// further back for duplicates of their events than for those of others.
struct retrying_sources {
  std::vector<std::string> uids = {}; ///< Sorted.
  int64_t window_ms = 0;
  int64_t since_ms = 0; ///< When the oldest of them was created.

  bool operator==(const retrying_sources&) const = default;
};

inline constexpr int64_t default_retention_ms = 7 * 24 * 3'600'000LL;

/// What a channel's owner can change at any time. Zero means: no limit, or off.
struct channel_settings {
  int64_t retention_age_ms = default_retention_ms;
  uint64_t retention_bytes = 0;
  uint64_t retention_events = 0;
  int64_t dedup_window_ms = 120'000;
  /// Set if an engine has the events. Never sent to another node.
  std::shared_ptr<const topic_plan> topic = nullptr;
  /// Set for a queue or an exchange: retention keeps the events from here on,
  /// until they are consumed or routed. Never sent either.
  std::optional<log_offset> keep_from = {};
  copy_policy copies = copy_policy::retained; ///< Never sent either.
  /// Only set if copies are `none`. Never sent.
  bool has_subscriptions = false;
  /// Nobody has chosen this limit, so it waits for the events that are still
  /// needed. Never sent.
  bool is_age_default = false;
  bool is_size_default = false; ///< The same for `retention_bytes`.

  bool is_dedup_window_set = false; ///< By a user. Never sent.
  retrying_sources retrying = {};   ///< Never sent.
  /// The node may not know all objects yet, so nothing is removed. Never sent.
  bool may_be_stale = false;
  /// It is being deleted, but a finalizer still needs its events. Never sent.
  bool is_read_only = false;
  /// The channel has moved into an engine, so its own log is to be sealed.
  /// Never sent.
  bool has_moved = false;

  /// For how long the channel remembers an event, for anybody's appends.
  int64_t longest_window_ms() const {
    return std::max(dedup_window_ms, retrying.window_ms);
  }

  /// Whether any of its limits waits for the events that are still needed.
  bool waits() const {
    return (is_age_default && retention_age_ms != 0)
           || (is_size_default && retention_bytes != 0)
           || copies != copy_policy::retained;
  }

  bool limits_size() const {
    return retention_bytes != 0 || retention_events != 0
           || copies != copy_policy::retained;
  }

  /// Whether retention may remove events that are still in the dedup window.
  bool dedup_outlasts_retention() const {
    return longest_window_ms() > 0
           && (limits_size()
               || (retention_age_ms != 0
                   && retention_age_ms < longest_window_ms()));
  }

  /// For how long a channel keeps the fingerprints of removed events. With the
  /// default window, a queue would need more disk for them than for messages.
  int64_t fingerprints_kept_ms() const {
    return is_dedup_window_set ? longest_window_ms() : retrying.window_ms;
  }

  bool operator==(const channel_settings&) const = default;
};

} // namespace eventd::actors
