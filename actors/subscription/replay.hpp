// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include "actors/subscription/cursor.hpp"

/// The ways in which a replay differs from other subscriptions. Pure.
namespace eventd::actors {

/// The extension that has the name of the replay in each of its deliveries.
inline constexpr std::string_view replay_extension = "eventdreplay";

/// Returns "a" for the SUBSCRIPTION "replays/a 3", and "" if not a replay.
std::string_view replay_name_of(const subscription_spec& spec);

/// Returns a copy of the one event, with `replay_extension`.
event_batch marked_as_replayed(const event_batch& event, std::string_view name);

/// Returns the read as if the log ended at `end`.
read_result up_to(read_result read, log_offset end);

} // namespace eventd::actors
