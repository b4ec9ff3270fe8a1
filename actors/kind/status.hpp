// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/host/engine_plan.hpp"
#include "actors/base/object/document.hpp"
#include "actors/base/protocol/messages.hpp"
#include "actors/kind/condition.hpp"
#include "actors/kind/messaging/subscription.hpp"

/// Builds the status of an object, with conditions as Knative defines them.
/// Pure.
namespace eventd::actors {

/// The conditions of a log in an engine. `Ready` depends only on the first.
inline constexpr const char* engine_ready = "EngineReady";
inline constexpr const char* engine_settings = "EngineSettings";

/// Where an object says that an administrator has written its spec. Only then
/// may it adopt a topic with the operator's credentials.
inline constexpr std::string_view by_administrator
  = "status.eventd.byAdministrator";
void set_by_administrator(json::object& document, bool is_true);

/// What is known of a Channel beyond its manifest.
struct channel_facts {
  json::object own; ///< `status.eventd`, as it is stored.
  bool deleting = false;
  std::string problem; ///< Why the last step failed; empty: it did not.
  std::string no_log;  ///< Why it never gets a log; empty: it does.
  std::string no_log_reason = "BackendNotSupported";
  std::optional<resolution> dead_letter; ///< None: no sink is set.
  std::optional<condition> engine;       ///< `engine_ready`, if it has one.
  /// It asks for this engine, but its events are in eventd's own log.
  engine_kind lacks = engine_kind::none;
  std::vector<std::string> warnings; ///< About settings of its engine.
};

/// What is known of a Subscription beyond its manifest.
struct subscription_facts {
  resolved_subscription found;
  reference channel;
  bool channel_opened = false;
  std::string
    channel_problem; ///< Why its engine does not work, if it does not.
  bool deleting = false;
  std::string problem; ///< Why it cannot be read; empty: it can.
  std::optional<subscription_status> report; ///< The newest of this spec's uid.
  /// Of a Trigger: whether the objects that it needs are ready.
  std::optional<condition> broker;
  std::optional<condition> dependency;
  bool has_unused_secrets = false; ///< No request to a server has them.
  std::string
    broken_order; ///< Why partitions break the order that it asks for.
};

/// Returns the condition of this type in a status, or an empty object.
const json::object& stored_condition(const json::object& status,
                                     std::string_view type);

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
json::object status_of(const status_frame& in, computed_status facts,
                       const std::optional<resolution>& address);

/// Adds the live statistics that are shown and never stored: `status.eventd`.
void add_figures(json::object& status, const channel_status& report);
/// Adds how far back the dedup window of a log reaches in all its partitions.
void add_dedup_reach(json::object& document,
                     std::span<const channel_status> all, int64_t now_ms);
void add_figures(json::object& status, const subscription_status& report);

/// The same for partitions: their sums, and each in `byPartition`.
void add_figures(json::object& status, std::span<const channel_status> all);
void add_figures(json::object& status,
                 std::span<const subscription_status> all);

} // namespace eventd::actors
