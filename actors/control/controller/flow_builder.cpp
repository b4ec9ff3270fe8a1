// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/flow_builder.hpp"

#include <algorithm>
#include <utility>

#include "actors/control/controller/flow_state.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/flows/part_numbers.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/kind/status.hpp"

namespace eventd::actors {

result<void> flow_builder::keep_parts(const resource_kind& kind,
                                      const stored_document& current,
                                      edit& planned) const {
  if (planned.action != edit_action::put || !current.document
      || (&kind != &parallel_kind && &kind != &sequence_kind))
    return {};
  const auto& old = *current.document;
  auto space = string_at(old, "metadata.namespace");
  return carry_part_numbers(old, planned.document, [&](uint64_t number) {
    auto name = stem_of_parts(old) + '-' + std::to_string(number);
    return core_.table.find(channel_kind.key(space, name))
           || core_.table.find(subscription_kind.key(space, name));
  });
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
      co_await remove_drained(key, kind, flow);
  }
  if (!done)
    steps_.fail(key, done.error());
  co_return co_await steps_.update_status(key);
}

term_task<> flow_builder::remove_drained(const std::string& key,
                                         const resource_kind& kind,
                                         const json::object& flow) {
  if (spare_parts(core_.table, kind, flow).empty())
    co_return {};
  steps_.retry(key); // Until they are gone from the status, too.
  if (removes_a_part(key))
    co_return {};
  if (auto keys = co_await drain_.removable_parts(kind, flow))
    steps_.remove_spare(key, std::move(*keys));
  co_return {};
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
  auto flow = document_in(row);
  if (!flow)
    return false;
  // A spare part is live until the first write of its removal is done.
  auto spare = spare_parts(core_.table, *row->object->kind, *flow);
  auto is_leaving = [&](const std::string& part) {
    return core_.table.find_live(part)
             ? std::ranges::contains(spare, part) && core_.leader->is_busy(part)
             : steps_.has_work(part);
  };
  return std::ranges::any_of(core_.table.owned_by(uid_in(*row->object)),
                             is_leaving);
}

json::object flow_builder::status(const status_frame& frame,
                                  const json::object& flow,
                                  const std::string& problem) const {
  return flow_status(frame, core_.table, flow, problem);
}

} // namespace eventd::actors
