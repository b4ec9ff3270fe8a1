// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/later/schedule_impl.hpp"

#include <algorithm>
#include <utility>

#include "actors/protocol/actor_time.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// A round reads so many whole events for finds and cancels, or for a list.
constexpr size_t round_cancels_max = 64;
constexpr uint64_t round_listed_max = 1'000;

} // namespace

caf::behavior schedule_impl::make_behavior() {
  monitor(wiring_.log);
  set_down_handler([this](caf::down_msg& x) { quit(x.reason); });
  turn();
  return {
    [this](atom::schedule, event_batch& events, schedule_request& request) {
      take(std::move(events), std::move(request));
      return caf::delegated<schedule_answer>{};
    },
    [this](atom::tick) {
      wakes_.erase(wakes_.begin(), wakes_.upper_bound(clock_ms(this)));
      turn();
    },
    [this](atom::configure, const channel_settings& x) {
      is_repeatable_ = x.dedup_window_ms > 0;
    },
  };
}

void schedule_impl::on_exit() {
  refuse_round({ec::timeout, "the channel has moved; the outcome is unknown"});
  for (auto& x : std::exchange(queue_, {}))
    x.promise.deliver(
      to_caf(failure{ec::not_leader, "the channel has stopped on this node"}));
  store_ = nullptr;
  wiring_ = {};
}

void schedule_impl::take(event_batch events, schedule_request request) {
  queued x{{std::move(events), std::move(request)}, make_response_promise()};
  auto bytes = x.job.events.records().size();
  // The CHANNEL has one check open at a time, and publishes wait behind it.
  if (x.job.request.verb != schedule_verb::check
      && (queue_.size() >= limits::channel_queue_requests_max
          || queue_bytes_ + bytes > limits::channel_queue_bytes_max)) {
    x.promise.deliver(to_caf(failure{
      ec::overloaded, "too many requests about events for later are waiting"}));
    return;
  }
  queue_bytes_ += bytes;
  queue_.push_back(std::move(x));
  turn();
}

// -- rounds -------------------------------------------------------------------

/// A round in memory may end inside the call that begins it.
void schedule_impl::turn() {
  if (getf(is_shutting_down_flag) || std::exchange(is_turning_, true))
    return;
  while (!is_busy_ && begin_round()) {
  }
  is_turning_ = false;
  report();
  sleep();
}

/// @returns false if there is nothing to do
bool schedule_impl::begin_round() {
  auto may_work = clock_ms(this) >= resume_ms_;
  auto releases = is_synced_ && may_work && is_due();
  if (queue_.empty() && !entered_ && !releases && (is_synced_ || !may_work))
    return false;
  is_busy_ = true;
  if (!is_synced_)
    sync();
  else if (entered_)
    remove_entered();
  else if (has_released_ = releases && (queue_.empty() || !has_released_);
           has_released_)
    release();
  else
    serve();
  return true;
}

void schedule_impl::end_round() {
  is_busy_ = false;
  turn();
}

void schedule_impl::sync() {
  store_->sync([this](const result<channel_place>& x) {
    if (!x) {
      queue_bytes_ = 0;
      for (auto& y : std::exchange(queue_, {}))
        y.promise.deliver(to_caf(x.error()));
      entered_.reset();
      return hold_back(x.error());
    }
    if (std::exchange(term_, x->term) != x->term) {
      // Another node may have removed them, or added others.
      cursor_.reset();
      entered_.reset();
    }
    totals_ = x->scheduled;
    cursor_.on_totals(totals_);
    is_synced_ = true;
    end_round();
  });
}

void schedule_impl::read(schedule_query what,
                         std::function<void(schedule_page)> then) {
  if (totals_.count == 0)
    return then({});
  what.total = totals_.count;
  store_->read(std::move(what),
               [this, then = std::move(then)](result<schedule_page> x) {
                 x ? then(std::move(*x)) : fail_round(x.error());
               });
}

void schedule_impl::change(storage::command x,
                           std::function<void(raft_index)> then) {
  is_synced_ = false;
  store_->change(std::move(x),
                 [this, then = std::move(then)](const result<raft_index>& at) {
                   if (at)
                     return then(*at);
                   cursor_.reset();
                   fail_round(at.error());
                 });
}

void schedule_impl::confirm_and_answer() {
  store_->confirm([this](const result<raft_index>& x) {
    is_synced_ = x.has_value();
    x ? answer_round() : fail_round(x.error());
  });
}

void schedule_impl::answer_round() {
  // The CHANNEL stops checking when it hears that nothing is left.
  auto is_publish = [](const queued& x) {
    return x.job.request.verb == schedule_verb::publish;
  };
  auto will_have = jobs_.front().request.verb == schedule_verb::check
                   && std::ranges::any_of(queue_, is_publish);
  for (size_t i = 0; i < jobs_.size(); ++i) {
    jobs_[i].answer.total = totals_.count + (will_have ? 1 : 0);
    promises_[i].deliver(std::move(jobs_[i].answer));
  }
  jobs_.clear();
  promises_.clear();
  end_round();
}

void schedule_impl::fail_round(const failure& why) {
  if (jobs_.empty())
    return hold_back(why);
  refuse_round(why);
  end_round();
}

void schedule_impl::refuse_round(failure why) {
  if (is_repeatable_ && (why == ec::timeout || why == ec::shutting_down))
    why = {ec::not_leader, "the channel is moving to another node"};
  for (auto& x : std::exchange(promises_, {}))
    x.deliver(to_caf(why));
  jobs_.clear();
}

