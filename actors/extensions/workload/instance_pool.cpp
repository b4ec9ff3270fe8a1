// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/instance_pool.hpp"

#include <algorithm>
#include <csignal>
#include <limits>
#include <tuple>
#include <utility>

#include "actors/base/protocol/workloads.hpp"
#include "actors/extensions/workload/launch.hpp"

namespace eventd::actors {

namespace {

/// The longest time between SIGTERM and SIGKILL when a whole workload ends.
constexpr int64_t last_grace_ms = 5'000;

/// A process whose port has been closed for so long is started again.
constexpr int64_t closed_port_ms = 2'000;

/// A job that cannot start is dropped if no delivery has asked for it so long.
constexpr int64_t unwanted_job_ms = 10'000;

} // namespace

void instance_pool::configure(pool_order order) {
  auto renew = [&](blueprint_ptr& x) {
    for (const auto& fresh : {order.wanted, order.fallback})
      if (x && fresh && x->is_like(*fresh))
        x = fresh;
  };
  renew(serving_);
  for (auto& x : instances_) {
    renew(x.from);
    x.pod.is_outdated
      = x.from != order.wanted && order.shape != workload_shape::job;
  }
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
                   "too many requests are waiting for " + order_.title};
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
                         const result<program_update>& update,
                         const std::string& last_line, moment now) {
  // Use the room of an ended process before another workload does.
  if (update && update->end)
    for (auto& other : instances_)
      if (other.pod.lacks_room())
        other.due_ms = now.ms;
  auto* x = find(pod);
  if (!x)
    return;
  if (x->process == process_stage::ending && (!update || update->end)) {
    x->process = process_stage::none;
    if (update && x->is_finished() && x->pod.last_exit)
      x->pod.last_exit->code = update->exit_code;
    return;
  }
  if (!update) {
    answer_job(*x, update.error());
    return x->fail(update.error(), now);
  }
  if (x->is_dry_run) {
    if (!update->end)
      return;
    serving_ = x->from;
    x->process = process_stage::none;
    return drain(*x, 0, now);
  }
  x->take(*update, now);
  if (pin_.id.empty() && x->from->revision == order_.wanted->revision)
    pin_ = update->pin;
  if (!update->end)
    return;
  if (order_.shape != workload_shape::job)
    return x->crash(*update, last_line, now);
  x->note_exit(*update, now);
  finish_job(*x,
             update->exit_code == 0
               ? ""
               : "the job has ended: " + *update->end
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
  auto count = [this](auto holds) {
    return std::ranges::count_if(instances_, holds, &instance::pod);
  };
  auto passed = count(&pod_state::has_passed);
  return passed > 0
         && passed + count(&pod_state::lacks_room) >= order_.scale.min;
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
  x.pod.percent = percent_;
  x.pod.is_outdated = from != order_.wanted;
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
    answer_job(x, failure{ec::not_ready, "the job was stopped"});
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
              order_.title + " has no instance with free capacity yet"};
  const auto* culprit = broken();
  if (is_ending_)
    why = {ec::not_ready, order_.title + " is stopping on this node"};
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

// -- jobs ---------------------------------------------------------------------

/// A job belongs to its event, and not to one delivery of it. A delivery waits
/// only briefly for the start, and another node may repeat it after a failover.
void instance_pool::assign_jobs(moment now) {
  auto active = static_cast<size_t>(
    std::ranges::count_if(instances_, [](const instance& x) {
      return x.is_active() || x.process != process_stage::none;
    }));
  std::erase_if(waiting_, [&](const request& asked) {
    auto job = std::ranges::find_if(instances_, [&](const instance& x) {
      return x.identity == asked.identity && !x.is_claimed && !x.drain_end_ms;
    });
    if (job == instances_.end()) {
      if (active >= order_.scale.max)
        return false;
      ++active;
      auto& made = create(order_.wanted, now);
      made.identity = asked.identity;
      made.event = asked.event;
      job = std::prev(instances_.end());
    }
    job->asked_ms = now.ms;
    if (job->pod.phase == pod_phase::waiting)
      return false;
    running_[asked.id] = job->pod.name;
    if (job->is_finished())
      answer_job(*job, job->pod.message);
    return true;
  });
}

void instance_pool::finish_job(instance& x, const std::string& problem,
                               moment now) {
  x.pod.phase = problem.empty() ? pod_phase::succeeded : pod_phase::failed;
  x.pod.message = problem;
  x.set_ready(false, now);
  x.due_ms = now.ms + finished_job_ms;
  x.event = {};
  answer_job(x, problem);
}

void instance_pool::answer_job(instance& x,
                               const result<std::string>& outcome) {
  if (order_.shape != workload_shape::job)
    return;
  std::erase_if(running_, [&](const auto& asked) {
    if (asked.second != x.pod.name)
      return false;
    steps_.answers.push_back({asked.first, outcome});
    x.is_claimed = outcome.has_value();
    return true;
  });
}

void instance_pool::tidy_jobs(moment now) {
  size_t finished = 0;
  for (auto i = instances_.rbegin(); i != instances_.rend(); ++i) {
    auto& x = *i;
    if (x.drain_end_ms)
      continue;
    auto is_waiting = x.pod.phase == pod_phase::waiting;
    auto end_ms = x.is_finished() ? x.due_ms
                  : is_waiting    ? x.asked_ms + unwanted_job_ms
                                  : x.begun_ms + order_.timeout_ms;
    auto is_spare
      = x.is_finished()
          ? x.is_claimed && ++finished > finished_jobs_max
          : x.process == process_stage::none && x.from != order_.wanted;
    if (now.ms < end_ms && !is_spare) {
      wake_at(end_ms);
    } else if (x.is_finished() || is_waiting) {
      drain(x, 0, now);
    } else {
      x.process = process_stage::ending;
      steps_.stops.push_back({x.pod.name, {x.from->launch->grace_ms}});
      x.pod.reason = "DeadlineExceeded";
      x.pod.last_exit
        = {128 + SIGTERM, x.pod.reason, x.pod.started_ms, now.wall_ms};
      finish_job(x, "the job was active longer than its deadline", now);
    }
  }
}

// -- scaling ------------------------------------------------------------------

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

size_t instance_pool::instances_for(size_t requests) const {
  const auto& rules = order_.scale;
  size_t each = std::max(rules.concurrency == 0
                           ? rules.target
                           : std::min(rules.target, rules.concurrency),
                         1U);
  return std::min<size_t>((requests + each - 1) / each, rules.max);
}

/// More instances come at once, and a spare one goes after `idle_ms`.
uint32_t instance_pool::instances_needed(moment now) {
  const auto& rules = order_.scale;
  if (order_.shape == workload_shape::constant)
    return rules.min;
  auto need = instances_for(load());
  if (growth_) {
    need = std::max(need, growth_->instances);
    wake_at(growth_->end_ms);
  }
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

uint32_t instance_pool::instances_allowed(moment now) {
  if (!ceiling_ || now.ms >= ceiling_->end_ms)
    return UINT32_MAX;
  wake_at(ceiling_->end_ms);
  return static_cast<uint32_t>(ceiling_->instances);
}

/// Replaces old instances one by one. There is at most one more than needed,
/// and no ready one ends before another has taken its place.
void instance_pool::scale(moment now) {
  auto needed = std::min(instances_needed(now), instances_allowed(now));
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
/// is ready, users expect it to answer, so its instances win a tie.
void instance_pool::assign() {
  auto room = order_.scale.concurrency;
  auto rank = [this](const instance& x) {
    return std::tuple{x.busy, x.from != serving_, x.last_request};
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

// -- handover -----------------------------------------------------------------

size_t instance_pool::ready() const {
  return static_cast<size_t>(
    std::ranges::count_if(instances_, &pod_state::is_ready, &instance::pod));
}

size_t instance_pool::updated() const {
  return static_cast<size_t>(
    std::ranges::count_if(instances_, [](const instance& x) {
      return x.pod.is_ready && !x.pod.is_outdated;
    }));
}

std::pair<bool, double> instance_pool::pressure() const {
  auto count = ready();
  if (count == 0)
    return {true, std::numeric_limits<double>::max()};
  auto each = static_cast<double>(load()) / static_cast<double>(count);
  auto room = order_.scale.concurrency;
  auto is_full = room > 0 && each >= room;
  return {is_full, is_full ? each / room : each};
}

bool instance_pool::grow_for(size_t requests, bool gives_up, moment now) {
  auto count = ready();
  if (!growth_ || count > grown_ || (!gives_up && now.ms >= growth_->end_ms)) {
    growth_ = timed_size{0, now.ms + order_.progress_deadline_ms};
    grown_ = count;
  }
  growth_->instances
    = std::max<size_t>(instances_for(requests), order_.scale.min);
  // They stay even if the handover ends before their first request.
  last_need_ = std::max(last_need_, growth_->instances);
  return count < growth_->instances && now.ms < growth_->end_ms;
}

void instance_pool::carry(uint32_t percent) {
  growth_.reset();
  if (std::exchange(percent_, percent) != percent)
    for (auto& x : instances_)
      x.pod.percent = percent;
}

bool instance_pool::is_replacing() const {
  return std::ranges::any_of(instances_, &pod_state::is_outdated,
                             &instance::pod);
}

bool instance_pool::is_changing() const {
  return (!order_.is_proven || growth_ || is_replacing())
         && order_.wanted->launch
         && std::ranges::none_of(instances_, [](const instance& x) {
              return !x.pod.is_outdated && x.pod.trial == trial_state::failed;
            });
}

bool instance_pool::lacks_room() const {
  auto found = false;
  for (const auto& x : instances_) {
    if (x.pod.is_ready || x.pod.is_outdated || !x.is_active())
      continue;
    if (!x.pod.lacks_room() || x.process != process_stage::none)
      return false;
    found = true;
  }
  return found;
}

void instance_pool::give_room(moment now) {
  ceiling_ = timed_size{ready() - 1, now.ms + order_.progress_deadline_ms};
}

} // namespace eventd::actors
