// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include "actors/group/target.hpp"
#include "actors/kind/delivery.hpp"
#include "actors/kind/destination.hpp"
#include "actors/protocol/messages.hpp"

/// What CHANNEL and SUBSCRIPTION need of an object, whatever its kind.
namespace eventd::actors {

/// An object that is a log.
struct channel_manifest {
  channel_settings settings; ///< `eventd.dev/retention-…`, `dedup-window`.
  bool in_memory = false;    ///< `eventd.dev/durability: memory`.
  delivery_fields delivery;  ///< Inherited by its Subscriptions.
  /// Why there is no log for this object, in one sentence: it asks for a
  /// backend that eventd does not have. It is never Ready, with the reason
  /// BackendNotSupported. Empty: there is one.
  std::string no_log;
};

/// An object that follows a log.
struct subscription_manifest {
  reference channel;
  /// None: each event is its own reply (only in the form of 2019).
  std::optional<destination> subscriber;
  std::optional<destination> reply;
  delivery_fields delivery;
  /// Of a Trigger: it is not ready before this object is.
  std::optional<reference> dependency;
  /// Start, ordering, window, rate, pause and names; no URIs yet.
  subscription_spec spec;
  group_mode mode = group_mode::shared; ///< If the subscriber is a Group.
};

} // namespace eventd::actors
