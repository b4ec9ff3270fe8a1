// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/kind/status.hpp"
#include "actors/runner/core.hpp"
#include "actors/store/edit.hpp"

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
  /// @param problem why a part of a JobSink could not be written, or empty
  std::optional<json::object> status(const status_frame& in,
                                     const json::object& document,
                                     const std::string& problem) const;

private:
  /// What a Service has to know of a Deployment.
  struct target {
    json::object labels;
    std::string problem; ///< Why eventd does not start it, or empty.

    friend bool operator==(const target&, const target&) = default;
  };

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

/// Whether the object is a Pod whose workload is gone, is being deleted, or is
/// bound to another node.
bool is_stray_pod(const object_table& table, const resource_kind& kind,
                  const json::object& document);

/// Stores the Pod that a node has sent, just as it is.
/// @errors `ec::invalid_request`; `ec::not_found` if it would be stray;
///   `ec::conflict` if `current` is being deleted
result<edit> plan_pod(const object_table& table, const object_request& request,
                      const stored_document& current);

/// Tells whoever has written a workload if eventd does not start it, for a
/// reason that is not in its manifest.
void warn_of_start(const resource_kind& kind, object_response& made);

} // namespace eventd::actors
