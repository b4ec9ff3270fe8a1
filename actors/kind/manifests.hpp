// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include "actors/base/host/engine_plan.hpp"
#include "actors/base/protocol/group_target.hpp"
#include "actors/base/protocol/messages.hpp"
#include "actors/kind/delivery.hpp"
#include "actors/kind/destination.hpp"

/// What CHANNEL and SUBSCRIPTION need to know about an object of any kind.
namespace eventd::actors {

/// An object that is a log.
struct channel_manifest {
  channel_settings settings; ///< `eventd.dev/retention-…`, `dedup-window`.
  bool in_memory = false;    ///< `eventd.dev/durability: memory`.
  delivery_fields delivery;  ///< Inherited by its Subscriptions.
  /// If the object asks for a backend that eventd does not have, this sentence
  /// says so. It then gets no log, and is never Ready (BackendNotSupported).
  std::string no_log;

  engine_kind engine = engine_kind::none; ///< The one that the object asks for.
  /// Without its engine, the object has no log. Others then use eventd's own.
  bool needs_engine = false;
  bool is_sink = false; ///< It takes events, and cannot be read.
};

/// An object that follows a log.
struct subscription_manifest {
  reference channel;
  /// Without one, each event is its own reply. Only the form of 2019 allows it.
  std::optional<destination> subscriber;
  std::optional<destination> reply;
  delivery_fields delivery;
  /// A Trigger is not ready until this object is ready.
  std::optional<reference> dependency;
  /// Start, ordering, window, rate, pause and names; no URIs yet.
  subscription_spec spec;
  group_mode mode = group_mode::shared; ///< If the subscriber is a Group.
};

/// Where a log's object records that it has moved into an engine.
inline constexpr const char* moved_at = "status.eventd.movedAt";

inline bool has_moved(const json::object& document) {
  return find_path(document, moved_at) != nullptr;
}

} // namespace eventd::actors
