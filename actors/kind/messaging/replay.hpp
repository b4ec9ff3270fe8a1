// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>

#include "actors/kind/kind.hpp"

/// A Replay sends a range of a channel again, with the settings that its
/// Subscription or Trigger has at the time. Pure.
namespace eventd::actors {

/// The most Replays of one Subscription or Trigger, finished ones included.
inline constexpr size_t replays_max = 16;

/// A Replay is created only by a request with this subresource, which no path
/// of the resource API has. The rights on its Subscription are checked before.
inline constexpr std::string_view replay_start = "start";

extern const resource_kind replay_kind;

/// Returns the Subscription or Trigger of a Replay.
reference through_of(const json::object& replay);

/// By partition. The range in eventd's own log has none.
using replay_ranges = std::map<std::optional<uint32_t>, replay_range>;

replay_ranges ranges_of(const json::object& replay);

/// Returns the manifest of `through`, with the names, the filter and the pace
/// of the Replay. The caller sets the range of each partition.
/// @errors `ec::not_found` if `through` is not the owner of the Replay;
///   `ec::invalid_request` if the two filters together are too long
result<subscription_manifest> manifest_of_replay(const json::object& replay,
                                                 const json::object& through);

} // namespace eventd::actors
