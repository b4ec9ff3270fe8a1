// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/backlog_probe.hpp"

#include <algorithm>

#include "actors/base/protocol/partition.hpp"

namespace eventd::actors {

const log_part* backlog_probe::log_of(const stored_object& object) const {
  const auto* row = core_.table.find(object.key);
  const log_part* log = nullptr;
  if (row)
    log = row->log
            ? row->log.get()
            : core_.table.find_log(object.namespace_name(), row->follows);
  return log && log->opened ? log : nullptr;
}

std::vector<channel_info>
backlog_probe::partitions_of(const stored_object& object) const {
  const auto* log = log_of(object);
  return log ? log->partitions(core_.replicas.size())
             : std::vector<channel_info>{};
}

term_task<std::vector<log_backlog>>
backlog_probe::backlog_of(object_ptr subscription) const {
  auto key = run_key(*subscription->kind, subscription->namespace_name(),
                     subscription->name());
  std::vector<log_backlog> all;
  for (const auto& log : partitions_of(*subscription)) {
    auto partition = partition_in(log.name);
    auto name = partition ? partition_name(key, *partition) : key;
    auto actor = co_await core_.request<subscription_actor>(
      controller_actor{core_.self}, probe_answer_timeout, atom::lookup_v, name);
    if (!actor)
      co_return actor.error();
    EVENTD_CO_ASSIGN(auto status,
                     co_await core_.request<subscription_status>(
                       *actor, probe_answer_timeout, atom::status_v));
    EVENTD_CO_ASSIGN(auto channel,
                     co_await ask_log<channel_status>(log, atom::status_v));
    // It may not have heard of the newest events yet.
    auto end = std::max(channel.end, status.end);
    all.push_back({.log = log,
                   .low = status.low,
                   .end = end,
                   .pending = status.oldest.pending + (end - status.end),
                   .failed = status.failed,
                   .in_flight = status.in_flight,
                   .is_paused = status.paused});
  }
  co_return all;
}

} // namespace eventd::actors
