// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/topology.hpp"

#include <algorithm>
#include <mutex>

#include <boost/json/serialize.hpp>

#include "actors/base/object/canonical_json.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "actors/extensions/queue/message.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr std::string_view loss_mark = "queue.eventd.dev/lost";

object_request request_about(const stored_object& x, object_verb verb) {
  object_request made;
  made.verb = verb;
  made.group = x.kind->group;
  made.version = x.kind->version;
  made.plural = x.kind->plural;
  made.namespace_name = x.namespace_name();
  made.name = x.name();
  return made;
}

void drop_repeats(std::vector<target_ptr>& all) {
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
}

} // namespace

const std::string* route_target::alternate() const {
  if (!exchange)
    return nullptr;
  const auto& name = exchange->alternate || !policies.policy
                       ? exchange->alternate
                       : policies.policy->alternate;
  return name ? &*name : nullptr;
}

target_ptr with_policies(const route_target& x, policy_choice chosen) {
  auto copy = x;
  if (copy.queue)
    copy.queue->rules = rules_with(*copy.queue, chosen);
  copy.policies = std::move(chosen);
  return std::make_shared<route_target>(std::move(copy));
}

target_ptr read_target(const object_ptr& x, const target_ptr& before) {
  if (x->kind != &queue_kind && !may_be_exchange(*x))
    return nullptr;
  auto document = parse_document(x->document());
  if (!document)
    return nullptr;
  auto made = std::make_shared<route_target>();
  if (x->kind == &queue_kind) {
    if (auto spec = read_queue(*document))
      made->queue = std::move(*spec);
  } else if (auto spec = read_exchange(*document)) {
    made->exchange = std::move(*spec);
  }
  made->object = x;
  made->uid = string_at(*document, "metadata.uid");
  made->namespace_name = x->namespace_name();
  made->log_key = run_key(*x->kind, x->namespace_name(), x->name());
  made->channel = channel_id{number_at(*document, "status.eventd.id")};
  made->shard = shard_id{number_at(*document, "status.eventd.shard")};
  if (made->node() != 0) {
    made->loss = before && before->loss && before->uid == made->uid
                   ? before->loss
                   : std::make_shared<std::atomic<bool>>();
    made->has_loss_mark = annotation_of(*document, loss_mark) == "true";
    if (made->has_loss_mark)
      *made->loss = true;
  }
  return made->queue || made->exchange ? made : nullptr;
}

object_request patch_of(const stored_object& x, const json::object& patch) {
  auto made = request_about(x, object_verb::patch);
  made.patch = patch_kind::merge;
  made.body = json::serialize(patch);
  made.version_wanted = std::to_string(x.version);
  return made;
}

object_request loss_mark_of(const route_target& x) {
  json::object patch;
  auto& notes = ensure_object(ensure_object(patch["metadata"])["annotations"]);
  notes[loss_mark] = "true";
  return patch_of(*x.object, patch);
}

object_request removal_of(const route_target& x) {
  if (x.exchange && !x.exchange->owns_channel) {
    json::object patch;
    ensure_object(patch["metadata"])["annotations"]
      = exchange_annotations(nullptr);
    return patch_of(*x.object, patch);
  }
  auto made = request_about(*x.object, object_verb::remove);
  made.uid = x.uid;
  return made;
}

// -- the table ----------------------------------------------------------------

size_t route_destination::by_value::operator()(const binding_ptr& x) const {
  return std::hash<std::string>{}(x->key + canonical_json(x->arguments));
}

void topology::link(route_destination& to, const binding_ptr& binding) {
  full_name name{to.target->namespace_name, binding->exchange};
  auto from = sources_.find(name);
  if (from == sources_.end()) {
    auto exchange = find_exchange(name);
    route_index index{exchange ? exchange->exchange.value().type
                               : exchange_type::fanout};
    from = sources_.emplace(name, source{std::move(index)}).first;
  }
  if (!to.target->is_tap() && from->second.users.insert(&to).second)
    abandoned_.erase(find_exchange(name));
  from->second.index.add(*binding, &to);
  from->second.bound.insert(&to);
  to.bindings[binding->exchange].insert(binding);
}

