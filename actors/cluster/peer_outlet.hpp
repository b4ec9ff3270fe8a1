// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "actors/base/protocol/features.hpp"

namespace eventd::actors {

/// Syncs that keep taking this long are worth a change of leader.
inline constexpr int64_t very_slow_disk_ms = 1'000;

/// The way to the other nodes.
class peer_outlet {
public:
  virtual ~peer_outlet() = default;

  /// Takes a message for a node; what is taken may still be lost with the
  /// connection. False: no connection, or too much waits. Threads: any.
  /// Blocking: never.
  virtual bool send(uint64_t node, std::shared_ptr<const std::string> message)
    = 0;
  /// The same for a small message that must not wait behind bulk data. It keeps
  /// no order with other messages.
  virtual bool send_control(uint64_t node,
                            std::shared_ptr<const std::string> message) {
    return send(node, std::move(message));
  }

  virtual bool connected(uint64_t node) const { return version(node) != 0; }

  /// The protocol version that this node and another one have agreed on; 0:
  /// they are not connected. Here: a node of the same build, which knows
  /// everything.
  virtual uint32_t version([[maybe_unused]] uint64_t node) const {
    return ~uint32_t{0};
  }

  /// Whether the node, this or another one, stops and so takes no lead over.
  virtual bool is_leaving([[maybe_unused]] uint64_t node) const {
    return false;
  }

  /// Tells the others how long this node waits for its disk, if that is long.
  /// They forget it after a few seconds.
  virtual void announce_disk([[maybe_unused]] int64_t delay_ms) {}

  /// Returns how long the node waits for its disk. It tells only if that is
  /// long; otherwise, and for an older node, this is 0.
  virtual int64_t disk_delay_ms([[maybe_unused]] uint64_t node) const {
    return 0;
  }
};

/// First byte of each message between nodes. Values are on the wire.
enum class peer_message : uint8_t {
  raft = 1,
  call = 2,
  answer = 3,
  leaving = 4, ///< The sender stops: it is no heir any more.
  disk = 5,    ///< How long the sender waits for its slow disk.
  report = 6,  ///< The sender's `node_report`, for MEMBERSHIP.
  stall = 7,   ///< The sender's connection to the named node has stalled.
  padding = 8, ///< Tests whether large packets arrive, and is dropped.
};

} // namespace eventd::actors
