// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <vector>

#include <caf/actor_system.hpp>

#include "actors/base/host/engine_driver.hpp"
#include "actors/base/protocol/interfaces.hpp"

namespace eventd::actors {

struct partitioner_wiring {
  /// The PARTITIONs, or FORWARDERs to them. A sink has none, and a bridge has
  /// its CHANNEL.
  std::vector<caf::actor> partitions;
  /// Set for a sink or a bridge. Each node then appends to the engine itself.
  std::shared_ptr<const topic_plan> topic;
  std::shared_ptr<engine> engines;
  /// Why it takes no events now, if it does not.
  std::optional<failure> refusal;
  caf::actor bridge = {};   ///< A FORWARDER to the BRIDGE, if there is one.
  caf::actor schedule = {}; ///< A FORWARDER to the SCHEDULE. A sink has none.
  bool by_subject = false;  ///< As in `partition_of`.
  caf::actor sealed = {};   ///< A FORWARDER to the CHANNEL, if it has moved.
};

/// PARTITIONER stands for a whole channel in an engine, on each node. It splits
/// an append among the partitions, and waits `limits::owner_patience_ms` for
/// their leaders. If an event fails, its request does, although others of its
/// events may be stored.
///
/// It passes `read`, `locate`, `await` and `status` to the only partition, or
/// else fails with `needs_partition`. If the channel has moved, it passes them
/// and the erases to the sealed log, and answers `dedup` as that log would. It
/// answers `probe` with true when no partition or BRIDGE has trouble with its
/// engine.
/// Thread: scheduler. Blocking: never.
channel_actor spawn_partitioner(caf::actor_system& system,
                                partitioner_wiring wiring);

/// Returns the events with these indexes, which must ascend.
event_batch events_at(const event_batch& all,
                      const std::vector<uint32_t>& indexes);

/// Sums up the outcomes of the events of one request.
append_result sum_of(std::span<const event_outcome> events,
                     const std::string& problem);

} // namespace eventd::actors
