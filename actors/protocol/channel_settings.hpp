// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/model/units.hpp"

namespace eventd::actors {

struct topic_plan; // actors/host/engine_plan.hpp

/// How long a queue or an exchange keeps events that no reader waits for.
enum class copy_policy : uint8_t {
  retained, ///< As its retention says.
  if_room,  ///< The same, but only until room is short.
  none,
};

/// What a channel's owner can change at any time. Zero means: no limit, or off.
struct channel_settings {
  int64_t retention_age_ms = 7 * 24 * 3'600'000LL;
  uint64_t retention_bytes = 0;
  uint64_t retention_events = 0;
  int64_t dedup_window_ms = 120'000;
  /// Set if an engine has the events. Never sent to another node.
  std::shared_ptr<const topic_plan> topic = nullptr;
  /// Set for a queue or an exchange: retention keeps the events from here on,
  /// until they are consumed or routed. Never sent either.
  std::optional<log_offset> keep_from = {};
  copy_policy copies = copy_policy::retained; ///< Never sent either.
  /// The uids of its Subscriptions, unless copies are `retained`. Never sent.
  std::vector<std::string> subscriptions = {};

  bool operator==(const channel_settings&) const = default;
};

} // namespace eventd::actors
