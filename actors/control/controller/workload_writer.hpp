// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "actors/control/controller/pending_change.hpp"
#include "actors/control/controller/workload_follower.hpp"

namespace eventd::actors {

/// The part of the reconciler that changes workloads, and writes the objects
/// that are derived from them. Its base reads them.
class workload_writer : public workload_follower {
public:
  workload_writer(controller_core& core, reconciler_steps& steps)
    : workload_follower(core), core_(core), steps_(steps) {}

  /// Only nodes may write a derived object, through a subresource.
  /// @errors a refusal for all other requests
  result<edit_planner> planner_of_derived(const resource_kind& kind,
                                          const object_request& request) const;

  /// Records whether the author of a template may run programs. Only then is it
  /// started.
  void note_author(const pending_change& change, json::object& document) const;

  /// Refuses what an older member of the cluster would misread.
  result<void> check_members(const resource_kind& kind,
                             const json::object& document) const;

  /// Returns the `observedGeneration` that the answer to a change must keep,
  /// because `kn` sees by it that something has changed.
  std::optional<uint64_t> old_generation(const resource_kind& kind,
                                         const json::object& document) const;

  /// Whether an object that is due to be written again still needs that.
  bool needs_rewrite(const resource_kind& kind,
                     const json::object& document) const;

  static bool has_derived_objects(const resource_kind& kind);

  /// Writes them before the status names them, and removes them after it has
  /// stopped to do so.
  term_task<> derive_objects(const std::string& key,
                             const json::object& workload);

  /// Call it once a second.
  void retry_after_upgrade();

private:
  controller_core& core_;
  reconciler_steps& steps_;
  /// To be reconciled once no node is older.
  std::set<std::string> after_upgrade_;
};

} // namespace eventd::actors