void topology::unlink(route_destination& to, const binding_ptr& binding) {
  full_name name{to.target->namespace_name, binding->exchange};
  auto from = sources_.find(name);
  auto own = to.bindings.find(binding->exchange);
  EVENTD_ASSERT(from != sources_.end() && own != to.bindings.end());
  from->second.index.remove(*binding, &to);
  own->second.erase(own->second.find(binding));
  if (!own->second.empty())
    return;
  to.bindings.erase(own);
  from->second.bound.erase(&to);
  auto was_last
    = from->second.users.erase(&to) > 0 && from->second.users.empty();
  if (from->second.bound.empty())
    sources_.erase(from);
  if (auto exchange = was_last ? find_exchange(name) : nullptr;
      exchange && exchange->spec().goes_when_deserted())
    abandoned_.emplace(exchange, to.target->is_lost() ? rebind_wait_ms : 0);
}

/// A manifest can change the type of an exchange, or come after its bindings.
void topology::reindex(full_name name) {
  auto from = sources_.find(name);
  auto exchange = find_exchange(name);
  if (from == sources_.end() || !exchange
      || from->second.index.type() == exchange->exchange.value().type)
    return;
  from->second.index = route_index{exchange->exchange.value().type};
  for (const auto* to : from->second.bound)
    for (const auto& binding : to->bindings.at(from->first.second))
      from->second.index.add(*binding, to);
}

void topology::replace(const target_ptr& before, const target_ptr& after) {
  std::lock_guard guard{mutex_};
  ++version_;
  auto stays = before && after && after->uid == before->uid;
  if (before) {
    (before->queue ? queues_ : exchanges_)
      .erase({before->namespace_name, before->spec().name});
    if (const auto* other = before->alternate())
      alternates_.erase({{before->namespace_name, *other}, before});
    if (auto old = abandoned_.extract(before);
        old && stays && after->spec().goes_when_deserted())
      abandoned_.emplace(after, old.mapped());
    auto& to = by_uid_.at(before->uid);
    for (const auto& x : before->spec().bindings)
      unlink(to, {before, &x});
    EVENTD_ASSERT(stays || to.bindings.empty());
    if (!stays)
      by_uid_.erase(before->uid);
  }
  if (after) {
    (after->queue ? queues_ : exchanges_)
      .emplace(full_name{after->namespace_name, after->spec().name}, after);
    if (const auto* other = after->alternate())
      alternates_.insert({{after->namespace_name, *other}, after});
    auto& to = by_uid_[after->uid];
    to.target = after;
    for (const auto& x : after->spec().bindings)
      link(to, {after, &x});
  }
  for (const auto& x : {before, after})
    if (x && x->exchange)
      reindex({x->namespace_name, x->spec().name});
}

bool topology::add_row(std::string_view uid, const binding_ptr& binding) {
  std::lock_guard guard{mutex_};
  ++version_;
  auto to = by_uid_.find(uid);
  if (to == by_uid_.end())
    return false;
  link(to->second, binding);
  ++to->second.rows;
  return true;
}

bool topology::remove_row(std::string_view uid, const binding_ptr& binding) {
  std::lock_guard guard{mutex_};
  ++version_;
  auto to = by_uid_.find(uid);
  if (to == by_uid_.end())
    return false;
  unlink(to->second, binding);
  --to->second.rows;
  return true;
}

bool topology::has_binding(const route_target& x,
                           const queue_binding& binding) const {
  std::shared_lock guard{mutex_};
  auto to = by_uid_.find(x.uid);
  if (to == by_uid_.end())
    return false;
  auto own = to->second.bindings.find(binding.exchange);
  return own != to->second.bindings.end()
         && own->second.contains(std::make_shared<queue_binding>(binding));
}

