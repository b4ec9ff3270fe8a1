// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>

#include "actors/control/controller/event_recorder.hpp"
#include "actors/control/runner/core.hpp"
#include "actors/kind/status.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "actors/objects/store/edit.hpp"

namespace eventd::actors {

/// The part of the reconciler that looks after workloads, their Pods, and the
/// `v1` Services that select Deployments. It works only when one changes.
class workload_follower {
public:
  /// Reads the objects that exist.
  explicit workload_follower(controller_core& core);

  /// Marks the objects whose status depends on this one, and records Events.
  void changed(const stored_object& x, const table_row& before);

  /// Returns the status to store, or nothing if the kind is not one of its own.
  /// @param problem why an object that it owns could not be written, or empty
  std::optional<json::object> status(const status_frame& in,
                                     const json::object& document,
                                     const std::string& problem) const;

  /// What a Service or Deployment needs done to its derived objects.
  struct derived_changes {
    std::map<std::string, json::object> due; ///< By key.
    std::vector<std::string> spare;
  };

  derived_changes changes_for(const resource_kind& kind,
                              const json::object& document) const;

  /// Refuses to delete or overwrite a revision that is in use.
  result<void> check(const resource_kind& kind, const edit& planned,
                     const stored_document& current) const;

  /// Refuses traffic for which an older node would end all instances.
  result<void> check_traffic(const json::object& service) const;

  /// Tells whoever has written a workload what they cannot see in its manifest.
  void warn(const resource_kind& kind, object_response& made) const;

private:
  /// What a Service has to know of a Deployment.
  struct target {
    /// Of the present template, and of the last ready one.
    std::array<json::object, 2> labels;
    std::string problem; ///< Why eventd does not start it, or empty.

    friend bool operator==(const target&, const target&) = default;
  };

  result<void> check_removal(const resource_kind& kind,
                             const json::object& document) const;
  void read(const stored_object& x);
  json::object service_status(const status_frame& in,
                              const json::object& document) const;

  controller_core& core_;
  /// Both are by key. They save parsing a whole namespace for each change.
  std::map<std::string, target> deployments_;
  std::map<std::string, json::object> selectors_;
};

/// Whether a new leader must look at the objects of this kind, because it may
/// have other flags than the last one, or that one may have left a Pod behind.
bool concerns_workloads(const resource_kind& kind);

/// Whether it is a derived object whose workload is gone, is being deleted, or
/// is bound to another node.
bool is_stray(const object_table& table, const resource_kind& kind,
              const json::object& document);

/// Stores a derived object just as it is.
/// @errors `ec::not_found` if it would be stray; `ec::conflict` if `current` is
///   being deleted, or belongs to another workload
result<edit> plan_derived(const object_table& table, const resource_kind& kind,
                          result<json::object> made,
                          const stored_document& current);

/// Returns the Event that a change of a Pod deserves. A normal start has none.
/// @param before the Pod's last state; a new Pod has an empty one
std::optional<incident> pod_incident(const pod_state& before,
                                     const json::object& pod);

} // namespace eventd::actors
