// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/binding_editor.hpp"

#include <utility>

#include "actors/base/object/metadata.hpp"
#include "actors/extensions/queue/binding_change.hpp"
#include "actors/kind/queues/queues.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// So many rows of bindings are removed at a time, and share their syncs.
constexpr size_t row_removals_max = 512;

/// Whether the request is meant only for the version that its author has read.
bool names_a_version(const object_request& request) {
  auto body = parse_document(request.body);
  return !request.version_wanted.empty()
         || (body && !string_at(*body, "metadata.resourceVersion").empty());
}

} // namespace

bool binding_editor::is_binding(const object_request& request) {
  return binding_verb_of(request).has_value();
}

void binding_editor::resume(const std::string& key) {
  if (auto target = queues_.target_at(key);
      target && queues_.rows().are_newer_than(*target))
    steps_.rewrite_soon(key);
}

term_task<binding_step> binding_editor::change_binding(pending_change& change) {
  auto to = queues_.target_at(change.key);
  if (!to)
    co_return binding_step::answer; // As if it had gone just after the change.
  EVENTD_CO_ASSIGN(
    auto writes,
    queues_.rows().plan(
      *to, change.request,
      core_.wiring.members.all_speak(feature::binding_rows).has_value()));
  if (writes.patch) {
    change.request = std::move(*writes.patch);
    change.spare_rows = std::move(writes.spare_rows);
    co_return binding_step::edit_object;
  }
  if (writes.new_row.empty() && writes.spare_rows.empty())
    co_return binding_step::confirm;
  // Its status may name the missing exchange of a row that now goes.
  auto was_visible
    = queues_.rows().are_shown(*to) || core_.table.find(change.key)->not_ready;
  result<void> done;
  if (writes.new_row.empty())
    done = co_await remove_rows(std::move(writes.spare_rows));
  else
    done = co_await core_.propose(
      shard_id{0},
      storage::put_resource{writes.new_row, change.request.body, 0});
  // Without rows, only a new version makes an older list conflict.
  if (queues_.rows().count_of(*to) == 0)
    steps_.rewrite_now(change.key);
  else if (was_visible || queues_.rows().are_shown(*to))
    steps_.rewrite_soon(change.key);
  if (!done)
    co_return done.error();
  change.is_stored = true;
  co_return binding_step::confirm;
}

result<edit> binding_editor::plan_as_shown(pending_change& change,
                                           const stored_document& current,
                                           const edit_planner& plan_edit) {
  if (!current.document || change.is_binding
      || change.request.verb == object_verb::remove)
    return plan_edit(current);
  auto& rows = queues_.rows();
  auto target = queues_.target_at(change.key);
  if (!target || !rows.are_shown(*target)) {
    auto planned = plan_edit(current);
    // A Channel that becomes an exchange again has the same uid.
    if (planned
        && rows.has_orphans(string_at(*current.document, "metadata.uid"))
        && !annotation_of(planned->document, exchange_key("type")).empty())
      return failure{ec::overloaded,
                     "its old bindings are being removed; try again"};
    if (auto hidden = target ? rows.count_of(*target) : 0;
        planned && hidden > 0)
      planned->warnings.push_back(
        "clients have made " + std::to_string(hidden)
        + " more bindings, which are too many to show; they stay");
    return planned;
  }
  auto shown = parse_document(queues_.shown(target->object)->document());
  auto planned = shown ? plan_edit({&*shown, current.version}) : shown.error();
  if (!planned || planned->action != edit_action::put || change.request.dry_run)
    return planned;
  auto is_queue = target->queue.has_value();
  if (rows.are_newer_than(*target) && names_a_version(change.request)
      && binding_list_in(*shown, is_queue)
           != binding_list_in(planned->document, is_queue)) {
    steps_.rewrite_now(change.key);
    return failure{ec::conflict, "the bindings of '" + change.request.name
                                   + "' have just changed; read it again"};
  }
  change.spare_rows = rows.take_out(*target, planned->document);
  return planned;
}

term_task<> binding_editor::remove_spare_rows(pending_change& change) {
  if (!change.spare_rows.empty())
    steps_.rewrite_soon(change.key);
  return remove_rows(std::move(change.spare_rows));
}

/// It stops after a batch with a failure.
term_task<> binding_editor::remove_rows(std::vector<std::string> keys) {
  while (!keys.empty()) {
    task_group batch;
    for (size_t i = 0; i < row_removals_max && !keys.empty(); ++i) {
      batch.add(
        core_.propose(shard_id{0}, storage::remove_resource{keys.back()}));
      keys.pop_back();
    }
    EVENTD_CO_TRY(co_await batch.join());
  }
  co_return {};
}

term_task<> binding_editor::sweep_rows() {
  if (std::exchange(sweeping_, true))
    co_return {};
  result<void> done;
  while (done && !core_.table.is_reloading()) {
    auto keys = queues_.rows().orphans(row_removals_max);
    if (keys.empty())
      break;
    done = co_await remove_rows(std::move(keys));
  }
  sweeping_ = false;
  co_return done;
}

} // namespace eventd::actors
