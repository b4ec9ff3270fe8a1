// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/kind/kind.hpp"

/// How a Knative Service shares its requests and events among its revisions.
/// Pure; never blocks.
namespace eventd::actors {

/// Each target can have instances. A Service with more is refused.
inline constexpr size_t traffic_targets_max = 20;

/// One element of `spec.traffic`.
struct traffic_target {
  std::string revision; ///< If empty, the latest one that is ready.
  uint32_t percent = 100;
  std::string tag = {};
};

/// A target whose revision has been looked up.
struct traffic_share {
  uint64_t revision = 0;
  uint32_t percent = 100;
  std::string tag = {};
  bool is_latest = true;

  friend bool operator==(const traffic_share&, const traffic_share&) = default;
};

using traffic_table = std::vector<traffic_share>;

/// A table that takes effect once the revisions in `awaits` have enough
/// instances that have passed their trial: one each, or their min-scale.
struct traffic_move {
  traffic_table to;
  std::vector<uint64_t> awaits;
};

/// Returns the sum of a revision's shares.
uint32_t percent_of(const traffic_table& table, uint64_t revision);

/// Reads `spec.traffic`, or `pinned` or `release` of 2019.
/// @errors `ec::invalid_resource` with the path of the wrong field
result<std::vector<traffic_target>> read_traffic(const json::object& service);

/// The same for a stored Service. Released versions have stored wrong lists,
/// and sent everything to the latest revision.
std::vector<traffic_target> targets_of(const json::object& service);

/// Fills in Knative's defaults, on which `kn` relies.
void complete_traffic(json::object& service);

} // namespace eventd::actors
