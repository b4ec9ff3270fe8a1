// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How WORKLOAD runs processes through HOST, and reports them.

#include "actors/extensions/workload/workload.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/object/metadata.hpp"
#include "actors/extensions/workload/workload_impl.hpp"

namespace eventd::actors {

namespace {

/// How long a deleted workload's instances get to finish their requests.
constexpr int64_t deleted_drain_ms = 1'000;

/// The least time between two reports of a ContainerSource's output.
constexpr int64_t output_report_ms = 1'000;

/// HOST answers earlier if there are updates.
constexpr int64_t quiet_process_ms = 3'600'000;

constexpr size_t tail_bytes_max = 1'024;

} // namespace

workload_impl::workload_impl(caf::actor_config& config, workload_wiring wiring,
                             workload_order order)
  : workload_actor::base(config), wiring_(std::move(wiring)),
    core_({[this] { return generated_name("", wiring_.new_uid()); },
           [this] { return *wiring_.processes > crowded_processes; }}),
    relay_({wiring_.router, std::bind_front(&workload_impl::add_event, this),
            std::bind_front(&workload_impl::send_to_sink, this),
            [this] { return now().ms; }}) {
  core_.configure(std::move(order));
}

workload_actor::behavior_type workload_impl::make_behavior() {
  set_exit_handler([this](caf::exit_msg&) { end_now(); });
  pump();
  return {
    [this](atom::deliver, delivery_request& x) { return deliver(x); },
    [this](atom::proxy, const std::string&, proxied_request& x) {
      return proxy(x);
    },
    [this](atom::read, const std::string&, log_request& x) { return read(x); },
    [this](atom::stop, const std::string&, end_request) {
      stoppers_.push_back(make_response_promise());
      core_.end(deleted_drain_ms, now());
      pump();
      return caf::delegated<end_answer>{};
    },
    [this](atom::stop, uint64_t drain_ms) {
      core_.end(static_cast<int64_t>(drain_ms), now());
      pump();
    },
    [this](atom::configure, workload_order& order) {
      if (wiring_.source
          && !order.pools.at(0).wanted->is_like(
            *core_.order().pools.at(0).wanted))
        source_ = {};
      core_.configure(std::move(order));
      has_update_ = true;
      pump();
    },
    [this](atom::evict, const std::string& pod) {
      core_.remove(pod, now());
      has_update_ = true;
      pump();
    },
    [this](atom::rest) {
      resters_.push_back(make_response_promise());
      pump();
      return caf::delegated<bool>{};
    },
  };
}

moment workload_impl::now() const {
  auto steady = home_system().clock().now().time_since_epoch();
  return {std::chrono::duration_cast<std::chrono::milliseconds>(steady).count(),
          wiring_.wall_ms()};
}

void workload_impl::pump() {
  auto at = now();
  auto steps = core_.next(at);
  for (auto& x : steps.starts)
    start(x);
  for (const auto& x : steps.stops)
    ask_host(x.pod, x.how);
  for (const auto& x : steps.sends)
    send_on(x);
  for (const auto& x : steps.answers)
    answer(x);
  if (requests_.empty())
    for (auto& x : std::exchange(resters_, {}))
      x.deliver(true);
  if (steps.wake_ms)
    wake_at(*steps.wake_ms);
  forget_slots();
  wake_readers(at);
  report(at);
  if (core_.has_ended())
    end_now();
}

/// An earlier timer is enough, because each `pump` asks for the next one.
void workload_impl::wake_at(int64_t ms) {
  if (!timers_.empty() && *timers_.begin() <= ms)
    return;
  timers_.insert(ms);
  run_after(this, ms - now().ms, [this, ms] {
    timers_.erase(ms);
    pump();
  });
}

void workload_impl::end_now() {
  for (auto& [pod, slot] : slots_)
    close(slot);
  auto why = to_caf(
    failure{ec::not_ready, core_.order().title + " has stopped on this node"});
  // An event may be sent again, but not a request that an instance has seen.
  auto cut = to_caf(failure{ec::unreachable, "its instance was stopped"});
  for (auto& [id, x] : std::exchange(requests_, {}))
    x.then(caf::make_message(
      std::holds_alternative<proxied_request>(x.what) ? cut : why));
  for (auto& x : std::exchange(readers_, {}))
    x.promise.deliver(why);
  for (auto& x : std::exchange(stoppers_, {}))
    x.deliver(end_answer{});
  quit(caf::exit_reason::user_shutdown);
}

// -- processes ----------------------------------------------------------------

void workload_impl::start(workload_steps::start& x) {
  auto& slot = slots_[x.pod];
  slot.name = wiring_.uid + '/' + x.pod + '/' + std::to_string(++serial_);
  slot.tail.clear();
  slot.has_spoken = false;
  ++*wiring_.processes;
  ask_host(x.pod, std::move(x.what));
}

void workload_impl::ask_host(const std::string& pod, host_request what) {
  auto& slot = slots_.at(pod);
  ++slot.asks;
  auto heard
    = [this, pod, name = slot.name](const result<program_update>& update) {
        auto found = slots_.find(pod);
        if (found != slots_.end() && found->second.name == name)
          hear(pod, update);
      };
  request(wiring_.host, caf::infinite, atom::call_v, slot.name, std::move(what))
    .then([heard](
            host_answer& x) { heard(std::move(std::get<program_update>(x))); },
          [heard](const caf::error& why) { heard(from_caf(why)); });
}

void workload_impl::hear(const std::string& pod,
                         const result<program_update>& update) {
  auto at = now();
  auto& slot = slots_.at(pod);
  --slot.asks;
  if (update) {
    if (!std::exchange(slot.has_spoken, true)) {
      slot.previous = std::exchange(slot.log, pod_log{});
      if (const auto* x = core_.find(pod); x && !x->is_dry_run) {
        started_ = x->from->revision;
        source_.note_start();
      }
    }
    slot.log->add(update->output, at.wall_ms);
    slot.tail += update->output;
    keep_last_lines(slot.tail, tail_bytes_max);
  }
  if (update && wiring_.source && !update->output.empty()) {
    source_.add_output(update->output);
    has_output_ = true;
  }
  auto is_over = !update || update->end;
  core_.take(pod, update, is_over ? last_line_of(slot.tail) : "", at);
  if (is_over)
    close(slot);
  else if (slot.asks == 0)
    ask_host(pod, next_piece{quiet_process_ms});
  auto is_stop = !update && update.error() == ec::shutting_down;
  if (const auto* found = core_.find(pod);
      found && is_over && !is_stop && found->is_active()) {
    const auto& x = *found;
    if (wiring_.source && found == source_instance())
      source_.note_failure(
        x, update ? std::nullopt : std::optional{update.error()}, at.wall_ms);
    has_update_ = true;
    if (std::exchange(slot.noted, x.pod.message) != x.pod.message
        && wiring_.note)
      wiring_.note(core_.order().title + ": " + x.pod.message);
  }
  pump();
}

void workload_impl::close(pod_slot& slot) {
  if (slot.name.empty())
    return;
  send(wiring_.host, atom::stop_v, std::exchange(slot.name, {}));
  slot.asks = 0;
  --*wiring_.processes;
  if (slot.has_spoken)
    slot.log->end();
}

/// A log goes with its Pod.
void workload_impl::forget_slots() {
  std::erase_if(slots_, [this](const auto& slot) {
    return slot.second.name.empty() && !core_.find(slot.first);
  });
}

// -- reports ------------------------------------------------------------------

/// The status of a ContainerSource is that of its newest template.
const instance* workload_impl::source_instance() const {
  const instance* found = nullptr;
  for (const auto* x : core_.instances())
    if (x->from == core_.order().pools.at(0).wanted)
      found = x;
  return found;
}

void workload_impl::report(moment at) {
  auto all = core_.instances();
  if (has_output_ && at.ms < report_due_ms_)
    wake_at(report_due_ms_);
  else if (has_output_)
    has_update_ = true;
  if (!has_update_ && std::ranges::equal(all, reported_, {}, &instance::pod))
    return;
  has_update_ = has_output_ = false;
  report_due_ms_ = at.ms + output_report_ms;
  reported_.clear();
  workload_report made{wiring_.uid, {}, {}, std::exchange(started_, 0)};
  for (const auto* x : all) {
    reported_.push_back(x->pod);
    if (!x->is_deleted)
      made.pods.emplace(x->pod.name,
                        json::serialize(pod_document(x->from->frame, x->pod)));
  }
  if (auto base = wiring_.source) {
    base->status["observedGeneration"] = core_.order().generation;
    made.source = source_.report(std::move(*base), source_instance());
  }
  send(wiring_.watcher, atom::report_v, std::move(made));
}

workload_actor spawn_workload(caf::actor_system& system, workload_wiring wiring,
                              workload_order order) {
  return system.spawn<workload_impl>(std::move(wiring), std::move(order));
}

} // namespace eventd::actors
