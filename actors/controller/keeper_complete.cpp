// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How an object becomes true: its log is opened, its conditions are written.

#include <algorithm>
#include <utility>

#include "actors/controller/object_keeper.hpp"
#include "actors/controller/status.hpp"
#include "actors/controller/type_spotter.hpp"
#include "actors/protocol/error.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

bool is_ready(const json::object& document) {
  const auto& ready = ready_in(object_at(document, "status"));
  return ready.empty() || string_at(ready, "status") == "True";
}

} // namespace

// -- when ---------------------------------------------------------------------

void object_keeper::begin() {
  for (const auto& [key, row] : core_.table.rows()) {
    if (!row.object->kind || row.implied)
      continue;
    auto document = parse_document(row.object->document());
    if (row.deleting || (row.log && !row.log->opened)
        || row.object->kind->refers_to || (document && !is_ready(*document)))
      dirty_.insert(key);
  }
  pump();
}

void object_keeper::changed(const stored_object& x) {
  if (!x.kind)
    return;
  if (!core_.table.find(x.key))
    forget_reports(x);
  // A namespace that is being deleted waits for what is in it.
  for (const auto* kind : kinds())
    if (kind->role == kind_role::space && !core_.table.find(x.key))
      if (auto key = kind->key("", x.namespace_name());
          core_.table.find(key) && core_.table.find(key)->deleting)
        mark(key);
  if (x.kind->role != kind_role::log) {
    for (const auto& key : core_.table.users_of(x.key))
      mark(key);
  } else {
    for (const auto& log : keys_of(kind_role::log, x.namespace_name(),
                                   x.kind->run_name(x.name())))
      for (const auto& key : core_.table.users_of(log))
        mark(key);
  }
  pump();
}

void object_keeper::mark(const std::string& key) {
  if (auto found = work_.find(key); found != work_.end() && found->second.busy)
    found->second.stale = true;
  else
    dirty_.insert(key);
}

void object_keeper::pump() {
  // What ends at once must not call itself through `finish`: the stack would
  // grow with the number of objects.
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

void object_keeper::tick() {
  auto slow = ++ticks_ % keeper_ticks_a_second == 0;
  for (auto& [key, left] : starting_)
    if (left > 0 && --left == 0)
      mark(key); // Its status says now that it is starting.
  auto hurries = std::ranges::any_of(
    starting_, [](const auto& x) { return x.second > 0; });
  if (slow || hurries)
    poll();
  for (const auto& what : std::exchange(unconfirmed_, {}))
    conclude(what);
  if (slow)
    for (const auto& key : std::exchange(retry_, {}))
      mark(key);
  if (ticks_ % (60 * keeper_ticks_a_second) == 0)
    forget_stories();
  pump();
}

void object_keeper::fail(const std::string& key, const failure& why) {
  auto& problem = work_[key].problem.emplace(why);
  if (problem.detail.empty())
    problem.detail = name_of(why.code);
  retry_.insert(key);
}

// -- completing ---------------------------------------------------------------

void object_keeper::complete(const std::string& key, next_step then) {
  work_[key].problem.reset();
  const auto* row = core_.table.find(key);
  if (!row || !row->object->kind || row->implied) {
    then();
    return;
  }
  auto document = parse_document(row->object->document());
  const auto& kind = *row->object->kind;
  auto is_live = document && !row->deleting;
  if (is_live && is_stray_type(core_.table, kind, *document))
    remove_for(key, {key}); // It begins when this step has ended.
  if (row->deleting && document && !has_finalizers(*document))
    tear_down(key, std::move(then));
  else if (row->log && !row->log->opened)
    open_log(key, *row->log, std::move(then));
  else if (is_live && kind.role == kind_role::flow)
    build_flow(key, std::move(*document), std::move(then));
  else
    settle(key, std::move(then));
}

void object_keeper::open_log(const std::string& key, const log_part& log,
                             next_step then) {
  const auto& x = log.info;
  storage::open_channel open{x.id, x.epoch, x.namespace_name, x.name,
                             x.in_memory};
  propose(x.shard, open, [this, key, then](result<void> done) {
    if (!done) {
      fail(key, done.error());
      settle(key, then);
      return;
    }
    const auto* row = core_.table.find(key);
    auto document = row ? parse_document(row->object->document())
                        : result<json::object>{json::object{}};
    if (!row || !document) {
      then();
      return;
    }
    auto& status = (*document)["status"].get_object();
    status["eventd"].get_object()["opened"] = true;
    status
      = status_now(*row->object->kind, *document, generation_of(*document));
    write(key, *document, [this, key, then](result<void> written) {
      if (!written)
        fail(key, written.error());
      then();
    });
  });
}

/// Writes the status, if it is not what is stored.
void object_keeper::settle(const std::string& key, next_step then) {
  const auto* row = core_.table.find(key);
  auto document = row ? parse_document(row->object->document())
                      : result<json::object>{json::object{}};
  if (!row || !document) {
    then();
    return;
  }
  const auto& kind = *row->object->kind;
  auto status = status_now(kind, *document, generation_of(*document));
  if (status.empty() || object_at(*document, "status") == status) {
    then();
    return;
  }
  // A start will change it again at once.
  if (auto found = starting_.find(key);
      found != starting_.end() && found->second > 0) {
    then();
    return;
  }
  tell_readiness(key, object_at(*document, "status"), status);
  (*document)["status"] = std::move(status);
  write(key, *document, [this, key, then](result<void> done) {
    if (!done)
      retry_.insert(key);
    then();
  });
}

// -- Events -------------------------------------------------------------------

void object_keeper::tell(const std::string& key, const story& what) {
  const auto* row = core_.table.find(key);
  if (!row || row->implied || row->deleting
      || !core_.wiring.members.all_speak(objects_protocol))
    return;
  if (auto x = stories_.tell(core_.table, *row->object, what, core_.now()))
    write(x->first, x->second, [](const result<void>&) {});
}

/// Why an object is not ready, and that it is ready again.
void object_keeper::tell_readiness(const std::string& key,
                                   const json::object& before,
                                   const json::object& now) {
  const auto& was = ready_in(before);
  const auto& is = ready_in(now);
  auto status = string_at(is, "status");
  auto is_news = string_at(was, "status") != status
                 || string_at(was, "message") != string_at(is, "message");
  if (status == "True" && string_at(was, "status") == "False")
    tell(key, {false, "Ready", "it is ready again"});
  else if (status == "False" && is_news)
    tell(key, {true, std::string{string_at(is, "reason")},
               std::string{string_at(is, "message")}});
}

void object_keeper::forget_stories() {
  for (const auto& key : stories_.outdated(core_.table, core_.now()))
    propose(shard_id{0}, storage::remove_resource{key},
            [](const result<void>&) {});
}

} // namespace eventd::actors
