// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/kind/status.hpp"
#include "actors/objects/store/log_part.hpp"

/// How one Subscription runs on the logs of its channel. Pure.
namespace eventd::actors {

/// One SUBSCRIPTION: that of eventd's own log, or of one partition.
struct subscription_run {
  subscription_spec spec;
  shard_id shard;
  /// Set if it has to wait for the SUBSCRIPTION of a sealed log.
  std::optional<shard_id> sealed_shard = {};
};

/// @param document the Subscription, Trigger or Replay
std::vector<subscription_run> runs_of(const subscription_spec& spec,
                                      const log_part& log,
                                      const json::object& document,
                                      size_t shards);

/// The `field` of the errors below.
inline constexpr const char* start_field
  = "metadata.annotations[eventd.dev/start]";

/// Refuses a start that names a log that the channel lacks, unless the
/// Subscription has begun already.
result<void> check_start(const subscription_spec& spec, const log_part& log,
                         const json::object& document);

/// Refuses an offset beyond the `end` of a moved channel's sealed log.
result<void> check_sealed_start(const subscription_spec& spec, log_offset end);

/// Refuses a new Subscription's start beyond the ends of the partitions.
/// Returns a warning, or an empty text. @pre there is a partition
result<std::string> check_start_offsets(const subscription_spec& spec,
                                        std::span<const log_offset> ends);

/// Whether the Subscription is older than all events in the partitions.
bool predates_move(const log_part& log, const json::object& document);

/// Returns the part of `status.eventd` that says when and where it has begun.
json::object start_in_engine(const status_frame& in,
                             const subscription_spec& spec,
                             const engine_binding& topic);

/// Returns why the partitions break the order that the spec asks for, or "".
std::string broken_order_of(const subscription_spec& spec,
                            const engine_binding& topic);

} // namespace eventd::actors
