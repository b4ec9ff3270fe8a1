// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/reconciler.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/controller/flow_state.hpp"
#include "actors/controller/quotas.hpp"
#include "actors/controller/type_discovery.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/status.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/object/metadata.hpp"
#include "actors/protocol/error.hpp"
#include "actors/registry/registry.hpp"
#include "actors/store/edit_defaults.hpp"
#include "storage/model/ascii.hpp"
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

/// How long to wait for one answer of another node.
constexpr std::chrono::milliseconds effect_patience{3'000};

/// Whether the same step may succeed later. The status shows other problems.
bool is_temporary(const failure& x) {
  return x == ec::not_leader || x == ec::timeout || x == ec::unreachable
         || x == ec::actor_died || x == ec::shutting_down || x == ec::no_space
         || x == ec::peer_too_old;
}

failure unconfirmed_by(uint64_t node, const std::string& why) {
  return {ec::unreachable,
          "node " + std::to_string(node) + " has not confirmed it: " + why};
}

standing standing_by_references(const object_table& table,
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

/// So many rows of bindings are removed at a time, and share their syncs.
constexpr size_t row_removals_max = 512;

/// Whether the request is meant only for the version that its author has read.
bool names_a_version(const object_request& request) {
  auto body = parse_document(request.body);
  return !request.version_wanted.empty()
         || (body && !string_at(*body, "metadata.resourceVersion").empty());
}

/// Whether somebody else still owns an object.
bool has_other_owner(const object_table& table, const json::object& document,
                     std::string_view uid) {
  for (const auto* x : objects_at(document, "metadata.ownerReferences")) {
    const auto& owner = *x;
    if (string_at(owner, "uid") == uid)
      continue;
    reference to{std::string{string_at(owner, "apiVersion")},
                 std::string{string_at(owner, "kind")},
                 std::string{string_at(document, "metadata.namespace")},
                 std::string{string_at(owner, "name")}};
    // Another object may have taken the owner's name.
    const auto* row = table.find_live(to);
    if (row && uid_in(*row->object) == string_at(owner, "uid"))
      return true;
  }
  return false;
}

/// A Replay goes with its Subscription, and with the events of its channel.
bool is_stray_replay(const object_table& table, const resource_kind& kind,
                     const json::object& document) {
  if (&kind != &replay_kind)
    return false;
  auto manifest = kind.read_subscription(document);
  return !has_other_owner(table, document, "")
         || (manifest && !table.find_live(manifest->channel));
}

/// Without this check, a right in one namespace could delete objects in
/// another. Nothing can own a namespace, because anybody who may create
/// namespaces can write the object of one that is in use. Nothing that a quota
/// limits can own it, or else deleting that would lift the limit.
bool can_own(const stored_object& owner, const stored_object& x) {
  return x.kind != &namespace_kind
         && (!owner.kind->is_namespaced
             || (owner.namespace_name() == x.namespace_name()
                 && x.kind != &resource_quota_kind));
}

/// Returns the object without one of its owners.
result<edit> without_owner(const stored_document& current,
                           std::string_view uid) {
  if (!current.document)
    return edit{};
  edit made{edit_action::put, *current.document, false, {}};
  auto& meta = made.document["metadata"].get_object();
  auto* list = meta.if_contains("ownerReferences");
  if (!list || !list->is_array())
    return edit{edit_action::none, *current.document, false, {}};
  auto& owners = list->get_array();
  for (auto i = owners.begin(); i != owners.end();)
    i = i->is_object() && string_at(i->get_object(), "uid") == uid
          ? owners.erase(i)
          : i + 1;
  if (owners.empty())
    meta.erase("ownerReferences");
  return made;
}

} // namespace

reconciler::reconciler(controller_core& core, queue_runner& queues,
                       uint64_t ids_end)
  : core_(core), queues_(queues) {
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
  auto starts_replay
    = *kind == &replay_kind && request.subresource == replay_start;
  if (starts_replay)
    request.subresource.clear();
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
  if ((*kind)->is_derived && !starts_replay
      && what->request.verb != object_verb::remove) {
    if (*kind != &pod_kind || what->request.subresource != pod_by_node)
      return what->then(is_not_written(**kind));
    // It has no scope, because no node acts on it.
    what->plan = [this, x = what.get()](const stored_document& current) {
      return plan_derived(core_.table, pod_kind,
                          parse_document(x->request.body), current);
    };
    return submit(std::move(what));
  }
  what->is_binding = binding_verb_of(what->request).has_value();
  // Each node routes by the bindings, and no actor depends on them.
  what->scope.emplace().everywhere = what->is_binding;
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
  what->is_binding ? edit_binding(what) : edit_object(what);
}

void reconciler::edit_object(const step_ptr& what) {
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
  auto planned = plan_as_shown(*what, current);
  if (!planned)
    return refuse(what, planned.error());
  if (planned->action == edit_action::remove && what->kind == &namespace_kind
      && what->request.name == "default")
    return close(what, failure{ec::conflict,
                               "the namespace default cannot be deleted; "
                               "delete the objects in it"});
  if (auto ok = workloads_.check(*what->kind, *planned, current); !ok)
    return close(what, ok);
  if (planned->created)
    if (auto ok = check_quotas(core_, what->key, creating); !ok)
      return close(what, ok);
  what->made.warnings = planned->warnings;
  what->made.created = planned->created;
  if (what->request.dry_run) {
    what->made.gone = planned->action == edit_action::remove;
    what->made.body = json::serialize(planned->document);
    return close(what, {});
  }
  what->is_new = planned->created;
  if (what->scope && !what->is_binding)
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
    creating.insert(what->key);
  write(what->key, document,
        [this, what, lags, before = std::move(before),
         now = std::move(now)](result<void> done) {
          creating.erase(what->key);
          if (!done) {
            if (done.error() == ec::timeout)
              retry_.insert(what->key); // It may have been written.
            return close(what, done.error());
          }
          record_readiness(what->key, before, now);
          note_stored(*what);
          what->keeps_answer = lags;
          if (!what->spare_rows.empty())
            rewrite_soon(what->key);
          remove_rows(std::move(what->spare_rows),
                      [this, what](const result<void>& removed) {
                        removed ? conclude(what) : close(what, removed);
                      });
        });
}

/// If the object is gone, the answer keeps its last stored form.
void reconciler::note_stored(step& what) const {
  const auto* row = core_.table.find(what.key);
  what.made.gone = !row || row->implied;
  if (what.made.gone || what.is_binding)
    return;
  what.made.body = queues_.shown(row->object)->document();
  what.made.version = row->object->version;
}

/// Answers a change, and starts the next change of the same object.
void reconciler::close(const step_ptr& what, result<void> done) {
  if (done && !what->request.dry_run && !what->keeps_answer)
    note_stored(*what);
  const auto& request = what->request;
  auto is_written = !request.body.empty() && request.subresource.empty()
                    && request.verb != object_verb::remove && !what->is_binding;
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

// -- preparing a change -------------------------------------------------------

/// An object may adopt a topic only while an administrator has named it, and is
/// started only while the author of its template may run programs.
void reconciler::note_author(const step& what, json::object& document) const {
  if (has_revisions(*what.kind)) {
    auto stored = document_in(core_.table.find(what.key));
    note_template(*what.kind, document, stored ? &*stored : nullptr,
                  !core_.wiring.members.all_speak(workloads_protocol)
                    ? template_author::node_too_old
                  : what.request.may_run_programs
                    ? template_author::allowed
                    : template_author::lacks_right,
                  core_.histories());
  }
  if (!what.kind->read_log && !what.kind->read_flow)
    return;
  auto names_in = [](const json::object& x) {
    return json::array{
      annotation_of(x, "kafka.eventing.knative.dev/external.topic"),
      object_at(x, "spec.stream"), object_at(x, "spec.channelTemplate")};
  };
  auto old = document_in(core_.table.find(what.key));
  if (old && names_in(*old) == names_in(document))
    return;
  // The stored topic may be one that somebody else has named before.
  auto is_pending = find_path(document, "status.eventd.topic")
                    && !is_true_at(document, "status.eventd.opened");
  auto has_engine = what.kind->read_flow
                      ? has_engine_template(document)
                      : !old || !find_path(document, "status.eventd.id")
                          || find_path(document, "status.eventd.engine");
  set_by_administrator(document, what.request.is_by_administrator && has_engine
                                   && !is_pending);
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

/// Refuses or removes the fields that an older member would lose.
result<void> reconciler::fit_members(const resource_kind& kind,
                                     json::object& document) const {
  if (&kind == &knative_service_kind)
    if (auto ok = workloads_.check_traffic(document); !ok)
      return ok;
  if (&kind == &queue_kind
      && find_path(document, "spec.arguments.x-max-priority"))
    return core_.wiring.members.all_speak(deployments_protocol,
                                          "x-max-priority");
  if (!annotation_of(document, copies_key).empty())
    return core_.wiring.members.all_speak(room_protocol, copies_key);
  if (annotation_of(document, exchange_key("type")) == delayed_exchange_type)
    return core_.wiring.members.all_speak(schedule_protocol,
                                          "delayed exchanges");
  if (!annotation_of(document, exchange_key("type")).empty())
    return core_.wiring.members.all_speak(queue_kind.since, "exchanges");
  if (auto form = newer_form_in(document); !form.empty())
    return core_.wiring.members.all_speak(engines_protocol, form);
  if (annotation_of(document, "eventd.dev/start").starts_with("group:")
      || !annotation_of(document, "eventd.dev/partitions").empty())
    return core_.wiring.members.all_speak(engines_protocol, "engines");
  if (object_at(document, "metadata.annotations").contains("eventd.dev/mode"))
    return core_.wiring.members.all_speak(groups_protocol, "groups");
  for (auto key : {"eventd.dev/token-secret", "eventd.dev/signing-secret"})
    if (object_at(document, "metadata.annotations").contains(key))
      return core_.wiring.members.all_speak(groups_protocol, key);
  if (object_at(document, "metadata.annotations").contains("eventd.dev/filter"))
    return core_.wiring.members.all_speak(filters_protocol, "filters");
  auto all
    = core_.wiring.members.all_speak(objects_protocol, "finalizers and owners");
  if (all)
    return {};
  if (!is_old_protocol_safe(document))
    return all;
  document["metadata"].get_object().erase("managedFields");
  return {};
}

// -- waiting until a change is in effect --------------------------------------

/// A client that repeats a create or a delete takes "exists already" and "not
/// found" for a success, so these answers wait as the first one would have.
void reconciler::refuse(const step_ptr& what, const failure& why) {
  what->is_new = why == ec::already_exists;
  auto is_gone
    = why == ec::not_found && what->request.verb == object_verb::remove;
  if (!what->scope || what->request.dry_run || !(what->is_new || is_gone))
    return close(what, why);
  what->outcome = why;
  // The object is gone, so nobody knows which node it was bound to.
  const auto* its_runner = core_.runner_of(*what->kind);
  what->scope->everywhere = is_gone && its_runner && its_runner->can_bind();
  conclude(what);
}

/// Carries out the stored object, and answers once the nodes have confirmed it.
void reconciler::conclude(const step_ptr& what) {
  if (what->is_binding)
    return answer_when_confirmed(what);
  complete(what->key, [this, what] {
    if (!what->scope)
      return close(what, {});
    if (auto why = work_[what->key].problem; why && is_temporary(*why))
      return conclude_later(what, *why);
    if (removes_a_part(what->key))
      return conclude_later(what, {ec::timeout, "a part is being removed"});
    if (auto* its_runner = core_.runner_of(*what->kind);
        its_runner && its_runner->is_waiting(what->key)
        && ticks + ticks_a_second < what->end_tick)
      return unconfirmed_.push_back(what);
    if (what->on_stored)
      what->on_stored();
    what->scope->add(core_, what->key, what->is_new);
    answer_when_confirmed(what);
  });
}

void reconciler::answer_when_confirmed(const step_ptr& what) {
  confirm(*what, [this, what](const result<void>& done) {
    if (done)
      close(what, what->outcome);
    else
      conclude_later(what, done.error());
  });
}

void reconciler::conclude_later(const step_ptr& what, const failure& why) {
  if (ticks < what->end_tick)
    unconfirmed_.push_back(what);
  else
    close(what,
          failure{ec::timeout, "the change is stored, but not in effect yet; "
                               "repeat the request to wait for that ("
                                 + why.detail + ")"});
}

/// A flow does not wait for the removal of its spare parts, but its answer
/// does.
bool reconciler::removes_a_part(const std::string& key) const {
  const auto* row = core_.table.find_live(key);
  if (!row || !row->object->kind || !row->object->kind->read_flow)
    return false;
  return std::ranges::any_of(core_.table.owned_by(uid_in(*row->object)),
                             [this](const std::string& part) {
                               return !core_.table.find_live(part)
                                      && work_.contains(part);
                             });
}

void reconciler::confirm(const step& what, const done_handler& then) {
  answer_counter answers{then};
  const auto& map = *core_.wiring.map;
  const auto* its_runner = core_.runner_of(*what.kind);
  for (auto shard : what.scope->shards) {
    auto uids = its_runner ? its_runner->awaited_uids(what.key, shard)
                           : std::vector<std::string>{};
    uids.resize(std::max<size_t>(uids.size(), 1));
    auto ask = [this, &map, shard, uids, node = map.owner(shard),
                done = answers.expect()](const result<void>& fenced) {
      if (node == 0 || node != map.owner(shard))
        return done(failure{ec::not_leader, "the leader of shard "
                                              + std::to_string(shard.value)
                                              + " cannot be reached"});
      if (!fenced)
        return done(fenced);
      answer_counter reached{done};
      for (const auto& uid : uids)
        reach(node, uid, reached.expect());
      reached.close();
    };
    // Even a new policy changes what is running.
    if (what.is_new && what.kind != &queue_policy_kind)
      ask({});
    else
      fence(shard, ask);
  }
  if (what.scope->everywhere)
    for (auto node : core_.reachable()) {
      // This node routes by a binding as soon as it has applied it.
      if (!what.is_binding || node != map.self())
        reach(node, std::nullopt, answers.expect());
      for (auto other : core_.wiring.members.away())
        check_is_down(other, node, answers.expect());
    }
  answers.close();
}

/// Makes later leaders of a shard wait for this version: see `objects_cursor`.
void reconciler::fence(shard_id shard, const done_handler& then) {
  auto version = core_.table.version();
  if (shard == shard_id{0} || fences_[shard] >= version
      || shard.value >= core_.replicas.size()
      || !core_.wiring.members.all_speak(sources_protocol))
    return then({});
  auto fenced = [this, shard, version, then](const result<void>& done) {
    if (done)
      fences_[shard] = version;
    then(done);
  };
  core_.command(core_.replicas[shard.value], effect_patience,
                core_.in_term<const result<void>&>(fenced), atom::commit_v,
                cursor_commit{objects_cursor, storage::no_channel,
                              std::to_string(version), true});
}

/// Waits until a node acts on all objects as they are stored now.
/// @param uid the subscription to wait for; may be empty. Without a value, it
///   waits for the node's rights instead of its runners
void reconciler::reach(uint64_t node, const std::optional<std::string>& uid,
                       const done_handler& then) {
  auto done = core_.in_term<raft_index>([then](raft_index) { then({}); });
  auto fail
    = core_.in_term<const caf::error&>([then, node](const caf::error& why) {
        then(unconfirmed_by(node, from_caf(why).detail));
      });
  auto ask = [&](auto... what) {
    core_.ask(node, call_target::controller, effect_patience, done, fail,
              what...);
  };
  if (!core_.speaks(node, filters_protocol))
    return then({}); // There is no message to ask it with.
  if (!core_.speaks(node, effects_protocol))
    return ask(atom::confirm_v);
  // A follower learns of a commit with the next entry. This request makes one,
  // so that it need not wait for the next heartbeat.
  if (node != core_.wiring.map->self())
    core_.self->request(core_.wiring.shards[0], caf::infinite, atom::confirm_v)
      .then([](raft_index) {}, [](const caf::error&) {});
  raft_index version{core_.table.version()};
  if (uid)
    ask(atom::await_v, version, *uid);
  else
    ask(atom::await_v, version);
}

/// A node that nobody can reach serves no callers, so it need not confirm. If
/// `witness` can reach it, it is still working with its old objects.
void reconciler::check_is_down(uint64_t node, uint64_t witness,
                               const done_handler& then) {
  if (!core_.speaks(witness, effects_protocol))
    return then({});
  auto judge = [then, node](bool is_connected) {
    if (is_connected)
      then(unconfirmed_by(node, "it runs, but the link to it is down"));
    else
      then({});
  };
  core_.ask(
    witness, call_target::controller, effect_patience,
    core_.in_term<bool>(judge),
    core_.in_term<const caf::error&>([then, witness](const caf::error& why) {
      then(unconfirmed_by(witness, from_caf(why).detail));
    }),
    atom::probe_v, node);
}

// -- when ---------------------------------------------------------------------

void reconciler::begin() {
  for (const auto* row : core_.table.rows()) {
    const auto* kind = row->object->kind;
    if (kind
        && (row->deleting || row->not_ready || (row->log && !row->log->opened)
            || concerns_workloads(*kind) || kind->refers_to))
      dirty_.insert(row->object->key);
    if (auto x = queues_.target_at(row->object->key);
        x && queues_.rows().are_newer_than(*x))
      rewrite_soon(row->object->key);
  }
  pump();
}

void reconciler::changed(const stored_object& x, const table_row& before) {
  workloads_.changed(x, before);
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
  // Work that ends at once comes back here through `finish`. Without this
  // guard, the stack would grow with the number of objects.
  if (std::exchange(pumping_, true))
    return;
  while (!dirty_.empty() && completing_ < limits::reconciles_inflight_max) {
    auto key = *dirty_.begin();
    dirty_.erase(dirty_.begin());
    if (!core_.table.find(key))
      continue;
    auto& x = work_[key];
    if (x.busy) {
      x.stale = true;
      continue;
    }
    x.busy = true;
    ++completing_;
    complete(key, [this, key] {
      --completing_;
      finish(key);
    });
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
  auto hurries
    = std::ranges::any_of(starting, [](const auto& x) { return x.second > 0; });
  if (slow || hurries)
    poll();
  for (const auto& what : std::exchange(unconfirmed_, {}))
    conclude(what);
  if (slow && !after_upgrade_.empty()
      && core_.wiring.members.all_speak(revisions_protocol))
    retry_.merge(std::exchange(after_upgrade_, {}));
  if (slow)
    for (const auto& key : std::exchange(retry_, {}))
      mark(key);
  sweep_rows();
  if (ticks % (60 * ticks_a_second) == 0 && knows_time(core_.wiring.map.get()))
    for (const auto& key : events_.outdated(core_.table, core_.now()))
      core_.propose(shard_id{0}, storage::remove_resource{key},
                    [](const result<void>&) {});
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

// -- completing ---------------------------------------------------------------

void reconciler::complete(const std::string& key, next_step then) {
  work_[key].problem.reset();
  const auto* row = core_.table.find(key);
  if (!row || !row->object->kind || row->implied) {
    then();
    return;
  }
  auto document = parse_document(row->object->document());
  const auto& kind = *row->object->kind;
  auto is_live = document && !row->deleting;
  if (is_live
      && (is_stray_type(core_.table, kind, *document)
          || is_stray_replay(core_.table, kind, *document)
          || is_stray(core_.table, kind, *document)))
    remove_for(key, {key}); // It begins when this step has ended.
  if (row->deleting && document && !has_finalizers(*document))
    tear_down(key, std::move(then));
  else if (is_live && kind.read_flow)
    build_flow(key, std::move(*document), std::move(then));
  else if (is_live && kind_of_revisions(kind))
    derive_objects(key, *document, std::move(then));
  else if (!document || !advance(*row, *document, then))
    settle(key, std::move(then));
}

/// Lets the runner take its next step, if it has one, and stores the outcome.
bool reconciler::advance(const table_row& row, const json::object& document,
                         const next_step& then) {
  const auto* kind = row.object->kind;
  auto* its_runner = core_.runner_of(*kind);
  auto store
    = [this, kind, key = row.object->key, then](result<json::object> next) {
        if (!next) {
          fail(key, next.error());
          return settle(key, then);
        }
        auto status = status_now(*kind, *next);
        record_readiness(key, object_at(*next, "status"), status);
        (*next)["status"] = std::move(status);
        write(key, *next, [this, key, then](result<void> written) {
          if (!written)
            fail(key, written.error());
          then();
        });
      };
  return its_runner && its_runner->advance(row, document, store);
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
  if (kind.read_flow)
    return flow_status(frame, core_.table, document, problem);
  if (kind.refers_to)
    return status_of(
      frame, standing_by_references(core_.table, kind.refers_to(document)), {});
  if (!kind.judge)
    return object_at(document, "status");
  auto address
    = kind.address
        ? std::optional{kind.address(document, core_.wiring.services)}
        : std::nullopt;
  return status_of(frame, kind.judge(document, core_.wiring.services), address);
}

/// Writes the status if it differs from the stored one.
void reconciler::settle(const std::string& key, next_step then) {
  const auto* row = core_.table.find(key);
  auto document = document_in(row);
  if (!row || !document) {
    then();
    return;
  }
  const auto& kind = *row->object->kind;
  auto status = status_now(kind, *document);
  auto rewrite = rewrites_.find(key);
  auto is_due = rewrite != rewrites_.end() && rewrite->second <= ticks;
  if (is_due)
    rewrites_.erase(rewrite);
  auto repeats = is_due
                 && (&kind != &knative_service_kind
                     || own_url(*document, core_.wiring.services).empty());
  if (status.empty()
      || (object_at(*document, "status") == status && !repeats)) {
    then();
    return;
  }
  // The object is starting, so its status is about to change again.
  if (auto found = starting.find(key);
      found != starting.end() && found->second > 0) {
    then();
    return;
  }
  record_readiness(key, object_at(*document, "status"), status);
  (*document)["status"] = std::move(status);
  write(key, *document, [this, key, then](result<void> done) {
    if (!done)
      retry_.insert(key);
    then();
  });
}

// -- bindings -----------------------------------------------------------------

void reconciler::edit_binding(const step_ptr& what) {
  auto to = queues_.target_at(what->key);
  if (!to)
    return close(what, {}); // As if it had gone just after the change.
  auto writes = queues_.rows().plan(
    *to, what->request,
    core_.wiring.members.all_speak(binding_rows_protocol).has_value());
  if (!writes)
    return close(what, writes.error());
  if (writes->patch) {
    what->request = std::move(*writes->patch);
    what->spare_rows = std::move(writes->spare_rows);
    return edit_object(what);
  }
  if (writes->new_row.empty() && writes->spare_rows.empty())
    return conclude(what);
  // Its status may name the missing exchange of a row that now goes.
  auto is_news
    = queues_.rows().are_shown(*to) || core_.table.find(what->key)->not_ready;
  auto then = [this, what, to, is_news](const result<void>& done) {
    // Without rows, only a new version makes an older list conflict.
    if (queues_.rows().count_of(*to) == 0)
      rewrite_now(what->key);
    else if (is_news || queues_.rows().are_shown(*to))
      rewrite_soon(what->key);
    done ? conclude(what) : close(what, done);
  };
  if (writes->new_row.empty())
    return remove_rows(std::move(writes->spare_rows), then);
  core_.propose(shard_id{0},
                storage::put_resource{writes->new_row, what->request.body, 0},
                then);
}

/// Users edit a queue or exchange as they see it: with its rows in the list of
/// bindings.
result<edit> reconciler::plan_as_shown(step& what,
                                       const stored_document& current) {
  if (!current.document || what.is_binding
      || what.request.verb == object_verb::remove)
    return what.plan(current);
  auto& rows = queues_.rows();
  auto target = queues_.target_at(what.key);
  if (!target || !rows.are_shown(*target)) {
    auto planned = what.plan(current);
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
  auto planned = shown ? what.plan({&*shown, current.version}) : shown.error();
  if (!planned || planned->action != edit_action::put || what.request.dry_run)
    return planned;
  auto is_queue = target->queue.has_value();
  if (rows.are_newer_than(*target) && names_a_version(what.request)
      && binding_list_in(*shown, is_queue)
           != binding_list_in(planned->document, is_queue)) {
    rewrite_now(what.key);
    return failure{ec::conflict, "the bindings of '" + what.request.name
                                   + "' have just changed; read it again"};
  }
  what.spare_rows = rows.take_out(*target, planned->document);
  return planned;
}

/// It stops after a batch with a failure.
void reconciler::remove_rows(std::vector<std::string> keys,
                             const done_handler& then) {
  if (keys.empty())
    return then({});
  auto rest = std::make_shared<std::vector<std::string>>(std::move(keys));
  answer_counter answers{[this, rest, then](const result<void>& done) {
    done ? remove_rows(std::move(*rest), then) : then(done);
  }};
  for (size_t i = 0; i < row_removals_max && !rest->empty(); ++i) {
    core_.propose(shard_id{0}, storage::remove_resource{rest->back()},
                  answers.expect());
    rest->pop_back();
  }
  answers.close();
}

void reconciler::rewrite_now(const std::string& key) {
  rewrites_[key] = ticks;
  mark(key);
}

void reconciler::rewrite_soon(const std::string& key) {
  rewrites_.try_emplace(key, ticks + ticks_a_second);
}

/// After a failure, the next tick tries again.
void reconciler::sweep_rows() {
  if (sweeping_ || core_.table.is_reloading())
    return;
  auto keys = queues_.rows().orphans(row_removals_max);
  sweeping_ = !keys.empty();
  if (sweeping_)
    remove_rows(std::move(keys), [this](const result<void>& done) {
      sweeping_ = false;
      if (done)
        sweep_rows();
    });
}

// -- flows --------------------------------------------------------------------

/// Writes the Channels first, and then the Subscriptions. Spare parts go last,
/// when nothing sends to them any more.
void reconciler::build_flow(const std::string& key, json::object document,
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
      return x.kind->read_log
             && state_of_part(core_.table, *flow, x).phase != part_phase::done;
    };
    if (!done || std::ranges::any_of(kind->read_flow(*flow), is_lacking))
      return end(done);
    submit_all(due_parts(*kind, flow, false), clear_up);
  };
  submit_all(due_parts(*kind, flow, true), connect);
}

/// Returns the changes that the Channels need, or else the Subscriptions.
std::vector<reconciler::step_ptr>
reconciler::due_parts(const resource_kind& kind,
                      std::shared_ptr<const json::object> flow, bool of_logs) {
  std::vector<step_ptr> made;
  for (auto& x : kind.read_flow(*flow)) {
    if ((x.kind->read_log != nullptr) != of_logs
        || state_of_part(core_.table, *flow, x).phase != part_phase::due)
      continue;
    // An older leader would try to remove it, and the flow would not be ready.
    if (!core_.wiring.members.all_speak(engines_protocol))
      x.spec.erase("channelTemplate");
    auto what = std::make_shared<step>();
    what->kind = x.kind;
    what->request.is_by_administrator = is_true_at(*flow, by_administrator);
    what->key = x.kind->key(string_at(*flow, "metadata.namespace"), x.name);
    what->plan = [this, flow, part = std::move(x)](const stored_document& now) {
      return plan_part(*flow, part, now, core_.wiring.new_uid(), core_.now());
    };
    made.push_back(std::move(what));
  }
  return made;
}

// -- workloads ----------------------------------------------------------------

/// They are written before the status names them, and removed after it has
/// stopped to do so.
void reconciler::derive_objects(const std::string& key,
                                const json::object& workload, next_step then) {
  if (!core_.wiring.members.all_speak(revisions_protocol)) {
    after_upgrade_.insert(key);
    return settle(key, std::move(then));
  }
  auto changes = workloads_.changes_for(*kind_of_key(key), workload);
  std::vector<step_ptr> steps;
  for (auto& x : changes.due) {
    auto& what = *steps.emplace_back(std::make_shared<step>());
    what.key = x.first;
    what.kind = kind_of_key(x.first);
    ensure_object(x.second["metadata"]).emplace("uid", core_.wiring.new_uid());
    what.plan = [this, kind = what.kind,
                 made = std::move(x.second)](const stored_document& now) {
      return plan_derived(core_.table, *kind, made, now);
    };
  }
  auto clear_up = [this, key, spare = std::move(changes.spare), then] {
    remove_for(key, spare);
    then();
  };
  submit_all(std::move(steps), [this, key, clear_up](const result<void>& done) {
    if (!done && done.error() == ec::timeout)
      retry_.insert(key); // It is no reason to change the status.
    else if (!done)
      fail(key, done.error());
    settle(key, clear_up);
  });
}

// -- Events -------------------------------------------------------------------

void reconciler::record(const std::string& key, bool is_bad, std::string reason,
                        std::string message) {
  const auto* row = core_.table.find(key);
  if (!row || row->implied || row->deleting
      || !core_.wiring.members.all_speak(objects_protocol))
    return;
  if (auto x = events_.record(core_.table, *row->object,
                              {is_bad, std::move(reason), std::move(message)},
                              core_.now()))
    write(x->first, x->second, [](const result<void>&) {});
}

/// Records an Event when an object fails, and when it is ready again.
void reconciler::record_readiness(const std::string& key,
                                  const json::object& before,
                                  const json::object& now) {
  // A Deployment has no condition Ready.
  const auto* type = ready_in(now).empty() ? "Progressing" : "Ready";
  const auto& was = stored_condition(before, type);
  const auto& is = stored_condition(now, type);
  auto status = string_at(is, "status");
  auto is_news = string_at(was, "status") != status
                 || string_at(was, "message") != string_at(is, "message");
  // The walk-through of 2019 needs an Event to deliver, and Knative had this.
  if (status == "True" && is_news && kind_of_key(key) == &old_subscription_kind)
    record(key, false, "SubscriptionReconciled", "it gets all new events");
  if (status == "True" && string_at(was, "status") == "False")
    record(key, false, type, "it is " + ascii::lower(type) + " again");
  else if (status == "False" && is_news)
    record(key, true, std::string{string_at(is, "reason")},
           std::string{string_at(is, "message")});
}

// -- deleting -----------------------------------------------------------------

void reconciler::tear_down(const std::string& key, next_step then) {
  const auto* row = core_.table.find(key);
  auto owned = dependents_of(*row);
  if (!owned.empty()) {
    // They are marked before their owner goes, so that a crash forgets none.
    remove_all(std::move(owned), [this, key, then](result<void> done) {
      if (done)
        return complete(key, then);
      fail(key, done.error());
      then();
    });
    return;
  }
  // A namespace ends with the last object in it.
  if (row->object->kind == &namespace_kind
      && core_.table.is_used(row->object->name()))
    return then();
  auto end_step = [this, key, then](const result<void>& done) {
    if (!done)
      fail(key, done.error());
    then();
  };
  auto remove = [this, key, end_step](const result<void>& done) {
    if (!done)
      return end_step(done);
    core_.propose(shard_id{0}, storage::remove_resource{key}, end_step);
  };
  if (auto* its_runner = core_.runner_of(*row->object->kind))
    its_runner->tear_down(*row, remove);
  else
    remove({});
}

/// Returns the objects in a namespace, or those that have no other owner. It
/// leaves out objects that are being deleted, because they may wait for this
/// one.
std::vector<std::string> reconciler::dependents_of(const table_row& row) const {
  std::vector<std::string> found;
  if (row.object->kind == &namespace_kind) {
    for (const auto* kind : kinds())
      for (const auto* x : core_.table.rows(kind->key(row.object->name(), "")))
        if (!x->deleting)
          found.push_back(x->object->key);
    // Triggers then go before their Broker, and need no status about its loss.
    std::ranges::sort(found);
    return found;
  }
  auto uid = uid_in(*row.object);
  for (const auto& key : core_.table.owned_by(uid)) {
    const auto* x = core_.table.find_live(key);
    auto owned = document_in(x);
    if (x && x->object->kind && owned && can_own(*row.object, *x->object)
        && !has_other_owner(core_.table, *owned, uid))
      found.push_back(key);
  }
  return found;
}

/// Removes these objects in batches, from the last to the first. It stops after
/// a batch with a failure.
void reconciler::remove_all(std::vector<std::string> keys,
                            const done_handler& then) {
  if (keys.empty()) {
    then({});
    return;
  }
  auto left = keys.size() - std::min(keys.size(), removals_max);
  std::vector<std::string> batch(keys.begin() + static_cast<ptrdiff_t>(left),
                                 keys.end());
  keys.resize(left);
  auto rest = std::make_shared<std::vector<std::string>>(std::move(keys));
  answer_counter answers{[this, rest, then](const result<void>& done) {
    if (done)
      remove_all(std::move(*rest), then);
    else
      then(done);
  }};
  for (const auto& key : batch) {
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
    change(std::move(request), unless_gone(answers.expect()));
  }
  answers.close();
}

/// Removes these while `key` is being completed, and completes it again if that
/// fails. It does not wait, because a removal may itself wait for `key`.
void reconciler::remove_for(const std::string& key,
                            std::vector<std::string> keys) {
  remove_all(std::move(keys), [this, key](const result<void>& done) {
    if (!done)
      retry_.insert(key);
  });
}

/// Removes an owner from its dependents, so that they outlive it.
void reconciler::orphan(const std::string& owner_key, std::string_view uid,
                        const done_handler& then) {
  std::vector<step_ptr> all;
  for (const auto& key : core_.table.owned_by(uid)) {
    const auto* row = core_.table.find_live(key);
    // An owner that is among its own dependents would wait for itself.
    if (!row || !row->object->kind || key == owner_key)
      continue;
    auto what = std::make_shared<step>();
    what->key = key;
    what->kind = row->object->kind;
    what->plan = [uid = std::string{uid}](const stored_document& current) {
      return without_owner(current, uid);
    };
    all.push_back(std::move(what));
  }
  submit_all(std::move(all), then);
}

} // namespace eventd::actors
