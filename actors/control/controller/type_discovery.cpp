// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/type_discovery.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/kind/eventing/event_type.hpp"

namespace eventd::actors {

namespace {

constexpr std::chrono::seconds discovery_timeout{10};

/// The size of one read. CONTROLLER handles other messages between two reads.
constexpr uint32_t discovery_events_max = 2'000;
constexpr uint64_t discovery_bytes_max = uint64_t{1} << 20;

bool asks_for_types(const json::object& broker) {
  return annotation_of(broker, "eventd.dev/event-types") == "true";
}

} // namespace

std::vector<type_discovery::watched_ptr> type_discovery::all_watched() const {
  std::vector<watched_ptr> found;
  for (const auto& [key, all] : brokers_)
    found.insert(found.end(), all.begin(), all.end());
  return found;
}

void type_discovery::changed(const stored_object& x) {
  if (x.kind == &event_type_kind && !core_.table.find(x.key))
    for (const auto& other : all_watched())
      if (other->log.namespace_name == x.namespace_name()) {
        other->known.clear();
        other->full = false;
      }
  if (x.kind->name != "Broker")
    return;
  const auto* row = core_.table.find_live(x.key);
  auto broker = parse_document(x.document());
  auto asks = row && row->log && broker && asks_for_types(*broker);
  std::vector<channel_info> logs;
  if (asks)
    logs = row->log->partitions(core_.replicas.size());
  auto& all = brokers_[x.key];
  auto is_same = !all.empty() && !logs.empty() && all[0]->log.id == logs[0].id;
  auto kept = is_same ? std::min(all.size(), logs.size()) : 0;
  for (; all.size() > kept; all.pop_back())
    all.back()->ended = true;
  for (auto i = kept; i < logs.size(); ++i) {
    auto& made = *all.emplace_back(std::make_shared<watched>());
    made.broker = *broker;
    made.log = logs[i];
    // A new Broker is read from its first event.
    if (!row->log->opened)
      made.next = log_offset{0};
  }
  if (all.empty())
    brokers_.erase(x.key);
}

/// After an error, the next tick continues from the same position.
template <class T, class Actor, class... Ts>
void type_discovery::ask(const watched_ptr& x,
                         std::function<void(const T&)> then, const Actor& whom,
                         Ts... what) {
  x->busy = true;
  core_.self->request(whom, discovery_timeout, std::move(what)...)
    .then(
      [x, then](const T& answer) {
        x->busy = false;
        if (!x->ended)
          then(answer);
      },
      [&core = core_, x](const caf::error& error) {
        x->busy = false;
        if (std::is_same_v<T, object_response>)
          if (auto why = from_caf(error);
              std::exchange(x->refusal, why.code) != why.code)
            core.note("no EventType can be created for " + x->log.namespace_name
                      + '/' + std::string{whole_name(x->log.name)} + ": "
                      + why.detail);
      });
}

void type_discovery::tick() {
  const auto& w = core_.wiring;
  for (const auto& x : all_watched()) {
    if (x->busy)
      continue;
    if (x->full || w.map->owner(x->log.shard) != w.map->self())
      x->next.reset();
    else
      ask<channel_actor>(
        x, [this, x](const channel_actor& log) { begin(x, log); }, w.directory,
        atom::lookup_v, x->log.namespace_name + '/' + x->log.name);
  }
}

void type_discovery::begin(const watched_ptr& x, const channel_actor& log) {
  auto go_on = [this, x, log](const channel_status& now) {
    log_offset recent{now.end.value
                      - std::min(now.end.value, discovery_look_back)};
    x->next = std::clamp(x->next.value_or(recent), now.earliest, now.end);
    if (*x->next < now.end)
      read(x, log);
  };
  ask<channel_status>(x, go_on, log, atom::status_v);
}

void type_discovery::read(const watched_ptr& x, const channel_actor& log) {
  ask<read_result>(
    x, [this, x, log](const read_result& found) { look(x, log, found); }, log,
    atom::read_v,
    read_request{*x->next, discovery_events_max, discovery_bytes_max});
}

void type_discovery::look(const watched_ptr& x, const channel_actor& log,
                          const read_result& found) {
  for (const auto& batch : found.batches)
    for (size_t i = 0; i < batch.size(); ++i)
      if (is_new(*x, batch[i].type())) {
        x->next = batch.first_offset + i;
        return create(x, log, batch[i]);
      }
  if (std::exchange(x->next, found.next) < found.next && found.next < found.end)
    read(x, log);
}

bool type_discovery::is_new(watched& x, std::string_view type) const {
  if (x.known.contains(type) || type.empty()
      || type.size() > event_type_text_max || !is_utf8(type))
    return false;
  auto name = event_type_name(string_at(x.broker, "metadata.name"), type);
  if (!core_.table.find(event_type_kind.key(x.log.namespace_name, name)))
    return true;
  if (x.known.size() < discovered_types_max)
    x.known.emplace(type);
  return false;
}

void type_discovery::create(const watched_ptr& x, const channel_actor& log,
                            const event_view& event) {
  auto owned = core_.table.owned_by(string_at(x->broker, "metadata.uid"));
  std::erase_if(owned, [prefix = event_type_kind.key_prefix()](const auto& y) {
    return !y.starts_with(prefix);
  });
  x->full = owned.size() >= discovered_types_max;
  if (x->full)
    return core_.note("broker " + x->log.namespace_name + '/'
                      + std::string{string_at(x->broker, "metadata.name")}
                      + " has " + std::to_string(discovered_types_max)
                      + " EventTypes; further types get none");
  object_request request;
  request.group = event_type_kind.group;
  request.version = event_type_kind.version;
  request.plural = event_type_kind.plural;
  request.namespace_name = x->log.namespace_name;
  request.body = json::serialize(event_type_of(x->broker, event));
  // This node's table must have the EventType before the next one is counted.
  auto go_on = [this, x, log](const object_response& made) {
    x->next = *x->next + 1;
    ask<raft_index>(
      x, [this, x, log](const raft_index&) { read(x, log); },
      core_.wiring.shards[0], atom::await_v, raft_index{made.version});
  };
  ask<object_response>(x, go_on, controller_actor{core_.self}, atom::change_v,
                       std::move(request));
}

bool is_stray_type(const object_table& table, const resource_kind& kind,
                   const json::object& document) {
  if (&kind != &event_type_kind)
    return false;
  const auto& owner = controller_of(document);
  const auto* its_kind = kind_of_manifest(string_at(owner, "apiVersion"),
                                          string_at(owner, "kind"));
  if (!its_kind || its_kind->name != "Broker")
    return false;
  const auto* row = table.find(its_kind->key(
    string_at(document, "metadata.namespace"), string_at(owner, "name")));
  return (row ? uid_in(*row->object) : "") != string_at(owner, "uid");
}

} // namespace eventd::actors
