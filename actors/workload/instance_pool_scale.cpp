// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Decides how many instances a workload has, and shares requests among them.

#include <algorithm>
#include <tuple>

#include "actors/workload/instance_pool.hpp"

namespace eventd::actors {

/// A new template takes over once one of its instances has passed its trial.
/// Until then the old one serves, if it has ever worked.
void instance_pool::choose_blueprint(moment now) {
  auto has = [this](const blueprint_ptr& from, bool only_passed) {
    return std::ranges::any_of(instances_, [&](const instance& x) {
      return x.from == from && x.is_active()
             && (x.pod.has_passed() || !only_passed);
    });
  };
  const auto& wanted = order_.wanted;
  if (order_.is_exclusive) {
    // `take` sets `serving_` when a dry run has succeeded.
    auto is_checked = serving_ && serving_->revision == wanted->revision;
    serving_ = is_checked || !order_.fallback ? wanted : order_.fallback;
    return;
  }
  auto keeps = has_been_ready_ && has(serving_, order_.fallback != nullptr);
  auto chosen = has(wanted, true) ? wanted
                : keeps           ? serving_
                : order_.fallback ? order_.fallback
                                  : wanted;
  auto is_known = has_been_ready_ && chosen == serving_;
  serving_ = chosen;
  has_been_ready_ = is_known || has(serving_, true);
  // The instance that has proved a template stays for a while, because its
  // first request often follows soon.
  if (has_been_ready_ && !is_known && needed_ms_.empty() && !is_crowded_())
    needed_ms_.push_back(now.ms);
}

/// More instances come at once, and a spare one goes after `idle_ms`.
uint32_t instance_pool::instances_needed(moment now) {
  const auto& rules = order_.scale;
  if (order_.shape == workload_shape::constant)
    return rules.min;
  size_t each = std::max(rules.concurrency == 0
                           ? rules.target
                           : std::min(rules.target, rules.concurrency),
                         1U);
  auto need = std::min<size_t>(
    (waiting_.size() + running_.size() + each - 1) / each, rules.max);
  // Those that were needed at the last call have been needed until now.
  auto until_now = std::max(need, std::exchange(last_need_, need));
  needed_ms_.resize(std::max(needed_ms_.size(), until_now));
  std::fill_n(needed_ms_.begin(), until_now, now.ms);
  // A sender whose request has waited in vain comes back after a pause.
  auto idle_ms = has_been_ready_ ? rules.idle_ms
                                 : std::max(rules.idle_ms, instance_wait_ms);
  while (
    needed_ms_.size() > need
    && (needed_ms_.size() > rules.max || now.ms >= needed_ms_.back() + idle_ms))
    needed_ms_.pop_back();
  if (needed_ms_.size() > need)
    wake_at(needed_ms_.back() + idle_ms);
  return std::max(rules.min, static_cast<uint32_t>(needed_ms_.size()));
}

/// Replaces old instances one by one. There is at most one more than needed,
/// and no ready one ends before another has taken its place.
void instance_pool::scale(moment now) {
  auto needed = instances_needed(now);
  const auto& wanted = order_.wanted;
  auto proves = order_.shape == workload_shape::on_demand && !order_.is_proven;
  if (proves && serving_ == wanted)
    needed = std::max(needed, 1U);
  auto has_candidate = serving_ != wanted && (proves || needed > 0);
  auto drain_ms = order_.timeout_ms;
  std::vector<instance*> current;
  std::vector<instance*> old;
  size_t candidates = 0;
  for (auto& x : instances_) {
    if (!x.is_active())
      continue;
    if (x.from == serving_ && !x.is_dry_run)
      current.push_back(&x);
    else if (x.from == wanted && has_candidate && candidates == 0)
      ++candidates;
    else if (x.pod.has_passed() && !order_.is_exclusive)
      old.push_back(&x);
    else
      drain(x, drain_ms, now);
  }
  std::ranges::stable_sort(current, std::greater{}, [](const instance* x) {
    return std::pair{x->pod.is_ready, x->busy};
  });
  for (; current.size() > needed; current.pop_back())
    drain(*current.back(), drain_ms, now);
  auto ready = static_cast<size_t>(std::ranges::count_if(
    current, [](const instance* x) { return x->pod.is_ready; }));
  for (; !old.empty() && ready + old.size() > needed; old.pop_back())
    drain(*old.back(), drain_ms, now);
  if (has_candidate && candidates == 0)
    create(wanted, now).is_dry_run = order_.is_exclusive;
  if (order_.is_exclusive
      && !std::ranges::all_of(instances_, &instance::is_dry_run))
    return;
  // More of a template that does not start would only fail in the same way.
  auto is_doubtful = order_.shape == workload_shape::on_demand
                     && !current.empty() && ready == 0
                     && current.front()->failures > 0;
  for (auto n = current.size();
       n < needed && n + old.size() <= needed && !is_doubtful; ++n)
    create(serving_, now);
}

/// The instance with the fewest requests gets the next one. Once a new template
/// is ready, users expect it to answer, so the old instances come last.
void instance_pool::assign() {
  auto room = order_.scale.concurrency;
  auto rank = [this](const instance& x) {
    return std::tuple{x.from != serving_, x.busy, x.last_request};
  };
  for (; !waiting_.empty(); waiting_.pop_front()) {
    instance* best = nullptr;
    for (auto& x : instances_)
      if ((x.from == serving_ ? x.pod.is_ready : x.pod.has_passed())
          && !x.address.empty() && (room == 0 || x.busy < room)
          && (!best || rank(x) < rank(*best)))
        best = &x;
    if (!best)
      return;
    auto id = waiting_.front().id;
    ++best->busy;
    best->last_request = id;
    running_[id] = best->pod.name;
    steps_.sends.push_back(
      {id, best->address, order_.timeout_ms, order_.has_own_timeout});
  }
}

} // namespace eventd::actors
