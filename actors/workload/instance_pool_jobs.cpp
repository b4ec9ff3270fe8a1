// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Gives each event of a JobSink an instance of its own.

#include <algorithm>
#include <csignal>

#include "actors/workload/instance_pool.hpp"

namespace eventd::actors {

namespace {

/// A job that cannot start is dropped if no delivery has asked for it so long.
constexpr int64_t unwanted_job_ms = 10'000;

} // namespace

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

} // namespace eventd::actors
