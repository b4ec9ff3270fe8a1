// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How objects are changed. reconciler_complete.cpp carries out what they ask
// for, reconciler_effect.cpp waits for the other nodes, and
// reconciler_remove.cpp deletes them.

#include "actors/controller/reconciler.hpp"

#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/controller/quotas.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/object/metadata.hpp"
#include "actors/protocol/error.hpp"
#include "actors/registry/registry.hpp"
#include "actors/store/edit_defaults.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// Tells whoever has written a log what they would otherwise have to look up.
void warn_of_engine(object_response& made) {
  auto document = parse_document(made.body);
  if (!document)
    return;
  const auto& status = object_at(*document, "status");
  if (const auto& x = stored_condition(status, engine_settings); !x.empty())
    made.warnings.emplace_back(string_at(x, "message"));
  if (string_at(stored_condition(status, engine_ready), "status") == "Unknown")
    made.warnings.emplace_back("it is not ready, because its engine has not "
                               "answered yet; see its conditions");
}

} // namespace

reconciler::reconciler(controller_core& core, uint64_t ids_end) : core_(core) {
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
  ended_ = true;
  work_.clear(); // So that the answers below start no waiting change.
  for (const auto& [number, what] : std::exchange(open_, {}))
    what->then(failure{ec::timeout, "another node leads shard 0 now; the "
                                    "outcome is unknown"});
}

/// The replica reports the change before it answers, so `then` sees it in the
/// table.
void reconciler::write(const std::string& key, const json::object& document,
                       const done_handler& then) {
  core_.propose(
    shard_id{0},
    storage::put_resource{key, json::serialize(document), channel_ids_end},
    then);
}

// -- changes ------------------------------------------------------------------

void reconciler::change(object_request request, answer then) {
  auto kind = find_kind(request.group, request.version, request.plural);
  if (!kind) {
    then(kind.error());
    return;
  }
  if (auto ok = core_.wiring.members.all_speak((*kind)->since); !ok) {
    then(ok.error());
    return;
  }
  auto what = std::make_shared<step>();
  what->kind = *kind;
  what->uid = core_.wiring.new_uid();
  auto wanted = prepare(**kind, std::move(request), what->uid);
  if (!wanted) {
    then(wanted.error());
    return;
  }
  what->request = std::move(*wanted);
  what->key = (*kind)->key(what->request.namespace_name, what->request.name);
  what->then = std::move(then);
  if ((*kind)->is_derived && what->request.verb != object_verb::remove) {
    if (*kind != &pod_kind || what->request.subresource != pod_by_node)
      return what->then(is_not_written(**kind));
    // It has no scope, because no node acts on it.
    what->plan = [this, x = what.get()](const stored_document& current) {
      return plan_derived(core_.table, pod_kind,
                          parse_document(x->request.body), current);
    };
    return submit(std::move(what));
  }
  what->scope.emplace();
  what->plan = [this, x = what.get()](const stored_document& current) {
    default_source defaults{core_.table, core_.wiring.parse_yaml};
    // An older leader would refuse a manifest that lacks what was filled in.
    auto fills
      = defaults.parse_yaml && core_.wiring.members.all_speak(engines_protocol);
    return plan(*x->kind, x->request, current, x->uid, core_.now(),
                fills ? &defaults : nullptr);
  };
  submit(std::move(what));
}

void reconciler::change(const std::string& key, planner plan,
                        next_step on_stored, answer then) {
  auto what = std::make_shared<step>();
  what->kind = kind_of_key(key);
  what->key = key;
  what->plan = std::move(plan);
  what->on_stored = std::move(on_stored);
  what->then = std::move(then);
  what->scope.emplace();
  submit(std::move(what));
}

/// Starts a change, or lets it wait for the one before it.
void reconciler::submit(step_ptr what) {
  what->end_tick = ticks + effect_ticks;
  auto& x = work_[what->key];
  if (x.busy && x.waiting.size() >= limits::resource_queue_max) {
    what->then(failure{ec::overloaded,
                       "too many changes of '" + what->key + "' are waiting"});
    return;
  }
  open_[what->number = ++steps_] = what;
  if (std::exchange(x.busy, true))
    x.waiting.push_back(std::move(what));
  else
    start(what);
}

/// Returns a handler that treats "not found" as a success.
reconciler::answer reconciler::unless_gone(done_handler then) {
  return [then = std::move(then)](const result<object_response>& x) {
    then(x || x.error() == ec::not_found ? result<void>{} : x.error());
  };
}

/// Calls `then` when all steps have ended, with one of their failures.
void reconciler::submit_all(std::vector<step_ptr> all,
                            const done_handler& then) {
  answer_counter answers{[this, then](const result<void>& done) {
    if (!ended_)
      then(done);
  }};
  for (auto& what : all) {
    what->then = unless_gone(answers.expect());
    submit(std::move(what));
  }
  answers.close();
}

