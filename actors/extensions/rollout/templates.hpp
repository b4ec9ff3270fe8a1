// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// The members of a workload's `spec` that make up a revision. Pure.
namespace eventd::actors {

json::object template_members(const json::object& workload);

/// Returns the workload as it would be with these members.
json::object with_members(const json::object& workload, json::object members);

/// `kubectl rollout undo` writes the template of a ReplicaSet in its user's
/// name. If that was not approved, it has this annotation, which keeps it so.
inline constexpr std::string_view unapproved_key = "eventd.dev/not-approved";

bool is_marked_unapproved(const json::object& members);

/// Whether two templates differ only in that annotation, and in what kubectl
/// and kn spell in their own way.
bool is_same_template(json::object x, json::object y);

/// Removes the settings of probes and volumes that released versions ignore.
void drop_new_fields(json::object& members);

} // namespace eventd::actors
