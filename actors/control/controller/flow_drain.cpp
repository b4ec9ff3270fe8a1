// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/flow_drain.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "actors/base/clock/actor_time.hpp"
#include "actors/control/controller/flow_state.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/messaging/subscription.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t drain_poll_ms = 50;

/// How long spare parts must stay idle. An append may still be on its way.
constexpr int64_t drain_idle_ms = 250;

bool has_finished(const std::vector<log_backlog>& now,
                  const std::vector<log_backlog>& first) {
  return std::ranges::equal(now, first, [](const auto& is, const auto& was) {
    return is.failed == 0 && (is.pending == 0 || is.low >= was.end);
  });
}

failure refusal_by_backlog(const stored_object& part,
                           const std::vector<log_backlog>& logs) {
  uint64_t pending = 0;
  uint64_t failed = 0;
  for (const auto& log : logs) {
    pending += log.pending;
    failed += log.failed;
  }
  auto text = fmt::format(
    "{} has {} pending and {} failed events, which it cannot keep through this "
    "edit; repeat the edit when they are delivered",
    title_of(part), pending, failed);
  auto name = fmt::format("{}/{}", part.namespace_name(), part.name());
  if (pending > 0)
    text += fmt::format("; 'eventctl subscription seek {} --to latest' drops "
                        "the pending ones",
                        name);
  if (failed > 0)
    text += fmt::format("; 'eventctl failed retry {0}' sends the failed ones "
                        "again, and 'eventctl failed forget {0}' drops them",
                        name);
  return {ec::conflict, std::move(text)};
}

} // namespace

term_task<> flow_drain::wait_ms(int64_t duration_ms) const {
  return from_callback([&](auto resume) {
    run_after(core_.self, duration_ms, [resume] { resume({}); });
  });
}

term_task<flow_drain::backlogs>
flow_drain::backlog_to_drain(object_ptr subscription) const {
  auto logs = co_await probe_.backlog_of(subscription);
  if (logs)
    co_return logs;
  co_return failure{ec::not_ready,
                    fmt::format("eventd cannot tell whether {} has a backlog: "
                                "{}; try again",
                                title_of(*subscription), logs.error().detail)};
}

term_task<> flow_drain::await_progress(object_ptr subscription, backlogs first,
                                       uint64_t end_tick) const {
  auto is_stuck = [](const log_backlog& log) {
    return log.failed > 0 || (log.is_paused && log.pending > 0);
  };
  for (auto now = first; !has_finished(now, first);) {
    if (std::ranges::any_of(now, is_stuck))
      co_return refusal_by_backlog(*subscription, now);
    auto is_late = core_.leader->ticks > end_tick;
    if (!is_late)
      co_await wait_ms(drain_poll_ms);
    EVENTD_CO_ASSIGN(now, co_await backlog_to_drain(subscription));
    if (is_late && !has_finished(now, first))
      co_return refusal_by_backlog(*subscription, now);
  }
  co_return {};
}

term_task<>
flow_drain::check_drained(std::vector<object_ptr> subscriptions) const {
  std::vector<backlogs> first;
  for (const auto& subscription : subscriptions) {
    EVENTD_CO_ASSIGN(auto logs, co_await backlog_to_drain(subscription));
    first.push_back(std::move(logs));
  }
  auto end_tick = core_.leader->ticks + ticks_a_second;
  for (size_t i = 0; i < first.size(); ++i)
    EVENTD_CO_TRY(
      co_await await_progress(subscriptions[i], first[i], end_tick));
  co_return {};
}

/// Returns the sum of their logs' ends, or fails if one has events.
term_task<uint64_t>
flow_drain::idle_ends(std::vector<object_ptr> subscriptions) const {
  uint64_t sum = 0;
  for (const auto& subscription : subscriptions) {
    EVENTD_CO_ASSIGN(auto logs, co_await probe_.backlog_of(subscription));
    for (const auto& log : logs) {
      if (log.pending + log.failed > 0)
        co_return failure{ec::conflict};
      sum += log.end.value;
    }
  }
  co_return sum;
}

/// Succeeds once no needed part will send anything more to a spare one.
term_task<> flow_drain::await_rewiring(const resource_kind& kind,
                                       const json::object& flow) {
  auto space = string_at(flow, "metadata.namespace");
  auto name = string_at(flow, "metadata.name");
  pending_change change{kind.key(space, name), &kind};
  change.scope.emplace().add(core_, change.key, /*is_new=*/false);
  EVENTD_CO_TRY(co_await confirmer_.confirm(change));
  // The replies of a former first step still go to its former successor.
  const auto* entry
    = core_.table.find_live(subscription_kind.key(space, kind.run_name(name)));
  if (!entry)
    co_return {};
  auto first_step = entry->object;
  EVENTD_CO_ASSIGN(auto logs, co_await probe_.backlog_of(first_step));
  if (std::ranges::none_of(logs, &log_backlog::in_flight))
    co_return {};
  for (int64_t waited_ms = 0; waited_ms < 1'000; waited_ms += drain_poll_ms) {
    co_await wait_ms(drain_poll_ms);
    EVENTD_CO_ASSIGN(auto now, co_await probe_.backlog_of(first_step));
    if (std::ranges::equal(now, logs, [](const auto& is, const auto& was) {
          return is.in_flight == 0 || is.low >= was.end;
        }))
      co_return {};
  }
  co_return failure{ec::timeout};
}

term_task<std::vector<std::string>>
flow_drain::removable_parts(const resource_kind& kind,
                            const json::object& flow) {
  auto space = string_at(flow, "metadata.namespace");
  auto spare = spare_parts(core_.table, kind, flow);
  std::vector<object_ptr> readers;
  std::vector<std::string> forks;
  for (const auto& key : spare) {
    const auto& row = *core_.table.find(key);
    if (!row.object->kind->read_subscription)
      continue;
    if (std::ranges::contains(spare, channel_kind.key(space, row.follows)))
      readers.push_back(row.object);
    else
      forks.push_back(key);
  }
  // A fork reads a Channel that stays, so it would never run out of events.
  if (!forks.empty())
    co_return forks;
  EVENTD_CO_ASSIGN(auto before, co_await idle_ends(readers));
  EVENTD_CO_TRY(co_await await_rewiring(kind, flow));
  co_await wait_ms(drain_idle_ms);
  EVENTD_CO_ASSIGN(auto after, co_await idle_ends(readers));
  if (after != before)
    spare.clear();
  co_return spare;
}

} // namespace eventd::actors
