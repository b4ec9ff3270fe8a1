// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/workload_writer.hpp"

#include <utility>

#include "actors/extensions/rollout/history.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/objects/registry/registry.hpp"

namespace eventd::actors {

result<edit_planner>
workload_writer::planner_of_derived(const resource_kind& kind,
                                    const object_request& request) const {
  if (request.subresource.empty()
      || request.subresource != kind.node_subresource)
    return is_not_written(kind);
  return edit_planner{
    [this, &kind, body = request.body](const stored_document& current) {
      return plan_derived(core_.table, kind, parse_document(body), current);
    }};
}

void workload_writer::note_author(const pending_change& change,
                                  json::object& document) const {
  if (!has_revisions(*change.kind))
    return;
  auto stored = document_in(core_.table.find(change.key));
  note_template(*change.kind, document, stored ? &*stored : nullptr,
                !core_.wiring.members.all_speak(feature::workloads)
                  ? template_author::node_too_old
                : change.request.may_run_programs
                  ? template_author::allowed
                  : template_author::lacks_right,
                core_.histories());
}

result<void>
workload_writer::check_members(const resource_kind& kind,
                               const json::object& document) const {
  return kind.splits_traffic ? check_traffic(document) : result<void>{};
}

std::optional<uint64_t>
workload_writer::old_generation(const resource_kind& kind,
                                const json::object& document) const {
  auto seen = number_at(document, "status.observedGeneration");
  auto lags = kind.role == kind_role::workload && seen > 0
              && seen < generation_of(document) && !is_deleting(document)
              && own_url(document, core_.wiring.services).empty();
  return lags ? std::optional{seen} : std::nullopt;
}

bool workload_writer::needs_rewrite(const resource_kind& kind,
                                    const json::object& document) const {
  return !kind.repeats_writes
         || own_url(document, core_.wiring.services).empty();
}

bool workload_writer::has_derived_objects(const resource_kind& kind) {
  return kind_of_revisions(kind) != nullptr;
}

term_task<> workload_writer::derive_objects(const std::string& key,
                                            const json::object& workload) {
  if (!core_.wiring.members.all_speak(feature::revisions)) {
    after_upgrade_.insert(key);
    co_return co_await steps_.update_status(key);
  }
  auto changes = changes_for(*kind_of_key(key), workload);
  task_group writes;
  for (auto& due : changes.due) {
    const auto* kind = kind_of_key(due.first);
    auto& document = due.second;
    ensure_object(document["metadata"]).emplace("uid", core_.wiring.new_uid());
    auto plan = [this, kind,
                 document = std::move(document)](const stored_document& now) {
      return plan_derived(core_.table, *kind, document, now);
    };
    writes.add(steps_.run_part({due.first, kind, std::move(plan)}));
  }
  auto done = co_await writes.join();
  if (!done && done.error() == ec::timeout)
    steps_.retry(key); // It is no reason to change the status.
  else if (!done)
    steps_.fail(key, done.error());
  co_await steps_.update_status(key);
  steps_.remove_spare(key, std::move(changes.spare));
  co_return {};
}

void workload_writer::retry_after_upgrade() {
  if (!after_upgrade_.empty()
      && core_.wiring.members.all_speak(feature::revisions))
    for (const auto& key : std::exchange(after_upgrade_, {}))
      steps_.retry(key);
}

} // namespace eventd::actors
