// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/queues/policy.hpp"
#include "actors/objects/store/edit.hpp"
#include "actors/objects/store/object_table.hpp"

/// Checks each change of an object before it is stored. No log can end or get a
/// shorter retention in another way. Pure.
namespace eventd::actors {

/// The objects whose events a change removes.
struct log_effects {
  struct shortening {
    object_ptr log;
    retention_limits limits;
    /// The age is longer than the default, but removes older events that are
    /// held. So it matters only if there are any.
    bool is_only_stricter = false;
  };

  /// A queue gets a new spec or a new policy, which may drop its messages.
  struct queue_change {
    object_ptr queue;
    std::optional<queue_spec> spec = {};
    policy_ptr policy = {};
  };

  std::vector<object_ptr> removed = {}; ///< Of any kind.
  std::vector<shortening> shortened = {};
  /// The Subscriptions of a flow that cannot keep a backlog through the change.
  std::vector<object_ptr> to_drain = {};
  std::vector<queue_change> queues = {};
  /// Protection allows the change only if it removes no event.
  std::optional<failure> refusal_of_loss = {};

  bool empty() const {
    return removed.empty() && shortened.empty() && to_drain.empty()
           && queues.empty();
  }
};

/// Returns what the planned change will remove, and adds warnings to it. A new
/// object gets the retention of the log that it joins.
/// @param current the stored object, or null
/// @errors `ec::forbidden` if a log is protected; `ec::conflict` if it is too
///   late to protect one
result<log_effects> guard_logs(const object_table& table,
                               const resource_kind& kind,
                               const json::object* current, edit& planned,
                               propagation dependents);

/// Whether a queue drops its messages sooner by the rules `next`.
bool drops_sooner(const queue_rules& now, const queue_rules& next);

/// Returns the other live objects that share the log of this name.
std::vector<const table_row*> twins_of(const object_table& table,
                                       const resource_kind& kind,
                                       std::string_view namespace_name,
                                       std::string_view name);

/// Gives a twin the retention of `leaving`, where it would keep less.
result<edit> inherit_retention(const stored_object& leaving,
                               const resource_kind& kind,
                               const stored_document& twin);

} // namespace eventd::actors
