// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a flow gets its parts: first the Channels, then the Subscriptions. Spare
// parts go last, when nothing sends to them any more.

#include <algorithm>
#include <utility>

#include "actors/controller/flow_state.hpp"
#include "actors/controller/object_keeper.hpp"

namespace eventd::actors {

void object_keeper::build_flow(const std::string& key, json::object document,
                               next_step then) {
  const auto* kind = core_.table.find(key)->object->kind;
  auto flow = std::make_shared<const json::object>(std::move(document));
  auto end = [this, key, then](const result<void>& done) {
    if (!done)
      fail(key, done.error());
    settle(key, then);
  };
  auto clear_up = [this, key, kind, flow, end](const result<void>& done) {
    if (done)
      remove_for(key, spare_parts(core_.table, *kind, *flow));
    end(done);
  };
  auto connect = [this, kind, flow, end, clear_up](const result<void>& done) {
    // No Subscription may read or fill somebody else's Channel.
    auto is_lacking = [&](const flow_part& x) {
      return x.kind->role == kind_role::log
             && state_of_part(core_.table, *flow, x).phase != part_phase::done;
    };
    if (!done || std::ranges::any_of(kind->read_flow(*flow), is_lacking))
      return end(done);
    submit_all(due_parts(*kind, flow, kind_role::subscription), clear_up);
  };
  submit_all(due_parts(*kind, flow, kind_role::log), connect);
}

/// The changes that bring the parts of one role up to date.
std::vector<object_keeper::step_ptr>
object_keeper::due_parts(const resource_kind& kind,
                         std::shared_ptr<const json::object> flow,
                         kind_role role) {
  std::vector<step_ptr> made;
  for (auto& x : kind.read_flow(*flow)) {
    if (x.kind->role != role
        || state_of_part(core_.table, *flow, x).phase != part_phase::due)
      continue;
    auto what = std::make_shared<step>();
    what->kind = x.kind;
    what->key = x.kind->key(string_at(*flow, "metadata.namespace"), x.name);
    what->plan = [this, flow, part = std::move(x)](const stored_document& now) {
      return plan_part(*flow, part, now, core_.wiring.new_uid(), core_.now());
    };
    made.push_back(std::move(what));
  }
  return made;
}

} // namespace eventd::actors
