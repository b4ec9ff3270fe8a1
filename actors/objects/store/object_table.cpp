// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/object_table.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/sink.hpp"
#include "actors/kind/status.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit.hpp"

namespace eventd::actors {

namespace {

void add_target(std::vector<std::string>& out, const reference& to) {
  if (const auto* kind = kind_of_manifest(to.api_version, to.kind))
    out.push_back(
      kind->key(kind->is_namespaced ? to.namespace_name : "", to.name));
}

void add_target(std::vector<std::string>& out,
                const std::optional<destination>& to) {
  if (to && to->ref)
    add_target(out, *to->ref);
}

/// What an object refers to, whether it exists or not.
struct object_targets {
  std::vector<std::string> keys;
  std::string log; ///< See `table_row::follows`.
};

object_targets targets_of(const resource_kind* kind,
                          const json::object& document) {
  object_targets made;
  auto& found = made.keys;
  if (kind && kind->read_log) {
    if (auto x = kind->read_log(document))
      add_target(found, x->delivery.dead_letter);
  } else if (kind && kind->read_subscription) {
    if (auto x = kind->read_subscription(document)) {
      made.log = x->spec.channel;
      add_target(found, x->channel);
      add_target(found, x->subscriber);
      add_target(found, x->reply);
      if (x->dependency)
        add_target(found, *x->dependency);
      add_target(found, x->delivery.dead_letter);
    }
  } else if (kind && kind->role == kind_role::source) {
    if (auto x = read_sink(document))
      add_target(found, x->sink);
  }
  if (kind && kind->refers_to)
    for (const auto& x : kind->refers_to(document))
      add_target(found, x);
  return made;
}

std::vector<std::string> owners_of(const json::object& document) {
  std::vector<std::string> found;
  for (const auto* x : objects_at(document, "metadata.ownerReferences"))
    if (auto uid = string_at(*x, "uid"); !uid.empty())
      found.emplace_back(uid);
  return found;
}

/// Returns the document for a namespace that nobody has created.
std::string space_document(std::string_view name) {
  return json::serialize(
    json::object{{"apiVersion", namespace_kind.api_version()},
                 {"kind", namespace_kind.name},
                 {"metadata",
                  {{"name", name},
                   {"uid", "namespace-" + std::string{name}},
                   {"labels", {{"kubernetes.io/metadata.name", name}}}}},
                 {"status", {{"phase", "Active"}}}});
}

std::string_view key_of_row(const table_row* x) {
  return x->object->key;
}

std::vector<std::string> second_of(const auto& index, std::string_view first,
                                   std::string_view prefix, size_t most) {
  std::vector<std::string> found;
  for (auto i = index.lower_bound({std::string{first}, std::string{prefix}});
       i != index.end() && i->first == first && i->second.starts_with(prefix)
       && found.size() < most;
       ++i)
    found.push_back(i->second);
  return found;
}

} // namespace

bool matches(const object_query& what, const stored_object& x) {
  // A watch without a kind covers all kinds that this version knows.
  return (what.kind ? x.kind == what.kind : x.kind != nullptr)
         && (what.namespace_name.empty()
             || x.namespace_name() == what.namespace_name)
         && (what.name.empty() || x.name() == what.name);
}

object_table::object_table() {
  // "default" always exists, because requests without a namespace use it.
  spaces_used_["default"] = 1;
  imply_space("default", 0);
}

// -- changes from the log -----------------------------------------------------

table_row object_table::put(const std::string& key,
                            std::shared_ptr<const std::string> document,
                            uint64_t version) {
  stale_.erase(key);
  if (const auto* known = find(key);
      known && !known->implied && known->object->version == version)
    return {};
  auto parsed = parse_document(*document);
  if (!parsed)
    return {}; // It stays in the log, and the caller reports it.
  auto x = std::make_shared<stored_object>();
  x->key = key;
  x->kind = kind_of_key(key);
  x->text = std::move(document);
  x->version = version;
  table_row row;
  row.deleting = is_deleting(*parsed);
  row.is_held = row.deleting && has_finalizers(*parsed);
  const auto& ready = ready_in(object_at(*parsed, "status"));
  // A job that has ended needs no help, and a Service speaks for its Revisions.
  row.not_ready = !ready.empty() && string_at(ready, "status") != "True"
                  && string_at(ready, "reason") != "PodCompleted"
                  && string_at(ready, "reason") != "PodFailed"
                  && !(x->kind && x->kind->is_derived && x->kind->group != ""
                       && !x->kind->read_subscription);
  row.log = log_of(*x, *parsed);
  row.object = x;
  auto targets = targets_of(x->kind, *parsed);
  row.follows = std::move(targets.log);
  auto health = health_of(*x, *parsed, row.log.get());
  auto before = set(key, std::move(row), version);
  if (health && !is_deleting(*parsed))
    engines_[key] = std::move(*health);
  for (auto& target : targets.keys)
    users_.emplace(std::move(target), key);
  for (auto& uid : owners_of(*parsed))
    owned_.emplace(std::move(uid), key);
  return before;
}

/// Replaces the row of a key, or removes it if `row` has no object.
table_row object_table::set(const std::string& key, table_row row,
                            uint64_t version) {
  newest_ = std::max(newest_, version);
  if (!reloading_)
    version_ = newest_;
  count_kind(row, 1);
  table_row before;
  auto after = row.object;
  auto rank
    = std::ranges::lower_bound(sorted_, std::string_view{key}, {}, key_of_row);
  if (auto place = rows_.find(key); place != rows_.end()) {
    before = std::exchange(place->second, std::move(row));
    leave(*before.object);
    count_kind(before, -1);
    if (!after) {
      sorted_.erase(rank);
      rows_.erase(place);
    }
  } else if (after) {
    sorted_.insert(rank, &rows_.emplace(key, std::move(row)).first->second);
  }
  if (after || before.object)
    remember({before.object, after, version});
  if (!after != !before.object)
    count_space(after ? *after : *before.object, !!after, version);
  return before;
}

table_row object_table::remove(const std::string& key, uint64_t version) {
  auto before = set(key, {}, version);
  // A namespace exists as long as it is in use.
  if (before.object && before.object->kind == &namespace_kind
      && spaces_used_.contains(before.object->name()))
    imply_space(before.object->name(), version);
  return before;
}

void object_table::leave(const stored_object& x) {
  engines_.erase(x.key);
  auto document = parse_document(x.document());
  if (!document)
    return;
  auto targets = targets_of(x.kind, *document);
  for (auto& target : targets.keys)
    users_.erase({std::move(target), x.key});
  for (auto& uid : owners_of(*document))
    owned_.erase({std::move(uid), x.key});
}

void object_table::count_kind(const table_row& row, int step) {
  const auto* kind = row.object ? row.object->kind : nullptr;
  if (!kind)
    return;
  auto& total = kinds_.try_emplace(kind, kind_count{kind->group, kind->name})
                  .first->second;
  total.all += step;
  total.not_ready += row.not_ready ? step : 0;
}

void object_table::imply_space(std::string_view name, uint64_t version) {
  auto x = std::make_shared<stored_object>();
  x->key = namespace_kind.key("", name);
  x->kind = &namespace_kind;
  x->text = std::make_shared<const std::string>(space_document(name));
  x->version = version;
  table_row row;
  row.implied = true;
  row.object = x;
  set(x->key, std::move(row), version);
}

/// Adds an implied namespace with its first object, and removes it with the
/// last one.
void object_table::count_space(const stored_object& x, bool came,
                               uint64_t version) {
  std::string name{x.namespace_name()};
  if (name.empty() || !x.kind)
    return;
  auto& used = spaces_used_[name];
  used += came ? 1 : -1;
  const auto* row = find(namespace_kind.key("", name));
  if (used > 0 && !row)
    imply_space(name, version);
  if (used > 0)
    return;
  spaces_used_.erase(name);
  if (row && row->implied)
    set(std::string{row->object->key}, {}, version);
}

void object_table::remember(object_change x) {
  if (reloading_)
    return;
  changes_bytes_ += x.before ? x.before->text->size() : 0;
  changes_.push_back(std::move(x));
  while (changes_.size() > limits::object_changes_max
         || changes_bytes_ > limits::object_changes_bytes_max) {
    const auto& oldest = changes_.front();
    changes_bytes_ -= oldest.before ? oldest.before->text->size() : 0;
    forgotten_ = oldest.version;
    changes_.pop_front();
  }
}

void object_table::begin_reload() {
  reloading_ = true;
  // Implied namespaces are not in the log.
  for (const auto& [key, row] : rows_)
    if (!row.implied)
      stale_.insert(key);
}

std::vector<table_row> object_table::end_reload() {
  std::vector<table_row> gone;
  for (const auto& key : std::exchange(stale_, {}))
    gone.push_back(remove(key, newest_));
  reloading_ = false;
  version_ = newest_;
  changes_.clear();
  changes_bytes_ = 0;
  forgotten_ = version_;
  return gone;
}

// -- one object ---------------------------------------------------------------

const table_row* object_table::find(std::string_view key) const {
  auto i = rows_.find(key);
  return i == rows_.end() ? nullptr : &i->second;
}

const table_row* object_table::find_live(const reference& to) const {
  const auto* kind = kind_of_manifest(to.api_version, to.kind);
  if (!kind)
    return nullptr;
  const auto* row = find_live(
    kind->key(kind->is_namespaced ? to.namespace_name : "", to.name));
  if (row || kind->role != kind_role::log || kind->group != channel_kind.group)
    return row;
  // Knative makes a channel of the same name from a Channel's template.
  row = find_live(channel_kind.key(to.namespace_name, to.name));
  auto channel = parse_document(row ? row->object->document() : "{}");
  return channel && string_at(*channel, "spec.channelTemplate.kind") == to.kind
           ? row
           : nullptr;
}

const log_part* object_table::find_log(std::string_view namespace_name,
                                       std::string_view name) const {
  const log_part* best = nullptr;
  for (const auto& key : keys_of(kind_role::log, namespace_name, name)) {
    const auto* row = find_live(key);
    if (row && row->log && (!best || row->log->rank < best->rank))
      best = row->log.get();
  }
  return best;
}

const log_part* object_table::find_readable_log(std::string_view namespace_name,
                                                std::string_view name) const {
  if (const auto* log = find_log(namespace_name, name))
    return log;
  for (const auto& key : keys_of(kind_role::log, namespace_name, name))
    if (const auto* row = find(key);
        row && row->is_held && row->log && !row->log->engine)
      return row->log.get();
  return nullptr;
}

// -- many ---------------------------------------------------------------------

std::span<const table_row* const>
object_table::rows(std::string_view prefix) const {
  auto head = [&](auto* x) { return key_of_row(x).substr(0, prefix.size()); };
  return {std::ranges::lower_bound(sorted_, prefix, {}, head),
          std::ranges::upper_bound(sorted_, prefix, {}, head)};
}

object_list object_table::page(const object_query& what) const {
  object_list made{{}, version_, {}};
  // A single object is looked up directly.
  if (!what.name.empty()
      && (!what.namespace_name.empty() || !what.kind->is_namespaced)) {
    if (const auto* row = find(what.kind->key(what.namespace_name, what.name)))
      made.objects.push_back(row->object);
    return made;
  }
  auto prefix = what.kind->key_prefix();
  auto all = rows(
    what.namespace_name.empty() ? prefix : prefix + what.namespace_name + '/');
  auto next = std::ranges::upper_bound(
    all, std::string_view{prefix += what.after}, {}, key_of_row);
  // The rest can be counted only if all of it matches.
  auto most = what.limit == 0 || !what.name.empty() ? UINT64_MAX : what.limit;
  for (; next != all.end() && made.objects.size() < most; ++next)
    if (matches(what, *(*next)->object))
      made.objects.push_back((*next)->object);
  made.remaining = all.end() - next;
  return made;
}

result<object_changes> object_table::changes_after(const object_query& what,
                                                   uint64_t version) const {
  if (version < forgotten_)
    return failure{ec::offset_trimmed,
                   "resourceVersion " + std::to_string(version)
                     + " is too old: this node remembers changes from "
                     + std::to_string(forgotten_) + " on; list again"};
  object_changes made;
  auto next
    = std::ranges::upper_bound(changes_, version, {}, &object_change::version);
  for (; next != changes_.end(); ++next) {
    // The changes of one log entry always stay in the same answer.
    if (made.changes.size() >= limits::watched_changes_max
        && next->version != made.version)
      return made;
    if (matches(what, next->after ? *next->after : *next->before))
      made.changes.push_back(*next);
    made.version = next->version;
  }
  made.version = std::max(version, version_);
  return made;
}

size_t object_table::count(const resource_kind* kind,
                           std::string_view space) const {
  if (kind)
    return rows(kind->key(space, "")).size();
  auto found = spaces_used_.find(space);
  return found == spaces_used_.end()
           ? 0
           : found->second - (space == "default" ? 1 : 0);
}

std::vector<kind_count> object_table::kind_counts() const {
  std::vector<kind_count> made;
  for (const auto* kind : kinds())
    if (auto found = kinds_.find(kind); found != kinds_.end())
      made.push_back(found->second);
  return made;
}

std::vector<std::string> object_table::users_of(std::string_view key,
                                                std::string_view prefix,
                                                size_t most) const {
  return second_of(users_, key, prefix, most);
}

std::vector<std::string> object_table::owned_by(std::string_view uid) const {
  return second_of(owned_, uid, {}, SIZE_MAX);
}

} // namespace eventd::actors
