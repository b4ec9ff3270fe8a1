// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/rollout.hpp"

#include <algorithm>
#include <array>

#include "actors/kind/workloads/workloads.hpp"

namespace eventd::actors {

namespace {

/// The trial of a revision that was withdrawn never, once, twice, or more
/// often. If requests kill it, it passes each trial, so it must not come back
/// often.
constexpr std::array<int64_t, 4> later_trials_ms{0, 60'000, 3'600'000,
                                                 86'400'000};

/// Whether the present revision is ready without an instance. That of a Service
/// must prove itself in any case if it would replace another.
bool needs_no_proof(const history& past) {
  auto spec = past.startable(past.present());
  return spec && !spec->scale.proves && spec->scale.min == 0
         && (spec->shape != workload_shape::on_demand || !past.latest_ready());
}

/// Returns the share of the targets in `spec.traffic` that name the revision.
uint32_t percent_by_name(const history& past, const revision& x) {
  uint32_t sum = 0;
  for (const auto& target : targets_of(past.document))
    if (const auto* named = past.find(target.revision);
        named && !target.revision.empty() && named->number == x.number)
      sum += target.percent;
  return sum;
}

void judge_revision(const history& past, revision& x, const pod_summary& pods,
                    int64_t now_ms) {
  if (!x.is_ready()) {
    if (awaits_upgrade(past, x))
      return;
    if (pods.passed > 0 || (&x == &past.present() && needs_no_proof(past)))
      x.ready_ms = std::max<int64_t>(now_ms, 1);
  } else if (pods.has_failed && pods.passed == 0
             && now_ms < x.ready_ms + probation_ms) {
    if (const auto* older = past.standby();
        &x == past.latest_ready() && older && past.startable(*older)) {
      x.ready_ms = 0;
      ++x.withdrawals;
      x.reason = "CrashLoopBackOff";
      x.message = "it has failed soon after it was ready";
    }
  }
  if (x.is_ready()) {
    x.reason.clear();
    x.message.clear();
  } else if (pods.failing && !pods.failing->lacks_room()) {
    x.reason = pods.failing->reason;
    x.message = "Pod " + pods.failing->name + ": " + pods.failing->message;
  }
}

} // namespace

pod_summary summary_of(const revision& x, std::span<const pod_state> pods) {
  pod_summary made;
  for (const auto& pod : pods) {
    if (pod.revision != x.number
        || (pod.phase != pod_phase::waiting && pod.phase != pod_phase::running))
      continue;
    ++made.all;
    made.ready += (x.is_ready() ? pod.is_ready : pod.has_passed()) ? 1 : 0;
    made.passed += pod.has_passed() ? 1 : 0;
    made.without_room += pod.lacks_room() ? 1 : 0;
    made.outdated += pod.is_outdated ? 1 : 0;
    made.percent = std::min(made.percent, pod.percent);
    made.has_failed = made.has_failed || pod.trial == trial_state::failed;
    if (pod.reason == "Unhealthy")
      made.late = &pod;
    else if (!pod.reason.empty() && pod.reason != "ContainerCreating"
             && !(made.failing && pod.lacks_room()))
      made.failing = &pod;
  }
  return made;
}

bool awaits_upgrade(const history& past, const revision& x) {
  // Revisions are stored once no node is older.
  return !x.is_stored && std::ranges::any_of(past.all, [&](const revision& y) {
    return &y != &x && !y.is_stored && percent_by_name(past, y) > 0;
  });
}

int64_t trial_ms_of(const history& past, const revision& x,
                    const workload_spec& spec) {
  if (x.is_ready() || !past.latest_ready())
    return 0;
  // A user who asks for it by name does not want to wait for an hour.
  if (percent_by_name(past, x) > percent_of(past.traffic, x.number))
    return spec.trial_ms;
  return std::max(spec.trial_ms, later_trials_ms.at(std::min<size_t>(
                                   x.withdrawals, later_trials_ms.size() - 1)));
}

std::optional<traffic_move> move_with(const history& past,
                                      const revision* latest) {
  traffic_move made;
  for (const auto& target : targets_of(past.document)) {
    auto is_latest = target.revision.empty();
    if (const auto* x = is_latest ? latest : past.find(target.revision))
      made.to.push_back({x->number, target.percent, target.tag, is_latest});
    else if (target.percent > 0)
      return {};
  }
  for (const auto& x : past.all) {
    auto gains
      = percent_of(made.to, x.number) > percent_of(past.traffic, x.number);
    if (gains && !past.startable(x))
      return {};
    // One that was ready long ago may no longer start.
    if (x.is_ready() ? gains && !past.traffic.empty() : gains || &x == latest)
      made.awaits.push_back(x.number);
  }
  return made;
}

std::vector<traffic_move> moves_of(const history& past) {
  std::vector<traffic_move> made;
  if (!past.present().is_ready())
    if (auto move = move_with(past, &past.present()))
      made.push_back(std::move(*move));
  if (auto move = move_with(past, past.latest_ready()))
    made.push_back(std::move(*move));
  made.push_back(
    {past.traffic.empty() && !made.empty() ? made.back().to : past.traffic,
     {}});
  return made;
}

void advance(history& past, std::span<const pod_state> pods, int64_t now_ms) {
  for (auto& x : past.all) {
    for (const auto& pod : pods)
      if (pod.revision == x.number && x.pin.id.empty())
        x.pin = pod.pin;
    judge_revision(past, x, summary_of(x, pods), now_ms);
  }
  auto has_passed = [&](uint64_t number) {
    const auto& x = *past.find(number);
    auto spec = past.startable(x);
    auto own = summary_of(x, pods);
    return spec && own.passed > 0
           && own.passed + own.without_room >= spec->scale.min;
  };
  if (&past.kind == &knative_service_kind)
    if (auto move = move_with(past, past.latest_ready());
        move && std::ranges::all_of(move->awaits, has_passed))
      past.traffic = std::move(move->to);
  past.prune();
}

} // namespace eventd::actors
