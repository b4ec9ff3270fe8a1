// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/dependents.hpp"

#include <algorithm>
#include <set>

#include "actors/control/runner/core.hpp"
#include "actors/objects/registry/registry.hpp"

namespace eventd::actors {

namespace {

/// Without this check, a right in one namespace could delete objects in
/// another.
bool can_own(const stored_object& owner, const stored_object& dependent) {
  if (!owner.kind->is_namespaced)
    return dependent.kind->owners != owner_rule::none;
  return dependent.kind->owners == owner_rule::any
         && owner.namespace_name() == dependent.namespace_name();
}

} // namespace

bool has_other_owner(const object_table& table, const json::object& document,
                     std::string_view uid,
                     const std::set<std::string>& leaving) {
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
    if (row && !leaving.contains(row->object->key)
        && uid_in(*row->object) == string_at(owner, "uid"))
      return true;
  }
  return false;
}

std::vector<std::string> dependents_of(const object_table& table,
                                       const table_row& row,
                                       const std::set<std::string>& leaving) {
  std::vector<std::string> found;
  if (row.object->kind->contains_objects) {
    for (const auto* kind : kinds())
      for (const auto* x : table.rows(kind->key(row.object->name(), "")))
        if (!x->deleting)
          found.push_back(x->object->key);
    // Triggers then go before their Broker, and need no status about its loss.
    std::ranges::sort(found);
    return found;
  }
  auto uid = uid_in(*row.object);
  for (const auto& key : table.owned_by(uid)) {
    const auto* x = table.find_live(key);
    auto owned = document_in(x);
    if (x && x->object->kind && owned && can_own(*row.object, *x->object)
        && !has_other_owner(table, *owned, uid, leaving))
      found.push_back(key);
  }
  return found;
}

std::vector<object_ptr> with_dependents(const object_table& table,
                                        std::vector<std::string> keys) {
  std::vector<object_ptr> found;
  std::set<std::string> seen;
  for (size_t i = 0; i < keys.size(); ++i) {
    const auto* row = table.find_live(keys[i]);
    if (!row || !row->object->kind || !seen.insert(keys[i]).second)
      continue;
    found.push_back(row->object);
    for (auto& key : dependents_of(table, *row, seen))
      keys.push_back(std::move(key));
  }
  return found;
}

bool lacks_owner_or_channel(const object_table& table,
                            const resource_kind& kind,
                            const json::object& document) {
  if (!kind.needs_owner_and_channel)
    return false;
  auto manifest = kind.read_subscription(document);
  return !has_other_owner(table, document, "")
         || (manifest && !table.find_live(manifest->channel));
}

result<edit> without_owner(const stored_document& current,
                           std::string_view uid) {
  if (!current.document)
    return edit{};
  edit planned{edit_action::put, *current.document, false, {}};
  auto& meta = planned.document["metadata"].get_object();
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
  return planned;
}

} // namespace eventd::actors
