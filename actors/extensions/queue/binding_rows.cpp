// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/binding_rows.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>
#include <openssl/sha.h>

#include "actors/base/object/canonical_json.hpp"
#include "actors/base/object/metadata.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/data_features.hpp"

namespace eventd::actors {

namespace {

/// A key is "bindings.eventd.dev/NAMESPACE/UID.EXCHANGE-BINDING". The last two
/// are digests, so a bind that is repeated writes the same row.
namespace row_keys {

constexpr std::string_view prefix = storage::binding_row_prefix;

std::string digest(std::string_view text, size_t bytes) {
  std::string all(SHA256_DIGEST_LENGTH, '\0');
  ::SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
           reinterpret_cast<unsigned char*>(all.data()));
  return ascii::hex(all.substr(0, bytes));
}

std::string start_of(const route_target& to, std::string_view exchange) {
  return std::string{prefix} + to.namespace_name + '/' + to.uid + '.'
         + digest(exchange, 4) + '-';
}

std::string of(const route_target& to, const queue_binding& binding) {
  return start_of(to, binding.exchange)
         + digest(canonical_json(binding_to_json(binding)), 16);
}

std::string space_in(std::string_view key) {
  return std::string{key.substr(prefix.size(), key.rfind('/') - prefix.size())};
}

std::string owner_in(std::string_view key) {
  key.remove_prefix(key.rfind('/') + 1);
  return std::string{key.substr(0, key.rfind('.'))};
}

} // namespace row_keys

/// Returns as how many rows a binding counts.
size_t weight_of_binding(const queue_binding& x, size_t bytes) {
  return 1 + bytes / 256 + x.arguments.size() / 8;
}

void add_to_count(std::map<std::string, size_t>& counts,
                  const std::string& name, size_t amount) {
  if ((counts[name] += amount) == 0)
    counts.erase(name);
}

} // namespace

bool binding_rows::is_row(std::string_view key) {
  return key.starts_with(row_keys::prefix);
}

const binding_rows::row_group*
binding_rows::group_of(std::string_view uid) const {
  auto found = groups_.find(uid);
  return found == groups_.end() ? nullptr : &found->second;
}

// -- changes from the log -----------------------------------------------------

void binding_rows::count(std::string_view key, row_group& group, const row& x,
                         int step) {
  auto weight = weight_of_binding(*x.binding, x.bytes) * step;
  weight_ += weight;
  add_to_count(weights_, row_keys::space_in(key), weight);
  add_to_count(group.exchanges, x.binding->exchange, step);
  group.bytes += x.bytes * step;
  group.shown = nullptr;
}

bool binding_rows::put(const std::string& key, std::string_view text,
                       uint64_t version) {
  auto binding = parse_binding(text);
  if (!binding)
    return false;
  auto uid = row_keys::owner_in(key);
  auto& group = groups_[uid];
  group.version = std::max(group.version, version);
  auto& x = group.rows[key];
  x.version = version;
  x.reload = reloads_;
  if (x.binding)
    return true;
  x.binding = std::make_shared<const queue_binding>(std::move(*binding));
  x.bytes = text.size() + 1; // With its comma in a list.
  count(key, group, x, 1);
  if (!routes_.add_row(uid, x.binding))
    orphaned_.insert(uid);
  return true;
}

void binding_rows::remove(const std::string& key, uint64_t version) {
  auto found = groups_.find(row_keys::owner_in(key));
  if (found == groups_.end())
    return;
  auto& [uid, group] = *found;
  auto gone = group.rows.extract(key);
  if (!gone)
    return;
  group.version = std::max(group.version, version);
  count(key, group, gone.mapped(), -1);
  routes_.remove_row(uid, gone.mapped().binding);
  if (!group.rows.empty())
    return;
  orphaned_.erase(uid);
  groups_.erase(found);
}

/// It takes one row at a time, so that messages are routed in between.
void binding_rows::replace(const target_ptr& before, const target_ptr& after) {
  if (const auto* group = before ? group_of(before->uid) : nullptr;
      group && (!after || after->uid != before->uid)) {
    for (const auto& [key, x] : group->rows)
      routes_.remove_row(before->uid, x.binding);
    orphaned_.insert(before->uid);
  }
  routes_.replace(before, after);
  if (after && orphaned_.erase(after->uid) > 0)
    for (const auto& [key, x] : groups_.at(after->uid).rows)
      routes_.add_row(after->uid, x.binding);
}

void binding_rows::end_reload() {
  std::vector<std::string> stale;
  for (const auto& [uid, group] : groups_)
    for (const auto& [key, x] : group.rows)
      if (x.reload != reloads_)
        stale.push_back(key);
  for (const auto& key : stale)
    remove(key, 0);
}

// -- for readers --------------------------------------------------------------

bool binding_rows::are_shown(const route_target& x) const {
  const auto* group = group_of(x.uid);
  return group
         && x.spec().bindings.size() + group->rows.size()
              <= limits::bindings_max
         && x.object->document().size() + group->bytes
              <= (x.queue ? limits::manifest_bytes_max : annotations_bytes_max);
}

