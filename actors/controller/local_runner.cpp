// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/local_runner.hpp"

#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/binary_serializer.hpp>

#include "actors/filter/filter.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/object/metadata.hpp"

namespace eventd::actors {

namespace {

/// Two specs with the same mark are the same to SUBSCRIPTION.
uint64_t mark_of(const subscription_spec& x) {
  std::vector<char> bytes;
  caf::binary_serializer sink{nullptr, bytes};
  auto copy = x;
  std::string filter{x.filter ? x.filter->text() : ""};
  if (sink(copy, filter))
    return 0;
  // They are no part of what is sent to other nodes.
  if (x.cas)
    for (const auto* text :
         {&x.cas->subscriber, &x.cas->reply, &x.cas->dead_letter,
          &x.secrets.token, &x.secrets.signing}) {
      bytes.insert(bytes.end(), text->begin(), text->end());
      bytes.push_back('\0');
    }
  return stable_hash({bytes.data(), bytes.size()}) | 1;
}

std::string uid_of(const stored_object& x) {
  auto document = parse_document(x.document());
  return std::string{document ? string_at(*document, "metadata.uid") : ""};
}

/// Of one that is told to wait for what it refers to.
constexpr uint64_t held = 0;

} // namespace

void local_runner::take_over(shard_id shard, bool is_behind) {
  own_.insert(shard.value);
  if (is_behind)
    behind_.insert(shard);
  else
    behind_.erase(shard);
  // Logs first: a subscription is refused as long as its log does not run.
  std::vector<std::string> subscriptions;
  for (const auto& [key, row] : core_.table.rows()) {
    if (row.log && row.log->info.shard == shard) {
      const auto& info = row.log->info;
      if (const auto* log
          = core_.table.find_log(info.namespace_name, info.name))
        open(*log);
    } else if (row.object->kind
               && row.object->kind->role == kind_role::subscription) {
      subscriptions.push_back(key);
    }
  }
  for (const auto& key : subscriptions)
    follow(key);
}

void local_runner::let_go(shard_id shard) {
  own_.erase(shard.value);
  core_.self->send(core_.wiring.supervisor, atom::release_v, shard);
  for (const auto& [key, row] : core_.table.rows())
    if (row.log && row.log->info.shard == shard)
      open_.erase(row.log->info.id);
  std::erase_if(told_, [&](const auto& x) { return x.second.shard == shard; });
}

void local_runner::changed(const stored_object& x, const table_row& before) {
  if (!x.kind)
    return;
  // After a snapshot, another object may have taken the name.
  if (core_.table.is_reloading() && x.kind->role == kind_role::subscription
      && before.object && uid_of(*before.object) != uid_of(x))
    end(*before.object);
  if (x.kind->role == kind_role::log)
    run_log(std::string{x.namespace_name()}, x.kind->run_name(x.name()),
            before.log.get());
  else if (x.kind->role == kind_role::subscription && core_.table.find(x.key))
    follow(x.key);
  else if (x.kind->role == kind_role::subscription)
    end(x);
  else
    for (const auto& key : core_.table.users_of(x.key))
      follow(key);
}

void local_runner::run_log(const std::string& namespace_name,
                           const std::string& name, const log_part* before) {
  const auto* log = core_.table.find_log(namespace_name, name);
  if (!log || (before && before->info.id != log->info.id)) {
    if (before) {
      core_.self->send(core_.wiring.directory, atom::shut_v,
                       namespace_name + '/' + name);
      open_.erase(before->info.id);
      if (leads(before->info.shard))
        core_.self
          ->request(caf::actor_cast<caf::actor>(core_.wiring.supervisor),
                    caf::infinite, atom::shut_v, before->info.id)
          .then([] {}, [](const caf::error&) {});
    }
  }
  if (log && log->opened) {
    core_.self->send(core_.wiring.directory, atom::place_v, log->info,
                     log->settings.dedup_window_ms > 0);
    open(*log);
  }
  follow_users(namespace_name, name);
}

void local_runner::open(const log_part& log) {
  if (!log.opened || !leads(log.info.shard))
    return;
  auto settings = log.settings;
  if (behind_.contains(log.info.shard))
    settings = {0, 0, 0, settings.dedup_window_ms};
  auto [known, fresh] = open_.try_emplace(log.info.id, settings);
  if (!fresh && same(known->second, settings))
    return;
  known->second = settings;
  core_.self
    ->request(core_.wiring.supervisor, caf::infinite, atom::open_v, log.info,
              settings)
    .then([](const channel_actor&) {}, [](const caf::error&) {});
}

/// Their references may have become good or bad.
void local_runner::follow_users(const std::string& namespace_name,
                                const std::string& name) {
  for (const auto& log : keys_of(kind_role::log, namespace_name, name))
    for (const auto& key : core_.table.users_of(log))
      follow(key);
}

/// Usually it has ended already. It has not if this node took its shard over
/// before it heard of the removal.
void local_runner::end(const stored_object& x) {
  auto uid = uid_of(x);
  if (told_.erase(uid) == 0)
    return;
  core_.self
    ->request(caf::actor_cast<caf::actor>(core_.wiring.supervisor),
              caf::infinite, atom::unfollow_v, uid)
    .then([] {}, [](const caf::error&) {});
}

void local_runner::follow(const std::string& key) {
  const auto* row = core_.table.find_live(key);
  if (!row || !row->object->kind
      || row->object->kind->role != kind_role::subscription)
    return; // Who removes a subscription ends it.
  auto document = parse_document(row->object->document());
  if (!document)
    return;
  auto found = resolve(core_, *row->object->kind, *document);
  if (!found)
    return;
  const auto& spec = found->spec;
  const auto* log = core_.table.find_log(spec.namespace_name, spec.channel);
  if (!found->channel_exists || !log || !log->opened || !leads(log->info.shard)
      || behind_.contains(log->info.shard)) {
    told_.erase(spec.uid);
    return;
  }
  auto mark = found->ok() ? mark_of(spec) : held;
  auto known = told_.find(spec.uid);
  if (known != told_.end() ? known->second.mark == mark : mark == held)
    return;
  told_[spec.uid] = {mark, log->info.shard};
  if (mark == held) {
    // It keeps its place; ending it would remove its cursor.
    core_.self->send(core_.wiring.supervisor, atom::pause_v, spec.uid);
    return;
  }
  core_.self
    ->request(core_.wiring.supervisor, caf::infinite, atom::follow_v, spec)
    .then([](const subscription_actor&) {}, [](const caf::error&) {});
}

} // namespace eventd::actors
