// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/instance.hpp"

#include <utility>

#include "storage/model/backoff.hpp"

namespace eventd::actors {

namespace {

/// The pause before a new process begins at a second, and doubles up to this.
constexpr int64_t restart_pause_ms_max = 60'000;

/// Once a process has run for this long, earlier failures no longer count.
constexpr int64_t healthy_process_ms = 60'000;

/// A process without a port is ready once it has run for this long, or for the
/// second time if it has failed repeatedly.
constexpr int64_t settle_ms = 1'000;
constexpr int64_t settle_again_ms = 10'000;

/// After so long, the Pod says that its port is not open.
constexpr int64_t slow_port_ms = 5'000;

/// The exit code of an EventTransform whose expression does not parse.
constexpr int32_t bad_expression_code = 65;

constexpr size_t last_line_bytes_max = 200;

int64_t pause_after(uint32_t failures) {
  return backoff<int64_t>(1'000, restart_pause_ms_max, failures - 1);
}

} // namespace

bool blueprint::is_like(const blueprint& other) const {
  if (revision != other.revision
      || launch.has_value() != other.launch.has_value())
    return false;
  if (!launch)
    return launch.error().detail == other.launch.error().detail;
  if (launch->pull_logins == other.launch->pull_logins)
    return *launch == *other.launch;
  // Some registries need a new login every few hours. That replaces no
  // instance.
  auto renewed = *launch;
  renewed.pull_logins = other.launch->pull_logins;
  return renewed == *other.launch;
}

bool instance::is_broken() const {
  if (pod.is_ready)
    return false;
  if (process != process_stage::none)
    return pod.reason == "ProgressDeadlineExceeded"
           || (pod.reason == "ReadinessProbeFailed" && busy == 0);
  // After a single crash, the next process starts in a second.
  return failures > (pod.reason == "CrashLoopBackOff" ? 1U : 0U);
}

void instance::set_ready(bool is_ready, moment now) {
  if (std::exchange(pod.is_ready, is_ready) != is_ready) {
    pod.changed_ms = now.wall_ms;
    if (!is_ready)
      last_life_ms = now.ms - changed_ms;
    changed_ms = now.ms;
  }
  if (is_ready) {
    has_been_ready = true;
    pod.reason.clear();
    pod.message.clear();
  }
}

void instance::take(const program_update& update, moment now) {
  if (!update.address.empty())
    address = update.address;
  if (update.probe_problem || process == process_stage::starting)
    probe_problem = update.probe_problem;
  if (!update.pin.id.empty())
    pod.pin = update.pin;
  if (process != process_stage::starting)
    return;
  pod.warning = update.warning;
  has_been_ready = false;
  process = process_stage::running;
  closed_ms.reset();
  begun_ms = now.ms;
  pod.phase = drain_end_ms ? pod_phase::stopping : pod_phase::running;
  pod.started_ms = now.wall_ms;
  pod.restarts += pod.last_exit ? 1 : 0;
  if (pod.reason != "CrashLoopBackOff") {
    pod.reason.clear();
    pod.message.clear();
  }
}

void instance::note_exit(const program_update& update, moment now) {
  const auto* reason = update.is_out_of_memory ? "OOMKilled"
                       : update.exit_code == 0 ? "Completed"
                                               : "Error";
  pod.last_exit = {update.exit_code, reason, pod.started_ms, now.wall_ms};
  process = process_stage::none;
  address.clear();
  set_ready(false, now);
}

void instance::crash(const program_update& update, const std::string& last_line,
                     moment now) {
  note_exit(update, now);
  failures = now.ms > begun_ms + healthy_process_ms ? 1 : failures + 1;
  // One crash of a server that has worked may be the fault of one request.
  if (failures > 1
      || (from->needs_port && !has_answered
          && now.ms <= begun_ms + healthy_process_ms))
    pod.trial = trial_state::failed;
  else
    pod.trial = trial_state::pending;
  due_ms = now.ms + pause_after(failures);
  pod.phase = pod_phase::waiting;
  pod.started_ms = 0;
  pod.reason = "CrashLoopBackOff";
  pod.message = "the program has ended: " + update.end.value_or("")
                + (last_line.empty() ? "" : "; " + last_line);
  if (from->launch->is_transform && update.exit_code == bad_expression_code) {
    pod.reason = "InvalidExpression";
    pod.message = last_line;
  }
}

void instance::fail(const failure& why, moment now) {
  process = process_stage::none;
  address.clear();
  set_ready(false, now);
  // A full node says nothing about this workload, and may have room soon.
  failures
    = why.reason == "Unschedulable" ? std::min(failures + 1, 2U) : failures + 1;
  due_ms = now.ms + pause_after(failures);
  pod.phase = pod_phase::waiting;
  pod.started_ms = 0;
  pod.reason = why.reason.empty() ? "RunContainerError" : why.reason;
  if (pod.reason == "ErrImagePull" && failures > 1)
    pod.reason = "ImagePullBackOff";
  pod.message = why.detail;
  if (failures > 2)
    pod.trial = trial_state::failed;
}

std::optional<int64_t> instance::check(int64_t progress_deadline_ms,
                                       moment now) {
  if (process != process_stage::running || drain_end_ms)
    return {};
  auto age = now.ms - begun_ms;
  auto settle = failures > 1 ? settle_again_ms : settle_ms;
  const auto& what = *from->launch;
  auto is_up = !address.empty() || (!from->needs_port && age >= settle);
  set_ready(
    is_up && (probe_problem ? probe_problem->empty() : !what.awaits_probes()),
    now);
  if (pod.is_ready)
    return {};
  if (!is_up && !from->needs_port)
    return begun_ms + settle;
  auto slow_ms = std::min(slow_port_ms, progress_deadline_ms);
  if (age < slow_ms && !has_been_ready)
    return begun_ms + slow_ms;
  auto port = what.image.empty() ? std::string{"the port in $PORT"}
                                 : "0.0.0.0:" + std::to_string(what.port);
  pod.message = is_up ? probe_problem.value_or("its probe has not ended yet")
                      : "nothing listens on " + port;
  pod.reason = has_been_ready ? "ReadinessProbeFailed" : "Unhealthy";
  if (auto end_ms = std::max(begun_ms, changed_ms) + progress_deadline_ms;
      now.ms < end_ms)
    return end_ms;
  pod.reason = "ProgressDeadlineExceeded";
  pod.trial = trial_state::failed;
  return {};
}

/// After a failure it must stay twice as long as it did then. So one that
/// always ends after the same time never passes again.
std::optional<int64_t> instance::check_trial(int64_t trial_ms, moment now) {
  if (!pod.is_ready || pod.trial == trial_state::passed)
    return {};
  if (pod.trial == trial_state::failed && last_life_ms <= healthy_process_ms)
    trial_ms = std::max(trial_ms, 2 * last_life_ms);
  if (now.ms < changed_ms + trial_ms)
    return changed_ms + trial_ms;
  pod.trial = trial_state::passed;
  return {};
}

std::string last_line_of(std::string output) {
  output.erase(output.find_last_not_of(" \t\n") + 1);
  output.erase(0, output.rfind('\n') + 1);
  keep_last_lines(output, last_line_bytes_max);
  return output;
}

} // namespace eventd::actors
