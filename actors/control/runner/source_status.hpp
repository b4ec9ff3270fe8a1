// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>

#include "actors/base/protocol/sources.hpp"
#include "actors/kind/kind.hpp"

namespace eventd::actors {

/// A source sends no event while `status.eventd` has this member. The leader of
/// shard 0 sets and removes it: see `source_gate`.
inline constexpr std::string_view awaits_subscriptions_key
  = "awaitsSubscriptions";

inline bool awaits_subscriptions(const json::object& source) {
  return object_at(source, "status.eventd").contains(awaits_subscriptions_key);
}

/// What is known of a source beyond its manifest.
struct source_facts {
  resolution sink;
  std::string node; ///< The node that it is bound to, if any.
  bool deleting = false;
  std::optional<source_report> report; ///< The newest one.
  uint64_t generation = 0;             ///< Of the object.
  bool awaits_subscriptions = false;
};

/// Returns the conditions of a source, and the rest of its status. Pure.
computed_status compute_status(const source_facts& facts);

} // namespace eventd::actors
