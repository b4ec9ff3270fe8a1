// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/effect_scope.hpp"

#include <vector>

#include "actors/controller/source_runner.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/rbac/rbac.hpp"

namespace eventd::actors {

namespace {

/// Adds the place where the object itself runs, if it does.
void add_runner(effect_scope& scope, const object_table& table,
                size_t shard_count, const std::string& key) {
  const auto* row = table.find(key);
  if (!row || !row->object->kind)
    return;
  const auto& x = *row->object;
  auto role = x.kind->role;
  auto document = parse_document(x.document());
  if (row->log) {
    scope.shards.insert(row->log->info.shard);
  } else if (document && role == kind_role::subscription) {
    if (auto manifest = x.kind->read_subscription(*document))
      if (const auto* log
          = table.find_log(x.namespace_name(), manifest->spec.channel))
        scope.shards.insert(log->info.shard);
  } else if (document && role == kind_role::source
             && !string_at(*document, "spec.nodeName").empty()) {
    scope.everywhere = true;
  } else if (role == kind_role::source || role == kind_role::group) {
    scope.shards.insert(home_of(x.namespace_name(), x.name(), shard_count));
  }
}

/// The keys of the objects whose work depends on this one.
std::vector<std::string> dependents_at_work(const object_table& table,
                                            const stored_object& x) {
  std::vector<std::string> found;
  auto append = [&found](const std::vector<std::string>& keys) {
    found.insert(found.end(), keys.begin(), keys.end());
  };
  if (x.kind->role == kind_role::log)
    for (const auto& key : keys_of(kind_role::log, x.namespace_name(),
                                   x.kind->run_name(x.name())))
      append(table.users_of(key));
  else
    append(table.users_of(x.key));
  if (x.kind->role == kind_role::flow)
    if (auto document = parse_document(x.document()))
      append(table.owned_by(string_at(*document, "metadata.uid")));
  return found;
}

} // namespace

void effect_scope::add(const object_table& table, size_t shard_count,
                       const std::string& key, bool is_new) {
  const auto* kind = kind_of_key(key);
  if (!kind)
    return;
  add_runner(*this, table, shard_count, key);
  if (const auto* row = table.find(key))
    for (const auto& other : dependents_at_work(table, *row->object))
      add_runner(*this, table, shard_count, other);
  // It may still run although its object is gone.
  if (!is_new && !table.find(key)
      && (kind->role == kind_role::source || kind->role == kind_role::group)) {
    stored_object named{key, kind, nullptr};
    shards.insert(home_of(named.namespace_name(), named.name(), shard_count));
  }
  if (is_new)
    everywhere = kind->group == role_kind.group || kind == &service_account_kind
                 || kind == &secret_kind;
  else if (kind->role == kind_role::nothing)
    everywhere = true;
}

} // namespace eventd::actors
