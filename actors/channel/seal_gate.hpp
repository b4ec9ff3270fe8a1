// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include "actors/channel/later_gate.hpp"

namespace eventd::actors {

/// Seals the log of a channel that has moved into an engine (decision 76). From
/// the moment it closes, the CHANNEL refuses appends. When the open ones have
/// ended, and the SCHEDULE too, one cursor row tells all later leaders.
class seal_gate {
public:
  seal_gate(channel_host& host, later_gate& later,
            std::function<void()> on_sealed)
    : host_(host), later_(later), on_sealed_(std::move(on_sealed)) {}

  void start(const channel_place& place);
  void configure() { is_closed_ = is_closed_ || host_.settings().has_moved; }

  bool is_closed() const { return is_closed_; }
  bool is_sealed() const { return sealed_at_.has_value(); }
  bool is_sealing() const { return is_closed_ && !is_sealed(); }

  /// Whether new events can still be duplicates of the log's. @pre it is sealed
  bool is_in_dedup_window() const;

  /// Takes the next step. Call it while it `is_sealing` and no append is open.
  void advance();

  /// A publisher tries again, and then finds the PARTITIONER.
  static failure refusal() {
    return {ec::not_ready, "the channel is moving into an engine"};
  }

private:
  void store();

  channel_host& host_;
  later_gate& later_;
  std::function<void()> on_sealed_;
  std::optional<log_time> sealed_at_; ///< By the shard's clock.
  bool is_closed_ = host_.settings().has_moved;
  bool is_busy_ = false;
};

} // namespace eventd::actors
