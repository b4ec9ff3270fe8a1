// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/reconciler.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "actors/base/object/metadata.hpp"
#include "actors/control/controller/change_log.hpp"
#include "actors/control/controller/dependents.hpp"
#include "actors/control/controller/engine_notes.hpp"
#include "actors/control/controller/member_features.hpp"
#include "actors/control/controller/quotas.hpp"
#include "actors/control/controller/type_discovery.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/status.hpp"
#include "actors/kind/warnings.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit_defaults.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// Whether the same step may succeed later. The status shows other problems.
bool is_temporary(const failure& x) {
  return is_unavailable(x) || x == ec::timeout || x == ec::unreachable
         || x == ec::actor_died || x == ec::shutting_down || x == ec::no_space;
}

computed_status status_by_references(const object_table& table,
                                     const std::vector<reference>& all) {
  condition made{"ReferenceExists", condition_status::yes};
  for (const auto& to : all)
    if (!table.find_live(to))
      made = {made.type, condition_status::no, "ResourceDoesNotExist",
              to.kind + " '" + to.name + "' does not exist"};
  return {{made}, {}};
}

/// Only a complete list of reports shows what a node has stopped running. It is
/// read this often, and when a shard has a new leader.
constexpr uint64_t complete_list_ticks = 60 * ticks_a_second;

/// How many dependents of one object are removed at a time.
constexpr size_t removals_max = 64;

/// The change that has removed the owner has already reported what its
/// dependents lose.
constexpr std::string_view cause_of_dependents = "its owner no longer needs it";

/// Whether an object is marked for deletion, and no finalizer holds it back.
bool is_due_for_removal(const table_row* row) {
  return row && row->deleting && !row->is_held;
}

} // namespace

reconciler::reconciler(controller_core& core, queue_runner& queues,
                       uint64_t ids_end)
  : core_(core), queues_(queues) {
  EVENTD_ASSERT(!core_.leader);
  channel_ids_end = ids_end;
  core_.leader = this;
}

reconciler::~reconciler() {
  core_.leader = nullptr;
  ++core_.term;
  for (auto* x : core_.runners)
    x->forget_reports();
}

void reconciler::end() {
  EVENTD_ASSERT(!pumping_);
  tasks_.cancel(); // First, so that the answers below resume nothing.
  for (const auto& then : std::exchange(unanswered_, {}))
    then(failure{ec::timeout, "another node leads shard 0 now; the "
                              "outcome is unknown"});
}

/// The replica reports the change before it answers, so the table has it when
/// the task returns.
term_task<> reconciler::write(const std::string& key,
                              const json::object& document) {
  return core_.propose(
    shard_id{0},
    storage::put_resource{key, json::serialize(document), channel_ids_end});
}

// -- changes ------------------------------------------------------------------

void reconciler::change(object_request request, answer then) {
  // The log needs a key even if the request is not valid.
  pending_change change{.key = request.plural + '.' + request.group + '/'
                               + request.namespace_name + '/' + request.name,
                        .verb = verb_for_log(request)};
  if (auto ok = read_request(std::move(request), change); !ok) {
    log_object_change(change.verb, change.key, ok);
    return then(ok.error());
  }
  tasks_.add(run(std::move(change), std::move(then)));
}

void reconciler::change(const std::string& key, edit_planner plan,
                        std::function<void()> on_stored, answer then) {
  pending_change change{key, kind_of_key(key), std::move(plan)};
  change.on_stored = std::move(on_stored);
  change.scope.emplace();
  tasks_.add(run(std::move(change), std::move(then)));
}

/// Waits for earlier changes of the object, makes this one, and answers it.
term_task<> reconciler::run(pending_change change, answer then) {
  change.end_tick = ticks + effect_ticks;
  auto& lock = work_[change.key];
  EVENTD_ASSERT(lock.busy || lock.waiting.empty());
  if (lock.waiting.size() >= limits::resource_queue_max) {
    failure why{ec::overloaded,
                "too many changes of '" + change.key + "' are waiting"};
    log_object_change(change.verb, change.key, why);
    then(why);
    co_return why;
  }
  auto entry = unanswered_.insert(unanswered_.end(), std::move(then));
  sources_.note_begin(change);
  if (std::exchange(lock.busy, true))
    co_await from_callback(
      [&](auto resume) { lock.waiting.emplace_back(resume); });

  auto editing = change.is_binding ? edit_binding(change)
                 : change.is_move  ? move_log(change)
                                   : edit_object(change);
  auto done = co_await std::move(editing);
  sources_.note_end(change);
  if (done)
    finish_response(change);
  else if (!change.is_stored)
    log_object_change(change.verb, change.key, done);

  (*entry)(done ? result<object_response>{std::move(change.response)}
                : done.error());
  unanswered_.erase(entry);
  unlock(change.key);
  co_return done;
}

