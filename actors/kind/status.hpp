// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/kind/condition.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/object/document.hpp"
#include "actors/protocol/messages.hpp"

/// Builds the status of an object, with conditions as Knative defines them.
/// Pure.
namespace eventd::actors {

/// What is known of a Channel beyond its manifest.
struct channel_facts {
  uint64_t id = 0;
  uint64_t epoch = 0;
  uint64_t shard = 0;
  bool opened = false; ///< Its shard has applied `open_channel`.
  bool deleting = false;
  std::string problem; ///< Why the last step failed; empty: it did not.
  std::string no_log;  ///< Why it never gets a log; empty: it does.
  std::optional<resolution> dead_letter; ///< None: no sink is set.
};

/// What is known of a Subscription beyond its manifest.
struct subscription_facts {
  resolved_subscription found;
  reference channel;
  bool channel_opened = false;
  bool deleting = false;
  std::string problem; ///< Why it cannot be read; empty: it can.
  std::optional<subscription_status> report; ///< The newest of this spec's uid.
  /// Of a Trigger: whether the objects that it needs are ready.
  std::optional<condition> broker;
  std::optional<condition> dependency;
};

/// The condition `Ready` of a status, or an empty object: the kind has none.
const json::object& ready_in(const json::object& status);

/// The `status` of a stored condition.
condition_status status_in(const json::object& stored);

/// `Ready` from the conditions it depends on: any that is false makes it
/// false, with its reason; else any that is unknown makes it unknown.
condition ready_of(const std::vector<condition>& dependent);

/// Writes the conditions, `Ready` last. A condition whose status is the same
/// as in `old_status` keeps its lastTransitionTime; the others get `now_ms`.
json::array write_conditions(const std::vector<condition>& all,
                             const json::object& old_status, int64_t now_ms);

/// The status to store. `generation` is the one that was carried out last; 0
/// leaves observedGeneration as it is.
struct status_frame {
  const resource_kind& kind;
  const json::object& old_status;
  uint64_t generation = 0;
  int64_t now_ms = 0;
};
json::object status_of(const status_frame& in, const channel_facts& facts,
                       std::string_view namespace_name, std::string_view name);
json::object status_of(const status_frame& in, const subscription_facts& facts);
json::object status_of(const status_frame& in, standing facts,
                       const std::optional<resolution>& address);

/// Adds the live figures that are shown and never stored: `status.eventd`.
void add_figures(json::object& status, const channel_status& report);
void add_figures(json::object& status, const subscription_status& report);

} // namespace eventd::actors