size_t topology::rows_of(const route_target& x) const {
  std::shared_lock guard{mutex_};
  auto to = by_uid_.find(x.uid);
  return to == by_uid_.end() ? 0 : to->second.rows;
}

std::vector<std::string> topology::sources_of(const route_target& x) const {
  std::shared_lock guard{mutex_};
  std::vector<std::string> names;
  if (auto to = by_uid_.find(x.uid); to != by_uid_.end())
    for (const auto& [name, bindings] : to->second.bindings)
      names.push_back(name);
  return names;
}

target_ptr topology::find_queue(full_name name) const {
  auto [space, own] = name;
  if (!own.starts_with(reply_queue)) {
    auto found = queues_.find(name);
    return found == queues_.end() ? nullptr : found->second;
  }
  auto rest = own.substr(reply_queue.size());
  take_word(rest, '.');
  auto made = std::make_shared<route_target>();
  made->namespace_name = space;
  made->uid = made->namespace_name + '/' + std::string{own};
  auto& spec = made->queue.emplace();
  spec.name = own;
  spec.node = parse_number(take_word(rest, '.')).value_or(0);
  return spec.node == 0 ? nullptr : made;
}

target_ptr topology::find_exchange(full_name name) const {
  if (auto found = exchanges_.find(name); found != exchanges_.end())
    return found->second;
  auto spec = built_in_exchange(name.second);
  if (!spec)
    return nullptr;
  auto made = std::make_shared<route_target>();
  made->namespace_name = name.first;
  made->log_key = made->namespace_name + '/' + object_name_for(name.second);
  made->exchange = std::move(spec);
  return made;
}

target_ptr topology::queue(std::string_view space,
                           std::string_view name) const {
  std::shared_lock guard{mutex_};
  return find_queue({space, name});
}

target_ptr topology::exchange(std::string_view space,
                              std::string_view name) const {
  std::shared_lock guard{mutex_};
  return find_exchange({space, name});
}

std::vector<target_ptr> topology::queues() const {
  std::shared_lock guard{mutex_};
  std::vector<target_ptr> made;
  made.reserve(queues_.size());
  for (const auto& [name, x] : queues_)
    made.push_back(x);
  return made;
}

std::vector<target_ptr> topology::targets(std::string_view space,
                                          size_t most) const {
  std::shared_lock guard{mutex_};
  std::vector<target_ptr> found;
  for (const auto* all : {&queues_, &exchanges_})
    for (auto i = all->lower_bound({space, ""});
         i != all->end() && i->first.first == space && found.size() < most; ++i)
      found.push_back(i->second);
  return found;
}

std::vector<binding_ptr> topology::bindings_of(const route_target& x) const {
  std::shared_lock guard{mutex_};
  std::vector<binding_ptr> found;
  if (auto to = by_uid_.find(x.uid); to != by_uid_.end())
    for (const auto& [name, bindings] : to->second.bindings)
      found.insert(found.end(), bindings.begin(), bindings.end());
  return found;
}

target_ptr topology::newest(const route_target& x) const {
  auto found = x.queue ? queue(x.namespace_name, x.spec().name)
                       : exchange(x.namespace_name, x.spec().name);
  return found && found->object && found->uid == x.uid ? found : nullptr;
}

std::vector<target_ptr> topology::bound_to(std::string_view space,
                                           std::string_view exchange) const {
  std::shared_lock guard{mutex_};
  std::vector<target_ptr> made;
  if (auto from = sources_.find(full_name{space, exchange});
      from != sources_.end())
    for (const auto* to : from->second.bound)
      made.push_back(to->target);
  return made;
}