term_task<> reconciler::run_part(pending_change part) {
  EVENTD_ASSERT(part.plan && !part.scope);
  return ignore_not_found(from_callback<object_response>(
    [&](answer then) { tasks_.add(run(std::move(part), std::move(then))); }));
}

term_task<> reconciler::edit_binding(pending_change& change) {
  EVENTD_CO_ASSIGN(auto next, co_await bindings_.change_binding(change));
  if (next == binding_step::answer)
    co_return {};
  if (next == binding_step::edit_object)
    co_return co_await edit_object(change);
  if (change.is_stored)
    log_object_change(change.verb, change.key, {});
  co_return co_await take_effect(change);
}

term_task<> reconciler::move_log(pending_change& change) {
  EVENTD_CO_ASSIGN(auto planned, co_await core_.runner_of(*change.kind)
                                   ->plan_move(change.key, change.request));
  // An earlier request that timed out may have moved it in the meantime.
  change.plan = [planned](const stored_document& now) {
    return now.document
               && !string_at(*now.document, "status.eventd.movedAt").empty()
             ? edit{edit_action::none, *now.document}
             : planned;
  };
  change.end_tick = ticks + effect_ticks;
  auto done = co_await edit_object(change);
  if (change.is_stored)
    record(change.key, false, "Moved",
           "it has moved to the topic "
             + std::string{string_at(planned.document, "status.eventd.topic")});
  co_return done;
}

namespace {

/// Lets the runner of the kind check an edit against what runs elsewhere.
term_task<> ask_runner(controller_core& core, const resource_kind& kind,
                       const stored_document& current, edit& planned) {
  auto* owner = core.runner_of(kind);
  if (owner && planned.created)
    co_return co_await owner->admit(kind, planned);
  if (owner && current.document && planned.action == edit_action::put)
    co_return co_await owner->admit_change(kind, *current.document, planned);
  co_return {};
}

} // namespace

/// Plans the change, stores it, and waits until it is in effect.
term_task<> reconciler::edit_object(pending_change& change) {
  const auto& request = change.request;
  auto& response = change.response;
  const auto* row = core_.table.find(change.key);
  // A user can still create a namespace that exists only implicitly.
  if (row && row->implied && request.verb == object_verb::create)
    row = nullptr;
  stored_document current;
  auto document = document_in(row);
  if (row) {
    if (!document)
      co_return document.error();
    response.body = row->object->document();
    response.version = row->object->version;
    current = {&*document, row->object->version};
  }

  auto planned = bindings_.plan_as_shown(
    change, current,
    [&](const stored_document& shown) { return plan_edit(change, shown); });
  if (!planned)
    co_return co_await refuse(change, planned.error());
  EVENTD_CO_TRY(check_edit(change, *planned, current));
  auto object = row ? row->object : nullptr;
  auto is_marked = row && row->deleting;
  auto is_due = is_due_for_removal(row);
  EVENTD_CO_TRY(co_await guard_events(change, current.document, *planned));
  EVENTD_CO_TRY(co_await ask_runner(core_, *change.kind, current, *planned));
  response.warnings = planned->warnings;
  response.created = change.is_new = planned->created;
  if (request.dry_run) {
    response.gone = planned->action == edit_action::remove;
    response.body = json::serialize(planned->document);
    co_return {};
  }
  if (planned->action == edit_action::none && !change.scope)
    co_return {};
  if (change.scope && !change.is_binding)
    change.scope->add(core_, change.key, !object);
  // The request may repeat a change that is stored, but not yet in effect.
  if (planned->action == edit_action::none
      || (planned->action == edit_action::remove && is_due))
    co_return co_await take_effect(change);

  result<void> ok;
  if (request.verb == object_verb::remove && object && !is_marked) {
    if (request.dependents == propagation::orphan)
      ok = co_await orphan(change.key, uid_in(*object));
    if (ok)
      ok = co_await hand_retention_on(object);
  }
  if (ok)
    ok = co_await store(change, std::move(*planned));
  if (change.is_stored)
    announce_losses(change, object);
  if (!ok)
    co_return ok;
  co_return co_await take_effect(change);
}

