// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// The kind Subscription of `messaging.knative.dev/v1`. events.md 2.1.
namespace eventd::actors {

extern const resource_kind subscription_kind;

/// Reads a Subscription.
/// @errors `ec::invalid_resource` with the path of the first wrong field
result<subscription_manifest> read_subscription(const json::object& document);

/// Reads what is the same in each form of a Subscription: its names, and the
/// options among its annotations.
void read_options(const json::object& document, std::optional<failure>& problem,
                  subscription_manifest& made);

/// The rules that hold for each form: the channel stays, and so does the start,
/// because `seek` moves a subscription.
/// @errors as `read`; `ec::immutable_field` with the field's path
result<void>
admit_follower(result<subscription_manifest> (*read)(const json::object&),
               const json::object& given, const json::object* current);

/// A Subscription with all its references looked up.
struct resolved_subscription {
  resolution subscriber;
  resolution reply;       ///< Resolved and empty where there is none.
  resolution dead_letter; ///< Its own, or its Channel's.
  /// About `spec.channel`, filled in by who looks it up: whether the kind is
  /// one of logs, and whether there is such an object.
  bool channel_known = false;
  bool channel_exists = false;
  subscription_spec spec; ///< Complete, if `ok()` and the channel exists.

  bool ok() const {
    return channel_known && subscriber.ok() && reply.ok() && dead_letter.ok();
  }
};

/// Looks up where the Subscription sends to and joins its delivery options with
/// its Channel's. The channel itself is left to the caller. Without a
/// subscriber, each event goes to `reply` as it is.
/// @param inherited options of the Channel that it follows; null: it has none,
///   or there is no such Channel
resolved_subscription resolve(const subscription_manifest& manifest,
                              const delivery_fields* inherited,
                              const target_finder& find);

} // namespace eventd::actors
