// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Carries out what an object asks for: its log, its parts, its conditions.

#include <algorithm>
#include <utility>

#include "actors/controller/flow_state.hpp"
#include "actors/controller/quotas.hpp"
#include "actors/controller/reconciler.hpp"
#include "actors/controller/type_discovery.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/status.hpp"
#include "actors/protocol/error.hpp"
#include "actors/registry/registry.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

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

} // namespace

// -- when ---------------------------------------------------------------------

void reconciler::begin() {
  for (const auto* row : core_.table.rows()) {
    const auto* kind = row->object->kind;
    if (kind
        && (row->deleting || row->not_ready || (row->log && !row->log->opened)
            || concerns_workloads(*kind) || kind->refers_to))
      dirty_.insert(row->object->key);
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
  if (ticks % (60 * ticks_a_second) == 0)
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
  auto repeats = is_due && own_url(*document, core_.wiring.services).empty();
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

} // namespace eventd::actors