/// Adds the server's fields to the planned document, and writes it.
term_task<> reconciler::store(pending_change& change, edit planned) {
  EVENTD_ASSERT(!change.request.dry_run && !change.is_stored);
  const auto& kind = *change.kind;
  auto& document = planned.document;
  workloads_.note_author(change, document);
  note_topic_author(core_.table, change, document);
  if (planned.created)
    EVENTD_CO_TRY(prepare_new(kind, document));
  EVENTD_CO_TRY(workloads_.check_members(kind, document));
  EVENTD_CO_TRY(fit_members(core_.wiring.members, kind, document));
  auto before = object_at(document, "status");
  sources_.prepare(change, document);
  auto old_generation = workloads_.old_generation(kind, document);
  if (change.request.subresource != "status") {
    auto status = status_now(kind, document);
    if (old_generation)
      status["observedGeneration"] = *old_generation;
    if (!status.empty())
      document["status"] = std::move(status);
  }

  if (planned.created)
    creating.insert(change.key);
  auto written = co_await write(change.key, document);
  creating.erase(change.key);
  if (!written) {
    if (written.error() == ec::timeout)
      retry_.insert(change.key); // It may have been written.
    co_return written;
  }

  change.is_stored = true;
  log_object_change(change.verb, change.key, written);
  record_readiness(change.key, before, object_at(document, "status"));
  note_stored(change);
  change.keeps_answer = old_generation.has_value();
  co_return co_await bindings_.remove_spare_rows(change);
}

/// If the object is gone, the answer keeps its last stored form.
void reconciler::note_stored(pending_change& change) const {
  const auto* row = core_.table.find(change.key);
  change.response.gone = !row || row->implied;
  if (change.response.gone || change.is_binding)
    return;
  change.response.body = bindings_.shown(row->object)->document();
  change.response.version = row->object->version;
}

/// Adds the object and the warnings to the response of a successful change.
void reconciler::finish_response(pending_change& change) {
  const auto& kind = *change.kind;
  const auto& request = change.request;
  auto& response = change.response;
  if (!request.dry_run && !change.keeps_answer)
    note_stored(change);
  auto is_written = !request.body.empty() && request.subresource.empty()
                    && request.verb != object_verb::remove
                    && !change.is_binding;
  if (is_written && kind.read_log)
    warn_of_engine(response);
  if (is_written && kind.retry_window_ms > 0)
    warn_of_retries(core_.table, kind, response);
  if (is_written && !request.dry_run)
    workloads_.warn(kind, response);
  if (&kind == &resource_quota_kind && request.verb != object_verb::remove)
    if (auto quota = parse_document(response.body))
      for (auto& x : quota_warnings(*quota))
        response.warnings.push_back(std::move(x));
  if (kind.repeats_writes && !request.dry_run
      && (change.keeps_answer || response.created))
    rewrites_[change.key] = ticks + ticks_a_second;
}

/// Passes the lock of an object to the next change, or releases it.
void reconciler::unlock(const std::string& key) {
  auto found = work_.find(key);
  EVENTD_ASSERT(found != work_.end() && found->second.busy);
  auto& lock = found->second;
  if (!lock.waiting.empty()) {
    auto resume = std::move(lock.waiting.front());
    lock.waiting.pop_front();
    return resume({}); // `resource_queue_max` limits this recursion.
  }
  lock.busy = false;
  if (std::exchange(lock.stale, false))
    dirty_.insert(key);
  auto exists = core_.table.find(key) != nullptr;
  if (!exists)
    starting.erase(key); // Its creation may have failed.
  if (!lock.problem || !exists)
    work_.erase(found);
  pump();
}

// -- preparing a change -------------------------------------------------------

