// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Deletes an object: first what it owns and what runs for it, then its
// document.

#include <algorithm>
#include <memory>
#include <utility>

#include "actors/controller/reconciler.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/registry/registry.hpp"

namespace eventd::actors {

namespace {

/// How many dependents of one object are removed at a time.
constexpr size_t removals_max = 64;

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