std::set<target_ptr> topology::upstream_of(const target_ptr& x) const {
  std::shared_lock guard{mutex_};
  std::set<target_ptr> made;
  std::vector ahead{x};
  auto take = [&](const target_ptr& source) {
    // A built-in exchange can be an alternate before it has a Channel.
    if (source && (!source->object || made.insert(source).second))
      ahead.push_back(source);
  };
  while (!ahead.empty()) {
    auto next = std::move(ahead.back());
    ahead.pop_back();
    if (auto to = by_uid_.find(next->uid); to != by_uid_.end())
      for (const auto& [name, bindings] : to->second.bindings)
        take(find_exchange({x->namespace_name, name}));
    if (next->queue)
      continue;
    full_name own{x->namespace_name, next->spec().name};
    for (auto i = alternates_.lower_bound({own, nullptr});
         i != alternates_.end() && i->first == own; ++i)
      take(i->second);
  }
  return made;
}

std::vector<target_ptr> topology::abandoned() const {
  std::shared_lock guard{mutex_};
  std::vector<target_ptr> due;
  for (const auto& [source, left_ms] : abandoned_)
    if (left_ms <= 0)
      due.push_back(source);
  return due;
}

void topology::pass_time(int64_t elapsed_ms) {
  std::lock_guard guard{mutex_};
  for (auto& [source, left_ms] : abandoned_)
    left_ms -= elapsed_ms;
}

// -- routing ------------------------------------------------------------------

/// One message on its way through the exchanges.
struct topology::routing {
  routing_key_list keys;
  std::string_view table;
  json::object headers = {}; ///< Made at the first need.
  std::vector<target_ptr> queues = {};
  std::map<std::string_view, target_ptr> visited = {};
  std::vector<std::string_view> ahead = {};
};

void topology::visit(full_name exchange, routing& x) const {
  if (exchange.second.empty()) {
    for (auto key : x.keys)
      if (auto found = find_queue({exchange.first, key}))
        x.queues.push_back(std::move(found));
    return;
  }
  auto found = find_exchange(exchange);
  if (!found || !x.visited.emplace(exchange.second, found).second)
    return;
  const auto& spec = found->exchange.value();
  if (spec.is_delayed && delay_of(x.table) > 0)
    return; // Its EXCHANGE routes the message when it is due.
  if (spec.type == exchange_type::headers && x.headers.empty())
    x.headers = table_to_json(x.table);
  auto from = sources_.find(exchange);
  auto matches
    = from == sources_.end()
        ? route_index::matches{}
        : from->second.index.find({x.keys.data(), x.keys.size()}, x.headers);
  auto has_matched = false;
  for (const auto* path : matches.paths)
    for (const auto& [to, count] : *path) {
      has_matched = has_matched || !to->target->is_tap();
      if (to->target->queue)
        x.queues.push_back(to->target);
      else
        x.ahead.push_back(to->target->spec().name);
    }
  if (const auto* other = has_matched ? nullptr : found->alternate())
    x.ahead.push_back(*other);
}

std::vector<target_ptr> topology::route(std::string_view space,
                                        std::string_view exchange,
                                        std::string_view key,
                                        std::string_view headers) const {
  routing x{routing_keys(key, headers), headers};
  std::shared_lock guard{mutex_};
  visit({space, exchange}, x);
  for (size_t i = 0; i < x.ahead.size(); ++i)
    visit({space, x.ahead[i]}, x);
  drop_repeats(x.queues);
  for (auto& [name, target] : x.visited)
    if (target->object)
      x.queues.push_back(std::move(target));
  return std::move(x.queues);
}

std::vector<target_ptr>
topology::route_dead_letter(const route_target& queue,
                            const event_view& letter) const {
  auto x = envelope::of(letter);
  // A manifest may have taken the exchange away since the message died.
  if (!x || !queue.queue.value().rules.dead_letter_exchange)
    return {};
  auto headers = x->parsed().get(property::headers);
  auto made = route(queue.namespace_name, x->exchange, x->key, headers);
  std::erase_if(made, [&](const target_ptr& to) {
    return to->queue
           && closes_cycle(headers, to->queue->name, deaths_of(letter));
  });
  return made;
}

} // namespace eventd::actors