/// Validates a request, and fills in `change` from it.
result<void> reconciler::read_request(object_request request,
                                      pending_change& change) {
  const auto* kind
    = EVENTD_TRY(find_kind(request.group, request.version, request.plural));
  EVENTD_TRY(core_.wiring.members.all_speak(kind->since));
  change.kind = kind;
  change.is_move
    = request.subresource == "move" && kind->role == kind_role::log;
  if (change.is_move) {
    EVENTD_TRY(core_.wiring.members.all_speak(feature::moved_logs,
                                              "how to move a channel"));
    change.key = kind->key(request.namespace_name, request.name);
    change.scope.emplace().everywhere = true; // Each node routes its publishes.
    change.request = std::move(request);
    return {};
  }
  auto may_create = !request.subresource.empty()
                    && request.subresource == change.kind->create_subresource;
  if (may_create)
    request.subresource.clear();
  change.uid = core_.wiring.new_uid();
  auto wanted = EVENTD_TRY(prepare(*kind, std::move(request), change.uid));
  change.key = change.kind->key(wanted.namespace_name, wanted.name);
  if (change.kind->is_derived && !may_create
      && wanted.verb != object_verb::remove) {
    // It has no scope, because no node acts on it.
    change.plan
      = EVENTD_TRY(workloads_.planner_of_derived(*change.kind, wanted));
  } else {
    change.is_binding = binding_editor::is_binding(wanted);
    // Each node routes by the bindings, and no actor depends on them.
    change.scope.emplace().everywhere = change.is_binding;
  }
  change.request = std::move(wanted);
  return {};
}

result<edit> reconciler::plan_edit(const pending_change& change,
                                   const stored_document& current) const {
  if (change.plan)
    return change.plan(current);
  default_source defaults{core_.table, core_.wiring.parse_yaml};
  // An older leader would refuse a manifest that lacks what was filled in.
  auto fills
    = defaults.parse_yaml && core_.wiring.members.all_speak(feature::engines);
  auto planned = plan(*change.kind, change.request, current, change.uid,
                      core_.now(), fills ? &defaults : nullptr);
  if (planned)
    EVENTD_TRY(flows_.keep_parts(*change.kind, current, *planned));
  return planned;
}

result<void> reconciler::check_edit(const pending_change& change,
                                    const edit& planned,
                                    const stored_document& current) const {
  if (planned.action == edit_action::remove && change.kind->admit_removal)
    EVENTD_TRY(change.kind->admit_removal(change.request.name));
  EVENTD_TRY(workloads_.check(*change.kind, planned, current));
  // A quota must not keep eventd from reporting a loss.
  if (!planned.created || !change.request.cause.empty())
    return {};
  return check_quotas(core_, change.key, creating);
}

/// Checks that a new object may be created, and lets its runner fill it in.
result<void> reconciler::prepare_new(const resource_kind& kind,
                                     json::object& document) {
  if (core_.table.size() >= limits::resources_max)
    return failure{ec::overloaded, "there are "
                                     + std::to_string(limits::resources_max)
                                     + " objects already; remove some first"};
  auto space = string_at(document, "metadata.namespace");
  if (const auto* row = core_.table.find(namespace_kind.key("", space));
      row && row->deleting)
    return failure{ec::conflict, "namespace '" + std::string{space}
                                   + "' is being deleted; try again when it is "
                                     "gone"};
  auto* its_runner = core_.runner_of(kind);
  return its_runner ? its_runner->prepare(kind, document) : result<void>{};
}

// -- the events that a change drops -------------------------------------------

/// Refuses a change that a protection forbids, or that would take a backlog
/// from a flow. Counts what any other change drops.
term_task<> reconciler::guard_events(pending_change& change,
                                     const json::object* current,
                                     edit& planned) {
  if (planned.document.empty() || change.is_binding)
    co_return {};
  auto guard = [&] {
    return guard_logs(core_.table, *change.kind, current, planned,
                      change.request.dependents);
  };
  auto is_dependent = change.request.cause == cause_of_dependents;
  auto effects = guard();
  if (!effects && is_dependent)
    record(change.key, true, "DeletionRefused", effects.error().detail);
  if (!effects || effects->empty() || !change.scope || is_dependent)
    co_return without_value(effects);
  EVENTD_CO_TRY(co_await flows_.check_drained(effects->to_drain));
  change.losses = (co_await count_losses(core_, queues_, *effects)).value();
  if (effects->refusal_of_loss
      && std::ranges::any_of(change.losses, &loss_notice::is_bad))
    co_return *effects->refusal_of_loss;
  // Events that have reached these since the check will still be delivered.
  std::erase_if(change.losses, [&](const loss_notice& notice) {
    return std::ranges::contains(effects->to_drain, notice.object);
  });
  change.end_tick = ticks + effect_ticks;
  // Another object may have been protected meanwhile.
  auto warnings = planned.warnings;
  EVENTD_CO_TRY(guard());
  planned.warnings = std::move(warnings);
  for (auto& text : bounded_warnings(warnings_about(change.losses)))
    planned.warnings.push_back(std::move(text));
  co_return {};
}

