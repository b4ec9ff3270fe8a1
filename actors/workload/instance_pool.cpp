// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Starts and ends the processes of instances. instance_pool_scale.cpp decides
// how many there are, and instance_pool_jobs.cpp does that for jobs.

#include "actors/workload/instance_pool.hpp"

#include <algorithm>
#include <utility>

#include "actors/protocol/workloads.hpp"
#include "actors/workload/launch.hpp"

namespace eventd::actors {

namespace {

/// The longest time between SIGTERM and SIGKILL when a whole workload ends.
constexpr int64_t last_grace_ms = 5'000;

/// A process whose port has been closed for so long is started again.
constexpr int64_t closed_port_ms = 2'000;

} // namespace

void instance_pool::configure(pool_order order) {
  auto renew = [&](blueprint_ptr& x) {
    for (const auto& fresh : {order.wanted, order.fallback})
      if (x && fresh && x->is_like(*fresh))
        x = fresh;
  };
  renew(serving_);
  for (auto& x : instances_)
    renew(x.from);
  if (order_.wanted && order_.wanted->revision != order.wanted->revision)
    pin_ = {};
  order_ = std::move(order);
}

void instance_pool::retire() {
  order_.scale.min = 0;
  order_.scale.idle_ms = 0;
  order_.is_proven = true;
}

void instance_pool::end(int64_t drain_ms, moment now) {
  is_ending_ = true;
  for (auto& x : instances_)
    drain(x, order_.shape == workload_shape::job ? 0 : drain_ms, now);
}

void instance_pool::remove(const std::string& pod, moment now) {
  if (auto* x = find(pod)) {
    x->is_deleted = true;
    drain(*x, order_.shape == workload_shape::job ? 0 : order_.timeout_ms, now);
  }
}

result<void> instance_pool::add(request x, moment now) {
  if (waiting_.size() >= waiting_requests_max)
    return failure{ec::overloaded,
                   "too many requests wait for " + order_.title};
  if (x.end_ms == 0)
    x.end_ms = now.ms + instance_wait_ms;
  auto place
    = std::ranges::upper_bound(waiting_, x.end_ms, {}, &request::end_ms);
  waiting_.insert(place, std::move(x));
  return {};
}

std::vector<instance_pool::request> instance_pool::give_back() {
  std::vector<request> made;
  std::erase_if(waiting_, [&](const request& x) {
    if (!x.is_tagged)
      made.push_back(x);
    return !x.is_tagged;
  });
  return made;
}

void instance_pool::note_answer(uint64_t id) {
  if (auto* x = find(running_.at(id)))
    x->has_answered = true;
}

bool instance_pool::finish(uint64_t id) {
  auto pod = running_.extract(id);
  auto* x = pod ? find(pod.mapped()) : nullptr;
  if (!x)
    return true;
  --x->busy;
  x->closed_ms.reset();
  return x->process == process_stage::ending;
}

/// Mostly the process has died, and HOST is about to say so. A simple script
/// may also close its port after each request, and open it again.
void instance_pool::finish_unsent(uint64_t id, moment now) {
  auto* x = find(running_.at(id));
  auto since_ms = x && x->closed_ms ? *x->closed_ms : now.ms;
  finish(id);
  if (!x || !x->pod.is_ready)
    return;
  x->closed_ms = since_ms;
  if (now.ms < since_ms + closed_port_ms)
    return;
  x->process = process_stage::failing;
  x->set_ready(false, now);
  x->pod.reason = "Unhealthy";
  x->pod.message = "it has closed its port";
  steps_.stops.push_back({x->pod.name, {x->from->launch->grace_ms}});
}

void instance_pool::take(const std::string& pod,
                         const result<program_news>& news,
                         const std::string& last_line, moment now) {
  auto* x = find(pod);
  if (!x)
    return;
  if (x->process == process_stage::ending && (!news || news->end)) {
    x->process = process_stage::none;
    if (news && x->is_finished() && x->pod.last_exit)
      x->pod.last_exit->code = news->exit_code;
    return;
  }
  if (!news) {
    answer_job(*x, news.error());
    return x->fail(news.error(), now);
  }
  if (x->is_dry_run) {
    if (!news->end)
      return;
    serving_ = x->from;
    x->process = process_stage::none;
    return drain(*x, 0, now);
  }
  x->take(*news, now);
  if (pin_.id.empty() && x->from->revision == order_.wanted->revision)
    pin_ = news->pin;
  if (!news->end)
    return;
  if (order_.shape != workload_shape::job)
    return x->crash(*news, last_line, now);
  x->note_exit(*news, now);
  finish_job(*x,
             news->exit_code == 0
               ? ""
               : "the job has ended: " + *news->end
                   + (last_line.empty() ? "" : "; " + last_line),
             now);
}

workload_steps instance_pool::next(moment now, workload_steps steps) {
  // The calls since the last one may have added steps.
  std::ranges::move(steps_.stops, std::back_inserter(steps.stops));
  std::ranges::move(steps_.answers, std::back_inserter(steps.answers));
  steps_ = std::move(steps);
  decide(now);
  return std::exchange(steps_, {});
}

/// A proven revision is on trial again if its Secrets or its sink have changed.
int64_t instance_pool::trial_ms_of(const instance& x) const {
  if (x.from != order_.wanted)
    return x.from == serving_ ? 0 : order_.trial_ms + usual_trial_ms;
  return order_.is_proven && x.from != serving_ ? usual_trial_ms
                                                : order_.trial_ms;
}

bool instance_pool::has_passed() const {
  return std::ranges::count_if(instances_, &pod_state::has_passed,
                               &instance::pod)
         >= std::max(order_.scale.min, 1U);
}

void instance_pool::decide(moment now) {
  for (auto& x : instances_) {
    wake_at(x.check(order_.progress_deadline_ms, now));
    wake_at(x.check_trial(trial_ms_of(x), now));
  }
  if (is_ending_) {
    // `expire` gives the waiting requests back.
  } else if (order_.shape == workload_shape::job) {
    assign_jobs(now);
    tidy_jobs(now);
  } else {
    choose_blueprint(now);
    scale(now);
    assign();
  }
  for (auto& x : instances_)
    drive(x, now);
  auto is_gone = [](const instance& x) {
    return x.drain_end_ms && x.process == process_stage::none;
  };
  // An instance may wait for the end of another.
  if (std::erase_if(instances_, is_gone) > 0 && !is_ending_)
    return decide(now);
  expire(now);
}

instance* instance_pool::find(const std::string& pod) {
  auto found = std::ranges::find_if(
    instances_, [&](const instance& x) { return x.pod.name == pod; });
  return found == instances_.end() ? nullptr : &*found;
}

instance& instance_pool::create(const blueprint_ptr& from, moment now) {
  auto& x = instances_.emplace_back();
  x.from = from;
  x.pod.name = from->pod_stem + '-' + new_name_();
  x.pod.revision = from->revision;
  x.pod.created_ms = x.pod.changed_ms = now.wall_ms;
  x.pod.reason = "ContainerCreating";
  x.pod.trial = trial_state::pending;
  x.due_ms = now.ms;
  return x;
}

void instance_pool::drain(instance& x, int64_t drain_ms, moment now) {
  x.drain_end_ms
    = std::min(x.drain_end_ms.value_or(INT64_MAX), now.ms + drain_ms);
  x.set_ready(false, now);
  if (x.pod.phase == pod_phase::running)
    x.pod.phase = pod_phase::stopping;
}

/// Starts or ends the process of an instance if that is due.
void instance_pool::drive(instance& x, moment now) {
  if (x.drain_end_ms) {
    if (x.process == process_stage::none || x.process == process_stage::ending)
      return;
    if (x.busy > 0 && now.ms < *x.drain_end_ms)
      return wake_at(x.drain_end_ms);
    answer_job(x, failure{ec::not_leader, "the job was stopped"});
    x.process = process_stage::ending;
    auto grace_ms = x.from->launch->grace_ms;
    steps_.stops.push_back(
      {x.pod.name,
       {is_ending_ ? std::min(grace_ms, last_grace_ms) : grace_ms}});
    return;
  }
  if (x.process != process_stage::none || x.is_finished())
    return;
  if (!x.from->launch) {
    // Only another blueprint can help, so there is no time to try again.
    if (x.failures == 0)
      x.fail({ec::invalid_resource, x.from->launch.error().detail,
              because{"CreateContainerConfigError"}},
             now);
    return;
  }
  if (now.ms < x.due_ms)
    return wake_at(x.due_ms);
  x.process = process_stage::starting;
  steps_.starts.push_back(
    {x.pod.name, for_instance(*x.from->launch, x.pod.name, x.event)});
  steps_.starts.back().what.is_dry_run = x.is_dry_run;
  if (const auto& pin = x.from->pin)
    steps_.starts.back().what.pin
      = pin->id.empty() && x.from == order_.wanted ? pin_ : *pin;
}

const instance* instance_pool::broken() const {
  const instance* found = nullptr;
  for (const auto& x : instances_) {
    if (!x.is_active())
      continue;
    if (!x.is_broken())
      return nullptr;
    found = &x;
  }
  return found;
}

/// Gives back the requests that no instance has taken in time.
void instance_pool::expire(moment now) {
  if (waiting_.empty())
    return;
  failure why{ec::no_responders,
              order_.title + " has no instance with room yet"};
  const auto* culprit = broken();
  if (is_ending_)
    why = {ec::not_leader, order_.title + " is stopping on this node"};
  else if (culprit) // Not all who may send to it may read its output.
    why
      = {ec::unreachable, order_.title + " does not run: " + culprit->pod.reason
                            + "; see its Pod " + culprit->pod.name};
  else if (order_.shape == workload_shape::constant && order_.scale.min == 0)
    why = {ec::unreachable, order_.title + " has 0 replicas"};
  auto is_hopeless = why == ec::unreachable;
  auto may_recover
    = culprit
      && (order_.has_standby || culprit->pod.reason == "ReadinessProbeFailed");
  if (is_hopeless)
    why.reason = workload_is_broken;
  if (is_ending_ || is_hopeless || waiting_.front().end_ms <= now.ms)
    std::erase_if(waiting_, [&](const request& x) {
      if (!is_ending_ && now.ms < x.end_ms
          && (x.is_patient || !is_hopeless || may_recover))
        return false;
      steps_.answers.push_back({x.id, why});
      return true;
    });
  if (!waiting_.empty())
    wake_at(waiting_.front().end_ms);
}

void instance_pool::wake_at(std::optional<int64_t> ms) {
  if (ms && (!steps_.wake_ms || *ms < *steps_.wake_ms))
    steps_.wake_ms = ms;
}

} // namespace eventd::actors
