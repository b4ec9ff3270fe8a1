// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/effect_scope.hpp"

#include <vector>

#include "actors/control/runner/runner.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/queues/policy.hpp"
#include "actors/kind/rbac/rbac.hpp"
#include "actors/kind/rbac/token.hpp"
#include "actors/kind/rbac/user.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/objects/registry/registry.hpp"

namespace eventd::actors {

namespace {

/// Adds the place where the object itself runs, if it does.
void add_place(effect_scope& scope, const controller_core& core,
               const stored_object& x) {
  const auto* its_runner = x.kind ? core.runner_of(*x.kind) : nullptr;
  auto place = its_runner ? its_runner->where(x) : placement{};
  scope.shards.merge(place.shards);
  scope.everywhere = scope.everywhere || place.is_bound;
}

/// Returns the keys of the objects whose work depends on this one.
std::vector<std::string> dependents_at_work(const controller_core& core,
                                            const stored_object& x) {
  auto found = core.users_of(x);
  if (x.kind->read_flow)
    for (const auto& part : core.table.owned_by(uid_in(x)))
      found.push_back(part);
  return found;
}

/// Whether any node may look the objects of this kind up, as it does a Secret.
bool is_looked_up(const controller_core& core, const resource_kind& kind) {
  return kind.address == service_address
         || (!core.runner_of(kind) && !kind.read_flow
             && &kind != &namespace_kind && &kind != &event_kind
             && !kind.is_derived);
}

} // namespace

void effect_scope::add(const controller_core& core, const std::string& key,
                       bool is_new) {
  const auto* kind = kind_of_key(key);
  if (!kind)
    return;
  const auto* row = core.table.find(key);
  if (row) {
    add_place(*this, core, *row->object);
    for (const auto& other : dependents_at_work(core, *row->object))
      if (const auto* user = core.table.find(other))
        add_place(*this, core, *user->object);
  } else if (!is_new) {
    // It may still run although its object is gone.
    add_place(*this, core, {key, kind, nullptr});
  }
  if (is_new)
    everywhere = kind->group == role_kind.group || kind == &service_account_kind
                 || kind == &secret_kind || kind == &resource_quota_kind
                 || kind == &user_kind || kind == &token_kind;
  else if (is_looked_up(core, *kind))
    everywhere = true;
  // Each node routes messages by these.
  if (kind == &queue_kind || kind == &queue_policy_kind
      || (row && may_be_exchange(*row->object)))
    everywhere = true;
}

} // namespace eventd::actors