// -- requests -----------------------------------------------------------------

/// Takes the oldest request, and those with the same verb that fit.
void schedule_impl::serve() {
  using enum schedule_verb;
  auto verb = queue_.front().job.request.verb;
  auto has_events = verb == publish || verb == check;
  auto jobs_max = has_events ? SIZE_MAX : verb == list ? 1 : round_cancels_max;
  schedule_query what{has_events ? schedule_query::kind::by_hash
                                 : schedule_query::kind::by_id};
  size_t bytes = 0;
  std::erase_if(queue_, [&](queued& x) {
    auto& [events, request, hashes, answer] = x.job;
    if (request.verb != verb || jobs_.size() >= jobs_max
        || bytes >= limits::entry_bytes_max)
      return false;
    queue_bytes_ -= events.records().size();
    if (verb == publish && answer_at_once(x))
      return true;
    bytes += events.records().size();
    for (size_t i = 0; i < events.size(); ++i)
      hashes.push_back(hash_of(events[i]));
    if (!has_events)
      hashes = {hash_of(request.source, request.id)};
    what.hashes.insert(what.hashes.end(), hashes.begin(), hashes.end());
    jobs_.push_back(std::move(x.job));
    promises_.push_back(std::move(x.promise));
    return true;
  });
  if (jobs_.empty())
    return end_round();
  if (verb == list)
    return this->list();
  read(std::move(what), [this, verb](schedule_page found) {
    if (verb == publish)
      this->publish(found);
    else if (verb != check)
      this->cancel(std::move(found));
    else if (mark_waiting(jobs_, found))
      confirm_and_answer();
    else
      answer_round();
  });
}

/// Gives a publish its time. One for now needs to wait only behind events that
/// are due, because it may have the same time as those.
bool schedule_impl::answer_at_once(queued& x) {
  auto now_ms = wiring_.wall_ms();
  auto due_ms = due_time(x.job.request.when, now_ms);
  if (!due_ms) {
    x.promise.deliver(to_caf(due_ms.error()));
    return true;
  }
  x.job.answer.due_ms = *due_ms;
  auto is_due = [now_ms](const auto& y) { return y.answer.due_ms <= now_ms; };
  if (!is_due(x.job) || cursor_.next().due_ms <= now_ms
      || std::ranges::any_of(jobs_, is_due))
    return false;
  x.promise.deliver(x.job.answer);
  return true;
}

void schedule_impl::publish(const schedule_page& waiting) {
  auto go_on = [this, waiting](const result<std::vector<append_result>>& x) {
    if (!x)
      return fail_round(x.error());
    add(sort_out(jobs_, waiting, *x, wiring_.wall_ms()));
  };
  // The windows of an engine's partitions see the events when they enter.
  if (has_engine_)
    return go_on(std::vector<append_result>{});
  ask_for<std::vector<append_result>>(*this, go_on, wiring_.log, atom::dedup_v,
                                      batch_of(jobs_));
}

void schedule_impl::add(std::vector<scheduled_event> events) {
  if (events.empty())
    return confirm_and_answer();
  uint64_t bytes = 0;
  auto first_ms = INT64_MAX;
  for (const auto& x : events) {
    bytes += scheduled_bytes(x.record.size());
    first_ms = std::min(first_ms, x.key.due_ms);
  }
  if (auto ok = store_->admit(bytes); !ok) {
    is_synced_ = false; // Other channels may make room.
    return fail_round(ok.error());
  }
  change(storage::schedule_events{id_, totals_.version, std::move(events)},
         [this, first_ms](raft_index at) {
           cursor_.on_added({first_ms, at.value, 0});
           answer_round();
         });
}

/// Also serves finds, which remove nothing.
void schedule_impl::cancel(schedule_page found) {
  removal made{id_, totals_.version, cursor_.first(), {}};
  auto now_ms = wiring_.wall_ms();
  // This node, or an earlier leader, may have sent what is due.
  auto sent_ms = has_engine_ ? std::max(tried_ms_, now_ms) : -1;
  for (auto& job : jobs_) {
    job.answer.due_ms = now_ms;
    auto x = take_found(job, found);
    if (!x || job.request.verb != schedule_verb::cancel)
      continue;
    job.answer.is_too_late
      = x->key.due_ms <= sent_ms && !cursor_.has_skipped(x->key);
    if (!job.answer.is_too_late)
      made.events.push_back(removal_item(*x));
  }
  if (made.events.empty())
    return confirm_and_answer();
  for (const auto& x : made.events)
    cursor_.on_cancelled(x.key);
  change(std::move(made), [this](raft_index) { answer_round(); });
}

void schedule_impl::list() {
  const auto& request = jobs_.front().request;
  schedule_query what;
  what.from = std::max(request.from, cursor_.first());
  what.events_max = std::clamp<uint64_t>(request.limit, 1, round_listed_max);
  what.bytes_max = limits::entry_bytes_max;
  read(std::move(what), [this](const schedule_page& page) {
    auto& answer = jobs_.front().answer;
    for (const auto& x : page.events)
      answer.events.push_back(listed(x));
    answer.next = page.next.value_or(due_key{});
    confirm_and_answer();
  });
}

schedule_actor spawn_schedule(caf::actor_system& system,
                              schedule_wiring wiring) {
  return caf::actor_cast<schedule_actor>(
    system.spawn<schedule_impl>(std::move(wiring)));
}

} // namespace eventd::actors
