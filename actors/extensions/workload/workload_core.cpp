// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/workload_core.hpp"

#include <algorithm>

#include "actors/base/protocol/workloads.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors {

void workload_core::configure(workload_order order) {
  if (is_ending_)
    return;
  order_ = std::move(order);
  for (const auto& [number, x] : order_.pools)
    pools_.try_emplace(number, blank_).first->second.configure(x);
  std::erase_if(credits_, [this](const auto& x) {
    return !order_.pools.contains(x.first);
  });
}

void workload_core::end(int64_t drain_ms, moment now) {
  is_ending_ = true;
  for (auto& [number, x] : pools_)
    x.end(drain_ms, now);
}

void workload_core::remove(const std::string& pod, moment now) {
  for (auto& [number, x] : pools_)
    x.remove(pod, now);
}

const traffic_table& workload_core::table() const {
  static const traffic_table none;
  auto has_passed = [this](uint64_t number) {
    auto found = pools_.find(number);
    return found != pools_.end() && found->second.has_passed();
  };
  for (const auto& x : order_.moves)
    if (std::ranges::all_of(x.awaits, has_passed))
      return x.to;
  return none;
}

/// Returns the percents by pool. A broken one gets none while another works.
std::map<uint64_t, int64_t> workload_core::shares() const {
  std::map<uint64_t, int64_t> sound;
  std::map<uint64_t, int64_t> broken;
  for (const auto& x : table())
    if (x.percent > 0 && order_.pools.contains(x.revision))
      (pools_.at(x.revision).broken() ? broken : sound)[x.revision]
        += x.percent;
  return sound.empty() ? std::move(broken) : std::move(sound);
}

/// A weighted round robin: each pool earns its share, and the richest pays for
/// the request. So a tenth means each tenth request.
instance_pool* workload_core::choose() {
  std::optional<uint64_t> best;
  int64_t sum = 0;
  for (auto [number, percent] : shares()) {
    sum += percent;
    credits_[number] += percent;
    if (!best || credits_[number] > credits_[*best])
      best = number;
  }
  if (!best)
    return nullptr;
  credits_[*best] -= sum;
  return &handover_.taker(pools_, pools_.at(*best));
}

result<void> workload_core::add(instance_pool::request x, std::string_view host,
                                moment now) {
  auto label = host.substr(0, host.find_first_of(".:"));
  if (order_.unserved.contains(label))
    return failure{ec::unreachable,
                   order_.title
                     + " serves only one port, and an earlier Service by name "
                       "has another targetPort",
                   because{workload_is_broken}};
  x.is_tagged = !order_.service.empty() && label.size() > order_.service.size();
  auto* pool = x.is_tagged ? nullptr : choose();
  for (const auto& share : table())
    if (x.is_tagged && order_.pools.contains(share.revision)
        && ascii::iequals(label, share.tag + '-' + order_.service))
      pool = &pools_.at(share.revision);
  if (!pool)
    return failure{ec::unreachable,
                   order_.title + " runs no revision for "
                     + (x.is_tagged ? "this tag" : "its traffic")
                     + "; see its status",
                   because{workload_is_broken}};
  return pool->add(std::move(x), now);
}

instance_pool* workload_core::pool_of(uint64_t request) {
  for (auto& [number, x] : pools_)
    if (x.runs(request))
      return &x;
  return nullptr;
}

bool workload_core::finish(uint64_t id) {
  auto* pool = pool_of(id);
  return !pool || pool->finish(id);
}

void workload_core::finish_unsent(uint64_t id, moment now) {
  if (auto* pool = pool_of(id))
    pool->finish_unsent(id, now);
}

void workload_core::note_answer(uint64_t id) {
  if (auto* pool = pool_of(id))
    pool->note_answer(id);
}

void workload_core::take(const std::string& pod,
                         const result<program_update>& update,
                         const std::string& last_line, moment now) {
  for (auto& [number, x] : pools_)
    x.take(pod, update, last_line, now);
}

/// Takes the waiting requests from the pools that have lost their share.
/// @returns whether there were any
bool workload_core::move_requests(workload_steps& steps, moment now) {
  if (pools_.size() < 2)
    return false;
  auto kept = shares();
  auto has_moved = false;
  for (auto& [number, pool] : pools_) {
    if (kept.empty() || kept.contains(number) || handover_.is_helper(number))
      continue;
    for (const auto& x : pool.give_back()) {
      has_moved = true;
      if (auto ok = choose()->add(x, now); !ok)
        steps.answers.push_back({x.id, ok.error()});
    }
  }
  return has_moved;
}

/// Returns whether the pools have something new to do.
bool workload_core::follow_table(workload_steps& steps, moment now) {
  auto has_changed = handover_.follow(pools_, table(), now);
  for (auto& [number, x] : pools_)
    if (!order_.pools.contains(number) && !handover_.is_helper(number))
      x.retire();
  return move_requests(steps, now) || has_changed;
}

workload_steps workload_core::next(moment now) {
  workload_steps steps;
  auto drive = [&] {
    for (auto& [number, x] : pools_)
      steps = x.next(now, std::move(steps));
  };
  follow_table(steps, now);
  drive();
  if (follow_table(steps, now)) // An instance may have just become ready.
    drive();
  std::erase_if(pools_, [this](const auto& x) {
    return !order_.pools.contains(x.first) && x.second.is_empty();
  });
  return steps;
}

std::vector<const instance*> workload_core::instances() const {
  std::vector<const instance*> all;
  for (const auto& [number, pool] : pools_)
    for (const auto& x : pool.instances())
      all.push_back(&x);
  return all;
}

const instance* workload_core::find(const std::string& pod) const {
  for (const auto* x : instances())
    if (x->pod.name == pod)
      return x;
  return nullptr;
}

} // namespace eventd::actors