/// A twin's retention applies from now on, and must not be shorter.
term_task<> reconciler::hand_retention_on(object_ptr leaving) {
  auto twins = twins_of(core_.table, *leaving->kind, leaving->namespace_name(),
                        leaving->name());
  std::vector<pending_change> parts;
  for (const auto* twin : twins) {
    const auto* kind = twin->object->kind;
    if (kind->rank < leaving->kind->rank)
      co_return {};
    parts.push_back(
      {twin->object->key, kind, [leaving, kind](const stored_document& now) {
         return inherit_retention(*leaving, *kind, now);
       }});
  }
  task_group writes;
  for (auto& part : parts)
    writes.add(run_part(std::move(part)));
  co_return co_await writes.join();
}

/// @param object what the change was about; null if it has created that
void reconciler::announce_losses(const pending_change& change,
                                 const object_ptr& object) {
  const auto& cause = change.request.cause;
  auto because = cause.empty() ? "" : ", because " + cause;
  for (const auto& notice : change.losses) {
    core_.note(notice.text + because, notice.is_bad);
    if (notice.stays)
      record(*notice.object, {true, "EventsLost", notice.text, true});
  }
  if (std::ranges::none_of(change.losses, &loss_notice::is_bad))
    return;
  const auto& about = object ? *object : *change.losses.front().object;
  std::string message;
  for (const auto& text : bounded_warnings(warnings_about(change.losses)))
    message += (message.empty() ? "" : "; ") + text;
  // Its Event is in "default", whose readers may not know other namespaces.
  if (!about.kind->is_namespaced)
    message = fmt::format("{} is deleted with {} events", title_of(about),
                          events_in(change.losses));
  record(about, {true, "EventsDeleted", message + because, true});
}

// -- waiting until a change is in effect --------------------------------------

/// A client that repeats a create or a delete takes "exists already" and "not
/// found" for a success, so these answers wait as the first one would have.
term_task<> reconciler::refuse(pending_change& change, failure why) {
  change.is_new = why == ec::already_exists;
  auto is_gone
    = why == ec::not_found && change.request.verb == object_verb::remove;
  if (!change.scope || change.request.dry_run || !(change.is_new || is_gone))
    co_return why;
  // The object is gone, so nobody knows which node it was bound to.
  const auto* its_runner = core_.runner_of(*change.kind);
  change.scope->everywhere = is_gone && its_runner && its_runner->can_bind();
  auto done = co_await take_effect(change);
  co_return done ? why : done.error();
}

/// Retries at each tick until the change is in effect, or times out.
term_task<> reconciler::take_effect(pending_change& change) {
  for (;;) {
    auto done = co_await try_effect(change);
    if (done)
      co_return {};
    if (ticks >= change.end_tick)
      co_return failure{ec::timeout, "the change is stored, but not in effect "
                                     "yet; retry the request to wait for that ("
                                       + done.error().detail + ")"};
    co_await from_callback(
      [this](auto resume) { unconfirmed_.emplace_back(resume); });
  }
}

/// Reconciles the stored object, and asks the nodes to confirm it.
term_task<> reconciler::try_effect(pending_change& change) {
  if (change.is_binding)
    co_return co_await confirmer_.confirm(change);
  co_await reconcile(change.key);
  if (!change.scope)
    co_return {};
  if (auto why = work_[change.key].problem; why && is_temporary(*why))
    co_return *why;
  if (flows_.removes_a_part(change.key))
    co_return failure{ec::timeout, "the flow is still deleting one of its "
                                   "Channels or Subscriptions"};
  if (auto* its_runner = core_.runner_of(*change.kind);
      its_runner && its_runner->is_waiting(change.key)
      && ticks + ticks_a_second < change.end_tick)
    co_return failure{ec::timeout}; // There is time for another attempt.
  if (change.on_stored)
    change.on_stored();
  change.scope->add(core_, change.key, change.is_new);
  co_return co_await confirmer_.confirm(change);
}