void reconciler::start(const step_ptr& what) {
  const auto* row = core_.table.find(what->key);
  // A user can still create a namespace that exists only implicitly.
  if (row && row->implied && what->request.verb == object_verb::create)
    row = nullptr;
  stored_document current;
  result<json::object> document{json::object{}};
  if (row) {
    what->made.body = row->object->document();
    what->made.version = row->object->version;
    document = parse_document(row->object->document());
    if (!document)
      return close(what, document.error());
    current = {&*document, row->object->version};
  }
  auto planned = what->plan(current);
  if (!planned)
    return refuse(what, planned.error());
  if (planned->action == edit_action::remove && what->kind == &namespace_kind
      && what->request.name == "default")
    return close(what, failure{ec::conflict,
                               "the namespace default cannot be deleted; "
                               "delete the objects in it"});
  if (planned->action == edit_action::remove)
    if (auto ok = workloads_.check_removal(*what->kind, *document); !ok)
      return close(what, ok);
  if (planned->created)
    if (auto ok = check_quotas(core_, what->key, creating_); !ok)
      return close(what, ok);
  what->made.warnings = planned->warnings;
  what->made.created = planned->created;
  if (what->request.dry_run) {
    what->made.gone = planned->action == edit_action::remove;
    what->made.body = json::serialize(planned->document);
    return close(what, {});
  }
  what->is_new = planned->created;
  if (what->scope)
    what->scope->add(core_, what->key, !row);
  // The request may repeat a change that was stored but not yet in effect.
  if (planned->action == edit_action::none)
    return what->scope ? conclude(what) : close(what, {});
  if (what->request.verb == object_verb::remove && row && !row->deleting
      && what->request.dependents == propagation::orphan)
    return orphan(what->key, string_at(*document, "metadata.uid"),
                  [this, what, next = *planned](result<void> done) {
                    if (!done)
                      return close(what, done.error());
                    carry_out(what, next);
                  });
  // An earlier request has marked it for deletion, but has not finished.
  if (planned->action == edit_action::remove && row && row->deleting
      && !has_finalizers(*document))
    return conclude(what);
  carry_out(what, std::move(*planned));
}

/// Writes the planned document, carries it out, and then answers.
void reconciler::carry_out(const step_ptr& what, edit planned) {
  auto& document = planned.document;
  note_author(*what, document);
  if (planned.created)
    if (auto ok = prepare_new(*what->kind, document); !ok)
      return close(what, ok.error());
  if (auto ok = fit_members(*what->kind, document); !ok)
    return close(what, ok.error());
  auto before = object_at(document, "status");
  // `kn` sees by the old observedGeneration that something has changed.
  auto seen = number_at(before, "observedGeneration");
  auto lags = what->kind->role == kind_role::workload && seen > 0
              && seen < generation_of(document) && !is_deleting(document)
              && own_url(document, core_.wiring.services).empty();
  if (what->request.subresource != "status") {
    auto status = status_now(*what->kind, document);
    if (lags)
      status["observedGeneration"] = seen;
    if (!status.empty())
      document["status"] = std::move(status);
  }
  auto now = object_at(document, "status");
  if (planned.created)
    creating_.insert(what->key);
  write(what->key, document,
        [this, what, lags, before = std::move(before),
         now = std::move(now)](result<void> done) {
          creating_.erase(what->key);
          if (!done) {
            if (done.error() == ec::timeout)
              retry_.insert(what->key); // It may have been written.
            return close(what, done.error());
          }
          record_readiness(what->key, before, now);
          note_stored(*what);
          what->keeps_answer = lags;
          conclude(what);
        });
}

/// If the object is gone, the answer keeps its last stored form.
void reconciler::note_stored(step& what) const {
  const auto* row = core_.table.find(what.key);
  what.made.gone = !row || row->implied;
  if (what.made.gone)
    return;
  what.made.body = row->object->document();
  what.made.version = row->object->version;
}

/// Answers a change, and starts the next change of the same object.
void reconciler::close(const step_ptr& what, result<void> done) {
  if (done && !what->request.dry_run && !what->keeps_answer)
    note_stored(*what);
  const auto& request = what->request;
  auto is_written = !request.body.empty() && request.subresource.empty()
                    && request.verb != object_verb::remove;
  if (done && is_written && what->kind->read_log)
    warn_of_engine(what->made);
  if (done && is_written && !request.dry_run && has_revisions(*what->kind))
    workloads_.warn(*what->kind, what->made);
  if (done && what->kind == &resource_quota_kind
      && what->request.verb != object_verb::remove)
    if (auto quota = parse_document(what->made.body))
      for (auto& x : quota_warnings(*quota))
        what->made.warnings.push_back(std::move(x));
  if (done && what->kind == &knative_service_kind && !request.dry_run
      && (what->keeps_answer || what->made.created))
    rewrites_[what->key] = ticks + ticks_a_second;
  if (open_.erase(what->number) != 0)
    what->then(done ? result<object_response>{std::move(what->made)}
                    : done.error());
  finish(what->key);
}

void reconciler::finish(const std::string& key) {
  auto place = work_.find(key);
  if (place == work_.end())
    return;
  auto& x = place->second;
  if (!x.waiting.empty()) {
    auto next = std::move(x.waiting.front());
    x.waiting.pop_front();
    start(next);
    return;
  }
  x.busy = false;
  if (std::exchange(x.stale, false))
    dirty_.insert(key);
  auto exists = core_.table.find(key) != nullptr;
  if (!exists)
    starting.erase(key); // Its creation may have failed.
  if (!x.problem || !exists)
    work_.erase(place);
  pump();
}

} // namespace eventd::actors
