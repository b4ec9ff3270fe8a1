// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <string>

#include <caf/actor_system.hpp>

#include "actors/base/host/engine_driver.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/protocol/partition.hpp"

namespace eventd::actors {

/// Other nodes call the BRIDGE of a channel by this id, which no partition has.
constexpr channel_id bridge_id(channel_id whole) {
  return partition_id(whole, partitions_max);
}

struct bridge_wiring {
  std::shared_ptr<engine> engines;
  std::shared_ptr<const topic_plan> topic;
  channel_actor channel;
  std::function<void(const std::string&)> warn; ///< Writes a line to the log.
  /// Reports how many flawed messages were read, and the last cause.
  std::function<void(uint64_t, const std::string&)> flawed = {};
};

/// BRIDGE brings the events of a topic without offsets into a CHANNEL. It
/// acknowledges them when they are stored, and ends with the CHANNEL.
/// It answers `status`, and fails with `ec::unreachable` while it is stuck.
/// Thread: scheduler. Blocking: never.
caf::actor spawn_bridge(caf::actor_system& system, bridge_wiring wiring);

} // namespace eventd::actors