// -- when ---------------------------------------------------------------------

void reconciler::begin() {
  for (const auto* row : core_.table.rows()) {
    const auto* kind = row->object->kind;
    if (kind
        && (row->deleting || row->not_ready || (row->log && !row->log->opened)
            || concerns_workloads(*kind) || kind->refers_to))
      dirty_.insert(row->object->key);
    bindings_.resume(row->object->key);
    if (row->not_ready)
      sources_.changed(*row->object);
  }
  pump();
}

void reconciler::changed(const stored_object& x, const table_row& before) {
  log_ready_change(before.object.get(), x);
  workloads_.changed(x, before);
  sources_.changed(x);
  if (!core_.table.find(x.key)) {
    starting.erase(x.key);
    rewrites_.erase(x.key);
    retry_.erase(x.key);
    if (!is_busy(x.key))
      work_.erase(x.key);
    // A namespace that is being deleted waits for the objects in it.
    auto key = namespace_kind.key("", x.namespace_name());
    if (const auto* row = core_.table.find(key); row && row->deleting)
      mark(key);
  }
  for (const auto& key : core_.users_of(x))
    mark(key);
  pump();
}

bool reconciler::is_busy(const std::string& key) const {
  auto found = work_.find(key);
  return found != work_.end() && found->second.busy;
}

void reconciler::mark(const std::string& key) {
  if (auto found = work_.find(key); found != work_.end() && found->second.busy)
    found->second.stale = true;
  else
    dirty_.insert(key);
}

void reconciler::pump() {
  // Work that ends at once comes back here through `unlock`. Without this
  // guard, the stack would grow with the number of objects.
  if (std::exchange(pumping_, true))
    return;
  while (!dirty_.empty() && reconciling_ < limits::reconciles_inflight_max) {
    auto key = *dirty_.begin();
    dirty_.erase(dirty_.begin());
    if (!core_.table.find(key))
      continue;
    if (auto& lock = work_[key]; std::exchange(lock.busy, true))
      lock.stale = true;
    else
      tasks_.add(reconcile_marked(std::move(key)));
  }
  pumping_ = false;
}

void reconciler::tick() {
  auto slow = ++ticks % ticks_a_second == 0;
  for (auto& [key, left] : starting)
    if (left > 0 && --left == 0)
      mark(key); // From now on, its status says that it is starting.
  for (const auto& [key, due] : rewrites_)
    if (due == ticks)
      mark(key);
  sources_.tick();
  auto hurries
    = std::ranges::any_of(starting, [](const auto& x) { return x.second > 0; });
  if (slow || hurries)
    poll();
  for (const auto& resume : std::exchange(unconfirmed_, {}))
    resume({});
  if (slow) {
    workloads_.retry_after_upgrade();
    for (const auto& key : std::exchange(retry_, {}))
      mark(key);
  }
  tasks_.add(bindings_.sweep_rows());
  if (ticks % (60 * ticks_a_second) == 0 && knows_time(core_.wiring.map.get()))
    for (const auto& key : events_.outdated(core_.table, core_.now()))
      tasks_.add(core_.propose(shard_id{0}, storage::remove_resource{key}));
  pump();
}

void reconciler::poll() {
  std::vector<uint64_t> owners(core_.wiring.map->shards());
  for (size_t i = 0; i < owners.size(); ++i)
    owners[i] = core_.wiring.map->owner(shard_id{i});
  auto wants_all = std::exchange(owners_, owners) != owners
                   || ticks % complete_list_ticks == 0;
  for (auto* x : core_.runners)
    x->poll(wants_all);
}

void reconciler::fail(const std::string& key, const failure& why) {
  auto& problem = work_[key].problem.emplace(why);
  if (problem.detail.empty())
    problem.detail = name_of(why.code);
  retry_.insert(key);
}

void reconciler::rewrite_now(const std::string& key) {
  rewrites_[key] = ticks;
  mark(key);
}

void reconciler::rewrite_soon(const std::string& key) {
  rewrites_.try_emplace(key, ticks + ticks_a_second);
}

// -- reconciling --------------------------------------------------------------

term_task<> reconciler::reconcile_marked(std::string key) {
  EVENTD_ASSERT(reconciling_ < limits::reconciles_inflight_max);
  ++reconciling_;
  co_await reconcile(key);
  --reconciling_;
  unlock(key);
  co_return {};
}