object_ptr binding_rows::shown(const route_target& x,
                               const object_ptr& version) {
  if (!are_shown(x))
    return version;
  auto& group = groups_.at(x.uid);
  if (group.shown && group.shown->version == version->version)
    return group.shown;
  auto document = parse_document(version->document());
  if (!document || string_at(*document, "metadata.uid") != x.uid)
    return version;
  auto is_newest = version->version == x.object->version;
  std::multimap<uint64_t, const queue_binding*> by_age;
  for (const auto& [key, each] : group.rows)
    if (is_newest || each.version < version->version)
      by_age.emplace(each.version, each.binding.get());
  if (by_age.empty())
    return version;
  auto list = binding_list_in(*document, x.queue.has_value());
  for (const auto& [age, binding] : by_age)
    list.push_back(binding_to_json(*binding));
  set_binding_list(*document, x.queue.has_value(), std::move(list));
  auto whole = std::make_shared<stored_object>(*version);
  whole->text = std::make_shared<const std::string>(json::serialize(*document));
  if (is_newest)
    group.shown = whole;
  return whole;
}

std::vector<std::string>
binding_rows::exchanges_of(std::string_view uid) const {
  std::vector<std::string> names;
  if (const auto* group = group_of(uid))
    for (const auto& [name, rows] : group->exchanges)
      names.push_back(name);
  return names;
}

// -- for the leader -----------------------------------------------------------

result<void> binding_rows::check_room(const route_target& to,
                                      size_t weight) const {
  auto check
    = [&](const std::string& who, size_t used, size_t most) -> result<void> {
    most -= to.is_tap() ? limits::binding_rows_reserve : 0;
    if (used + weight <= most)
      return {};
    return failure{ec::invalid_resource,
                   who + " may have at most " + std::to_string(most)
                     + " bindings, and a large one counts as several; remove "
                       "some first"};
  };
  auto own = weights_.find(to.namespace_name);
  auto ok = check("the namespace " + to.namespace_name,
                  own == weights_.end() ? 0 : own->second,
                  limits::namespace_binding_rows_max);
  return ok
           ? check("all namespaces together", weight_, limits::binding_rows_max)
           : ok;
}

result<binding_writes> binding_rows::plan(const route_target& to,
                                          const object_request& request,
                                          bool all_know_rows) const {
  auto verb = binding_verb_of(request).value();
  auto binding = parse_binding(request.body);
  if (!binding && verb == binding_verb::bind)
    return binding.error();
  if (!binding || request.uid != to.uid)
    return binding_writes{};
  binding_change change{verb, std::move(*binding)};
  auto key = verb == binding_verb::unbind_all
               ? row_keys::start_of(to, change.binding.exchange)
               : row_keys::of(to, change.binding);
  std::vector<std::string> found;
  const auto* group = group_of(to.uid);
  if (group)
    for (auto i = group->rows.lower_bound(key);
         i != group->rows.end() && i->first.starts_with(key); ++i)
      if (change.concerns(*i->second.binding))
        found.push_back(i->first);
  if (verb != binding_verb::bind)
    return binding_writes{.spare_rows = std::move(found),
                          .patch = change.changes_list_of(to)
                                     ? std::optional{change.as_patch(to)}
                                     : std::nullopt};
  if (!found.empty() || !change.changes_list_of(to))
    return binding_writes{};
  auto is_short = to.spec().bindings.size() < limits::listed_bindings_max
                  && to.object->document().size() + request.body.size()
                       < limits::listed_bindings_bytes_max;
  if (!group && (is_short || !all_know_rows))
    return binding_writes{.patch = change.as_patch(to)};
  auto weight = weight_of_binding(change.binding, request.body.size() + 1);
  EVENTD_TRY(check_room(to, weight));
  return binding_writes{.new_row = std::move(key)};
}

std::vector<std::string> binding_rows::take_out(const route_target& x,
                                                json::object& document) const {
  const auto& rows = groups_.at(x.uid).rows;
  auto list = binding_list_in(document, x.queue.has_value());
  auto all = read_bindings(list, "");
  std::set<std::string> kept;
  json::array rest;
  for (size_t i = 0; all && i < list.size(); ++i)
    if (auto key = row_keys::of(x, (*all)[i]); rows.contains(key))
      kept.insert(std::move(key));
    else
      rest.push_back(std::move(list[i]));
  if (!kept.empty())
    set_binding_list(document, x.queue.has_value(), std::move(rest));
  std::vector<std::string> spare;
  for (const auto& [key, each] : rows)
    if (!kept.contains(key))
      spare.push_back(key);
  return spare;
}

bool binding_rows::are_newer_than(const route_target& x) const {
  const auto* group = group_of(x.uid);
  return group && group->version > x.object->version;
}

std::vector<std::string> binding_rows::orphans(size_t most) const {
  std::vector<std::string> keys;
  for (const auto& uid : orphaned_)
    for (const auto& [key, x] : groups_.at(uid).rows) {
      if (keys.size() == most)
        return keys;
      keys.push_back(key);
    }
  return keys;
}

} // namespace eventd::actors
