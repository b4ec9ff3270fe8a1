// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/base/object/stored_object.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/kind/kind.hpp"

/// What `status.eventd` of a log's object says. Pure.
namespace eventd::actors {

/// Where the events of a log are, if an engine has them.
struct engine_binding {
  engine_kind kind = engine_kind::none;
  std::string key; ///< Of the object.
  uint32_t partitions = 0;
  bool is_sink = false;
  /// The message of the condition `EngineReady`, if that is false.
  std::string problem = {};
  bool partitions_by_subject = false; ///< If an event has no `partitionkey`.
  /// Set if the channel has moved here: the first epoch of its partitions.
  std::optional<incarnation> moved_epoch = {};
  int64_t moved_ms = 0;

  /// Whether the engine is the log. A bridge has a log of eventd's, too.
  bool has_offsets() const { return !is_sink && kind != engine_kind::pubsub; }
};

/// The settings of the log of an object, such as a Channel or a Broker.
struct log_part {
  channel_info info;
  bool opened = false; ///< Its shards have applied `open_channel`.
  uint8_t rank = 0;    ///< The rank of its kind.
  channel_settings settings;
  /// Inherited by its Subscriptions. Null if it sets none, as most do.
  std::unique_ptr<const delivery_fields> delivery;
  std::unique_ptr<const engine_binding>
    engine; ///< Null: eventd has the events.

  /// Whether it has moved into an engine. `info` is then its sealed log.
  bool has_moved() const { return engine && engine->moved_epoch; }
  bool has_own_log() const { return !engine || has_moved(); }

  /// Returns the logs that run for it: its own, and then its partitions.
  std::vector<channel_info> partitions(size_t shards) const;
};

/// Returns null if the object has no log, or cannot be read.
std::unique_ptr<const log_part> log_of(const stored_object& x,
                                       const json::object& document);

/// Returns nothing unless the object has an engine, or waits for one.
/// @param log what `log_of` returns for it
std::optional<engine_health> health_of(const stored_object& x,
                                       const json::object& document,
                                       const log_part* log);

/// Whether the object has no log without its engine. A Broker has none if its
/// engine was configured when it was created, but not correctly.
inline bool needs_engine(const channel_manifest& x,
                         const json::object& document) {
  return x.needs_engine || is_true_at(document, "status.eventd.awaitsEngine");
}

/// Returns the value of `status.eventd.engine`: "kafka".
std::string_view word_of(engine_kind x);

} // namespace eventd::actors