/// Carries out what a stored object asks for, and updates its status.
term_task<> reconciler::reconcile(const std::string& key) {
  auto& lock = work_[key];
  EVENTD_ASSERT(lock.busy);
  lock.problem.reset();
  const auto* row = core_.table.find(key);
  auto document = document_in(row);
  if (!row || !row->object->kind || row->implied || !document)
    co_return {};
  if (row->deleting) {
    if (row->is_held)
      co_return co_await advance(key, *document);
    if (auto ok = co_await tear_down(key); !ok)
      fail(key, ok.error());
    co_return {};
  }
  const auto& kind = *row->object->kind;
  if (is_stray_type(core_.table, kind, *document)
      || lacks_owner_or_channel(core_.table, kind, *document)
      || is_stray(core_.table, kind, *document))
    tasks_.add(remove_for(key, {key})); // It begins once `key` is unlocked.
  if (flow_builder::builds(kind))
    co_return co_await flows_.build(key, *document);
  if (workload_writer::has_derived_objects(kind))
    co_return co_await workloads_.derive_objects(key, *document);
  co_return co_await advance(key, *document);
}

/// Lets the runner take its next step, if it has one, and stores the outcome.
term_task<> reconciler::advance(const std::string& key,
                                const json::object& document) {
  const auto* row = core_.table.find(key);
  EVENTD_ASSERT(row);
  const auto& kind = *row->object->kind;
  auto* its_runner = core_.runner_of(kind);
  if (!its_runner)
    co_return co_await update_status(key);
  auto step = co_await its_runner->advance(*row, document);
  if (!step)
    fail(key, step.error());
  else if (!step->has_value())
    *step = sources_.release(key, document);
  if (!step || !step->has_value())
    co_return co_await update_status(key);
  auto& next = **step;
  auto status = status_now(kind, next);
  record_readiness(key, object_at(next, "status"), status);
  next["status"] = std::move(status);
  if (auto ok = co_await write(key, next); !ok)
    fail(key, ok.error());
  co_return {};
}

/// Returns the status that the object should have now.
json::object reconciler::status_now(const resource_kind& kind,
                                    const json::object& document) {
  status_frame frame{kind, object_at(document, "status"),
                     generation_of(document), core_.now()};
  auto found = work_.find(kind.key(string_at(document, "metadata.namespace"),
                                   string_at(document, "metadata.name")));
  auto problem = found == work_.end() || !found->second.problem
                   ? std::string{}
                   : found->second.problem->detail;
  if (auto made = workloads_.status(frame, document, problem))
    return std::move(*made);
  if (auto* its_runner = core_.runner_of(kind))
    if (auto made = its_runner->status(frame, document, problem))
      return std::move(*made);
  if (&kind == &resource_quota_kind)
    return quota_status(core_, document);
  if (flow_builder::builds(kind))
    return flows_.status(frame, document, problem);
  if (kind.refers_to)
    return status_of(
      frame, status_by_references(core_.table, kind.refers_to(document)), {});
  if (!kind.judge)
    return object_at(document, "status");
  auto address
    = kind.address
        ? std::optional{kind.address(document, core_.wiring.services)}
        : std::nullopt;
  return status_of(frame, kind.judge(document, core_.wiring.services), address);
}

term_task<> reconciler::update_status(const std::string& key) {
  const auto* row = core_.table.find(key);
  auto document = document_in(row);
  if (!row || !document)
    co_return {};
  const auto& kind = *row->object->kind;
  auto status = status_now(kind, *document);
  auto rewrite = rewrites_.find(key);
  auto is_due = rewrite != rewrites_.end() && rewrite->second <= ticks;
  if (is_due)
    rewrites_.erase(rewrite);
  auto repeats = is_due && workloads_.needs_rewrite(kind, *document);
  if (status.empty() || (object_at(*document, "status") == status && !repeats))
    co_return {};
  // The object is starting, so its status is about to change again.
  if (auto found = starting.find(key);
      found != starting.end() && found->second > 0)
    co_return {};
  record_readiness(key, object_at(*document, "status"), status);
  (*document)["status"] = std::move(status);
  if (auto ok = co_await write(key, *document); !ok)
    retry_.insert(key);
  co_return {};
}

// -- Events -------------------------------------------------------------------

