// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How an object ends: first what runs for it and what it owns, then its
// document.

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/controller/object_keeper.hpp"
#include "actors/protocol/error.hpp"

namespace eventd::actors {

namespace {

constexpr auto end_patience = std::chrono::seconds(10);

/// Of what goes with one object, so many are removed at a time.
constexpr size_t removals_max = 64;

/// Whether somebody else still owns an object.
bool has_other_owner(const object_table& table, const json::object& document,
                     std::string_view uid) {
  const auto* owners = find_path(document, "metadata.ownerReferences");
  if (!owners || !owners->is_array())
    return false;
  for (const auto& x : owners->get_array()) {
    if (!x.is_object() || string_at(x.get_object(), "uid") == uid)
      continue;
    const auto& owner = x.get_object();
    reference to{std::string{string_at(owner, "apiVersion")},
                 std::string{string_at(owner, "kind")},
                 std::string{string_at(document, "metadata.namespace")},
                 std::string{string_at(owner, "name")}};
    // Another object may have taken the owner's name.
    const auto* row = table.find_live(to);
    auto found = parse_document(row ? row->object->document() : "{}");
    if (row && found
        && string_at(*found, "metadata.uid") == string_at(owner, "uid"))
      return true;
  }
  return false;
}

/// Otherwise a right in one namespace would delete what is outside it. Anybody
/// who may create namespaces can write the object of one that is in use.
bool can_own(const stored_object& owner, const stored_object& x) {
  return x.kind->role != kind_role::space
         && (!owner.kind->is_namespaced
             || owner.namespace_name() == x.namespace_name());
}

/// The object without one of its owners.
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

void object_keeper::tear_down(const std::string& key, next_step then) {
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
  if (row->object->kind->role == kind_role::space
      && core_.table.is_used(row->object->name()))
    then(); // It ends with the last object in it.
  else if (row->log)
    close_log(key, channel_info{row->log->info}, std::move(then));
  else if (row->object->kind->role == kind_role::subscription)
    end_subscription(key, std::move(then));
  else if (row->object->kind->role == kind_role::source)
    end_source(key, std::move(then));
  else if (row->object->kind->role == kind_role::group)
    end_group(key, std::move(then));
  else
    forget(key, std::move(then));
}

/// What goes with an object: what is in a namespace, and what has no other
/// owner. What is being deleted already is left out: it may wait for this one.
std::vector<std::string>
object_keeper::dependents_of(const table_row& row) const {
  std::vector<std::string> found;
  if (row.object->kind->role == kind_role::space) {
    for (const auto& [key, x] : core_.table.rows())
      if (!x.deleting && x.object->kind
          && x.object->namespace_name() == row.object->name())
        found.push_back(key);
    return found;
  }
  auto document = parse_document(row.object->document());
  if (!document)
    return found;
  auto uid = string_at(*document, "metadata.uid");
  for (const auto& key : core_.table.owned_by(uid)) {
    const auto* x = core_.table.find_live(key);
    auto owned = x ? parse_document(x->object->document())
                   : result<json::object>{json::object{}};
    if (x && x->object->kind && owned && can_own(*row.object, *x->object)
        && !has_other_owner(core_.table, *owned, uid))
      found.push_back(key);
  }
  return found;
}

/// Removes these, some at a time, and ends with the first failure.
void object_keeper::remove_all(std::vector<std::string> keys,
                               std::function<void(result<void>)> then) {
  if (keys.empty()) {
    then({});
    return;
  }
  auto part = std::min(keys.size(), removals_max);
  struct progress {
    size_t left;
    result<void> done;
    std::vector<std::string> rest;
  };
  auto now = std::make_shared<progress>(progress{
    part, {}, {keys.begin() + static_cast<ptrdiff_t>(part), keys.end()}});
  keys.resize(part);
  auto next = [this, now, then](const result<object_response>& done) {
    if (!done && done.error() != ec::not_found)
      now->done = done.error();
    if (--now->left > 0)
      return;
    if (now->done)
      remove_all(std::move(now->rest), then);
    else
      then(now->done);
  };
  for (const auto& key : keys) {
    const auto* row = core_.table.find(key);
    if (!row) {
      next(object_response{});
      continue;
    }
    object_request request;
    request.verb = object_verb::remove;
    request.group = row->object->kind->group;
    request.version = row->object->kind->version;
    request.plural = row->object->kind->plural;
    request.namespace_name = row->object->namespace_name();
    request.name = row->object->name();
    change(std::move(request), next);
  }
}

/// Removes these while `key` is being completed, and completes it again if that
/// fails. It does not wait, because a removal may itself wait for `key`.
void object_keeper::remove_for(const std::string& key,
                               std::vector<std::string> keys) {
  remove_all(std::move(keys), [this, key](const result<void>& done) {
    if (!done)
      retry_.insert(key);
  });
}

/// Lets what an object owns live on without it.
void object_keeper::orphan(const std::string& owner_key, std::string_view uid,
                           std::function<void(result<void>)> then) {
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
  submit_all(std::move(all), std::move(then));
}

/// The log ends with the last of its objects.
void object_keeper::close_log(const std::string& key, const channel_info& info,
                              next_step then) {
  for (const auto& other :
       keys_of(kind_role::log, info.namespace_name, info.name)) {
    if (other == key)
      continue;
    if (const auto* row = core_.table.find_live(other); row && row->log) {
      forget(key, std::move(then));
      return;
    }
  }
  auto close = [this, key, info, then] {
    propose(info.shard, storage::close_channel{info.id},
            [this, key, then](result<void> done) {
              if (done)
                return forget(key, then);
              fail(key, done.error());
              then();
            });
  };
  if (info.shard.value >= core_.supervisors.size()) {
    forget(key, std::move(then));
    return;
  }
  // An answer without a value is an empty message, which a typed request's
  // continuation refuses in CAF 0.17; the untyped one takes it.
  core_.self
    ->request(caf::actor_cast<caf::actor>(core_.supervisors[info.shard.value]),
              end_patience, atom::shut_v, info.id)
    .then(alive([close] { close(); }),
          alive<const caf::error&>(
            [this, key, close, then](const caf::error& error) {
              if (from_caf(error) == ec::not_found)
                return close();
              fail(key, from_caf(error));
              then();
            }));
}

/// Ends the SUBSCRIPTION, and removes its cursor.
void object_keeper::end_subscription(const std::string& key, next_step then) {
  const auto& x = *core_.table.find(key)->object;
  auto document = parse_document(x.document());
  auto manifest = document ? x.kind->read_subscription(*document)
                           : result<subscription_manifest>{document.error()};
  const auto* log = manifest ? core_.table.find_log(x.namespace_name(),
                                                    manifest->spec.channel)
                             : nullptr;
  if (!log) {
    forget(key, std::move(then));
    return;
  }
  auto uid = manifest->spec.uid;
  auto info = log->info;
  auto remove_cursor = [this, key, uid, info, then] {
    propose(info.shard, storage::put_cursors{{{uid, info.id, ""}}},
            [this, key, then](result<void> done) {
              if (done)
                return forget(key, then);
              fail(key, done.error());
              then();
            });
  };
  core_.self
    ->request(caf::actor_cast<caf::actor>(core_.supervisors[info.shard.value]),
              end_patience, atom::unfollow_v, uid)
    .then(alive([remove_cursor] { remove_cursor(); }),
          alive<const caf::error&>(
            [this, key, remove_cursor, then](const caf::error& error) {
              if (from_caf(error) == ec::not_found)
                return remove_cursor();
              fail(key, from_caf(error));
              then();
            }));
}

/// The GROUP removes its members itself, so that it stores none afterwards.
void object_keeper::end_group(const std::string& key, next_step then) {
  core_.self
    ->request(core_.wiring.groups, end_patience, atom::call_v,
              group_request{group_verb::end, key.substr(key.find('/') + 1)})
    .then(alive<const group_answer&>(
            [this, key, then](const group_answer&) { forget(key, then); }),
          alive<const caf::error&>([this, key, then](const caf::error& why) {
            fail(key, from_caf(why));
            then();
          }));
}

void object_keeper::forget(const std::string& key, next_step then) {
  propose(shard_id{0}, storage::remove_resource{key},
          [this, key, then](result<void> done) {
            if (!done)
              fail(key, done.error());
            then();
          });
}

} // namespace eventd::actors
