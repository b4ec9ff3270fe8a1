// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/flow_builder.hpp"

#include <algorithm>
#include <utility>

#include "actors/control/controller/flow_state.hpp"
#include "actors/kind/flows/branch_numbers.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/status.hpp"

namespace eventd::actors {

void flow_builder::keep_parts(const resource_kind& kind,
                              const stored_document& current, edit& planned) {
  if (planned.action == edit_action::put && current.document
      && &kind == &parallel_kind)
    carry_branch_numbers(*current.document, planned.document);
}

term_task<> flow_builder::build(const std::string& key,
                                const json::object& flow) {
  const auto& kind = *core_.table.find(key)->object->kind;
  auto done = co_await write_parts(kind, flow, /*of_logs=*/true);
  // No Subscription may read or fill somebody else's Channel.
  auto is_lacking = [&](const flow_part& x) {
    return x.kind->read_log
           && state_of_part(core_.table, flow, x).phase != part_phase::done;
  };
  if (done && std::ranges::none_of(kind.read_flow(flow), is_lacking)) {
    done = co_await write_parts(kind, flow, /*of_logs=*/false);
    if (done)
      steps_.remove_spare(key, spare_parts(core_.table, kind, flow));
  }
  if (!done)
    steps_.fail(key, done.error());
  co_return co_await steps_.update_status(key);
}

/// Writes the Channels that are out of date, or else the Subscriptions.
term_task<> flow_builder::write_parts(const resource_kind& kind,
                                      const json::object& flow, bool of_logs) {
  auto space = string_at(flow, "metadata.namespace");
  task_group writes;
  for (auto& part : kind.read_flow(flow)) {
    if ((part.kind->read_log != nullptr) != of_logs
        || state_of_part(core_.table, flow, part).phase != part_phase::due)
      continue;
    // An older leader would try to remove it, and the flow would not be ready.
    if (!core_.wiring.members.all_speak(feature::engines))
      part.spec.erase("channelTemplate");
    pending_change change{part.kind->key(space, part.name), part.kind};
    change.request.is_by_administrator = is_true_at(flow, by_administrator);
    change.plan = [this, &flow, part](const stored_document& now) {
      return plan_part(flow, part, now, core_.wiring.new_uid(), core_.now());
    };
    writes.add(steps_.run_part(std::move(change)));
  }
  co_return co_await writes.join();
}

bool flow_builder::removes_a_part(const std::string& key) const {
  const auto* row = core_.table.find_live(key);
  if (!row || !row->object->kind || !row->object->kind->read_flow)
    return false;
  return std::ranges::any_of(core_.table.owned_by(uid_in(*row->object)),
                             [this](const std::string& part) {
                               return !core_.table.find_live(part)
                                      && steps_.has_work(part);
                             });
}

json::object flow_builder::status(const status_frame& frame,
                                  const json::object& flow,
                                  const std::string& problem) const {
  return flow_status(frame, core_.table, flow, problem);
}

} // namespace eventd::actors