void reconciler::record(const std::string& key, bool is_bad, std::string reason,
                        std::string message) {
  const auto* row = core_.table.find(key);
  if (row && !row->implied && !row->deleting)
    record(*row->object, {is_bad, std::move(reason), std::move(message)});
}

void reconciler::record(const stored_object& about, const incident& what) {
  if (!core_.wiring.members.all_speak(feature::objects))
    return;
  if (auto x = events_.record(core_.table, about, what, core_.now()))
    tasks_.add(write(x->first, x->second));
}

/// Records an Event when an object fails, and when it recovers.
void reconciler::record_readiness(const std::string& key,
                                  const json::object& before,
                                  const json::object& now) {
  // A Deployment has no condition Ready.
  const auto* type = ready_in(now).empty() ? "Progressing" : "Ready";
  const auto& was = stored_condition(before, type);
  const auto& is = stored_condition(now, type);
  auto status = string_at(is, "status");
  auto has_changed = string_at(was, "status") != status
                     || string_at(was, "message") != string_at(is, "message");
  if (status == "True" && has_changed)
    if (auto event = kind_of_key(key)->ready_event; !event.reason.empty())
      record(key, false, std::string{event.reason}, std::string{event.message});
  if (status == "True" && string_at(was, "status") == "False")
    record(key, false, type, "it is now " + ascii::lower(type));
  else if (status == "False" && has_changed)
    record(key, true, std::string{string_at(is, "reason")},
           std::string{string_at(is, "message")});
}

// -- deleting -----------------------------------------------------------------

/// Removes the dependents of an object, then its data, and then the object.
term_task<> reconciler::tear_down(const std::string& key) {
  const auto* row = core_.table.find(key);
  EVENTD_ASSERT(row && row->deleting);
  // They are marked before their owner goes, so that a crash forgets none.
  for (auto owned = dependents_of(core_.table, *row); !owned.empty();
       owned = dependents_of(core_.table, *row)) {
    EVENTD_CO_TRY(co_await remove_all(std::move(owned)));
    row = core_.table.find(key);
    if (!is_due_for_removal(row))
      co_return {};
  }
  const auto& kind = *row->object->kind;
  // A namespace ends with the last object in it.
  if (kind.contains_objects && core_.table.is_used(row->object->name()))
    co_return {};
  if (auto* its_runner = core_.runner_of(kind))
    EVENTD_CO_TRY(co_await its_runner->tear_down(*row));
  co_return co_await core_.propose(shard_id{0}, storage::remove_resource{key});
}

/// Removes these objects in batches, from the last to the first. It stops after
/// a batch with a failure.
term_task<> reconciler::remove_all(std::vector<std::string> keys) {
  while (!keys.empty()) {
    auto count = std::min(keys.size(), removals_max);
    task_group batch;
    for (const auto& key : std::span{keys}.last(count)) {
      const auto* row = core_.table.find(key);
      if (!row)
        continue;
      object_request request;
      request.verb = object_verb::remove;
      request.group = row->object->kind->group;
      request.version = row->object->kind->version;
      request.plural = row->object->kind->plural;
      request.namespace_name = row->object->namespace_name();
      request.name = row->object->name();
      request.cause = cause_of_dependents;
      batch.add(ignore_not_found(from_callback<object_response>(
        [&](answer then) { change(std::move(request), std::move(then)); })));
    }
    EVENTD_CO_TRY(co_await batch.join());
    keys.resize(keys.size() - count);
  }
  co_return {};
}

/// Removes these objects, and reconciles `key` again if that fails. Do not
/// await it while `key` is locked, because a removal may itself wait for `key`.
term_task<> reconciler::remove_for(std::string key,
                                   std::vector<std::string> keys) {
  if (auto ok = co_await remove_all(std::move(keys)); !ok)
    retry_.insert(key);
  co_return {};
}

/// Removes an owner from its dependents, so that they outlive it.
term_task<> reconciler::orphan(const std::string& owner_key, std::string uid) {
  auto plan = [uid](const stored_document& current) {
    return without_owner(current, uid);
  };
  task_group writes;
  for (const auto& key : core_.table.owned_by(uid)) {
    const auto* row = core_.table.find_live(key);
    // An owner that is among its own dependents would wait for itself.
    if (row && row->object->kind && key != owner_key)
      writes.add(run_part({key, row->object->kind, plan}));
  }
  co_return co_await writes.join();
}

} // namespace eventd::actors
