// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/delayed/schedule.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/host/engine_driver.hpp"
#include "actors/base/host/engine_plan.hpp"
#include "actors/channel/delayed/schedule_impl.hpp"
#include "actors/channel/timer_mark.hpp"
#include "storage/model/limits.hpp"
#include "storage/state/removal_record.hpp"

namespace eventd::actors {

namespace {

/// The most whole events that one round reads for finds and cancels, or a list.
constexpr size_t round_cancels_max = 64;
constexpr uint64_t round_listed_max = 1'000;

/// The most events in one append. `limits::entry_bytes_max` also limits it.
constexpr uint64_t release_events_max = 4'096;

/// The wall clock may jump, so it is read this often while an event waits.
constexpr int64_t schedule_sleep_ms_max = 2'000;

/// An event is overdue if it is still unpublished this long after its due time.
constexpr int64_t overdue_ms = 5'000;

constexpr int64_t release_retry_ms = 250;
constexpr int64_t skipped_retry_ms = 30'000;
constexpr int64_t schedule_report_ms = 250;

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
    [this](atom::configure, const channel_settings& settings) {
      is_repeatable_ = settings.dedup_window_ms > 0;
      in_engine_.set_window(settings.topic ? settings.topic->dedup_window_ms
                                           : 0);
    },
    [this](atom::stop) {
      stopped_ = make_response_promise();
      turn();
      return caf::delegated<bool>{};
    },
  };
}

void schedule_impl::on_exit() {
  refuse_round({ec::timeout, "the channel has moved; the outcome is unknown"});
  for (auto& x : std::exchange(queue_, {}))
    x.promise.deliver(
      to_caf(failure{ec::not_ready, "the channel has stopped on this node"}));
  permit_ = nullptr;
  store_ = nullptr;
  wiring_ = {};
}

void schedule_impl::take(event_batch events, schedule_request request) {
  queued item{{std::move(events), std::move(request)}, make_response_promise()};
  auto bytes = item.job.events.records().size();
  // The CHANNEL has one check open at a time, and publishes wait behind it.
  if (item.job.request.verb != schedule_verb::check
      && (queue_.size() >= limits::channel_queue_requests_max
          || queue_bytes_ + bytes > limits::channel_queue_bytes_max)) {
    item.promise.deliver(to_caf(failure{
      ec::overloaded, "too many requests about delayed events are waiting"}));
    return;
  }
  queue_bytes_ += bytes;
  queue_.push_back(std::move(item));
  turn();
}

// -- rounds -------------------------------------------------------------------

/// With a store in memory, a round may end inside the call that begins it.
void schedule_impl::turn() {
  if (getf(is_shutting_down_flag) || std::exchange(is_turning_, true))
    return;
  while (!is_busy_ && begin_round()) {
  }
  is_turning_ = false;
  if (stopped_.pending() && !is_busy_) {
    totals_ = {}; // The next SCHEDULE reports them.
    report_ms_ = 0;
    report();
    std::exchange(stopped_, {}).deliver(true);
    return quit(caf::exit_reason::user_shutdown); // Any other ends the CHANNEL.
  }
  report();
  sleep();
}

/// @returns false if there is nothing to do
bool schedule_impl::begin_round() {
  auto may_work = clock_ms(this) >= resume_ms_;
  auto wants_permit = may_work && (is_synced_ ? is_due() : permit_ != nullptr);
  if (!wants_permit)
    permit_ = nullptr;
  auto releases = is_synced_ && wants_permit && has_permit();
  if (queue_.empty() && !entered_ && !releases && (is_synced_ || !may_work))
    return false;
  is_busy_ = true;
  if (wiring_.awaits_seal)
    look_for_seal();
  else if (!is_synced_)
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
  if (std::exchange(is_releasing_, false))
    permit_ = nullptr;
  turn();
}

void schedule_impl::look_for_seal() {
  auto go_on = [this](const result<std::string>& row) {
    if (!row || row->empty())
      return fail_sync({ec::not_ready, "the channel is moving into an engine"});
    wiring_.awaits_seal = false;
    end_round();
  };
  ask_for<std::string>(*this, go_on, wiring_.shard, atom::cursor_v,
                       storage::seal_row(id_));
}

void schedule_impl::fail_sync(const failure& why) {
  queue_bytes_ = 0;
  for (auto& item : std::exchange(queue_, {}))
    item.promise.deliver(to_caf(why));
  entered_.reset();
  hold_back(why);
}

void schedule_impl::sync() {
  store_->sync([this](const result<channel_place>& place) {
    if (!place)
      return fail_sync(place.error());
    if (std::exchange(term_, place->term) != place->term) {
      // Another node may have removed events, or added others.
      cursor_.reset();
      entered_.reset();
    }
    totals_ = place->scheduled;
    cursor_.on_totals(totals_);
    is_synced_ = true;
    end_round();
  });
}

void schedule_impl::read(schedule_query query,
                         std::function<void(schedule_page)> then) {
  if (totals_.count == 0)
    return then({});
  query.total = totals_.count;
  store_->read(std::move(query),
               [this, then = std::move(then)](result<schedule_page> page) {
                 page ? then(std::move(*page)) : fail_round(page.error());
               });
}

void schedule_impl::change(storage::command command,
                           std::function<void(raft_index)> then) {
  is_synced_ = false;
  store_->change(std::move(command),
                 [this, then = std::move(then)](const result<raft_index>& at) {
                   if (at)
                     return then(*at);
                   cursor_.reset();
                   fail_round(at.error());
                 });
}

void schedule_impl::confirm_and_answer() {
  store_->confirm([this](const result<raft_index>& confirmed) {
    is_synced_ = confirmed.has_value();
    confirmed ? answer_round() : fail_round(confirmed.error());
  });
}

void schedule_impl::answer_round() {
  // The CHANNEL stops checking when an answer says that no events are left.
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
  auto is_accepted = queue_.front().job.request.is_accepted;
  auto has_events = verb == publish || verb == check;
  auto jobs_max = has_events ? SIZE_MAX
                  : verb == list || verb == send || verb == erase
                    ? 1
                    : round_cancels_max;
  schedule_query query{has_events ? schedule_query::kind::by_hash
                                  : schedule_query::kind::by_id};
  size_t bytes = 0;
  std::erase_if(queue_, [&](queued& item) {
    auto& [events, request, hashes, answer] = item.job;
    if (request.verb != verb || request.is_accepted != is_accepted
        || jobs_.size() >= jobs_max || bytes >= limits::entry_bytes_max)
      return false;
    queue_bytes_ -= events.records().size();
    if (verb == publish && answer_at_once(item))
      return true;
    bytes += events.records().size();
    for (size_t i = 0; i < events.size(); ++i)
      hashes.push_back(hash_of(events[i]));
    if (answer.needs_marks)
      events = with_timer_marks(events, request.when);
    query.with_sizes |= request.when.replaces;
    if (!has_events) {
      hashes = {hash_of(request.source, request.id)};
      answer.cancelled_ms = cancels_.find(request.source, request.id);
    }
    query.hashes.insert(query.hashes.end(), hashes.begin(), hashes.end());
    jobs_.push_back(std::move(item.job));
    promises_.push_back(std::move(item.promise));
    return true;
  });
  if (jobs_.empty())
    return end_round();
  if (verb == list || verb == erase)
    return this->list();
  read(std::move(query), [this, verb](schedule_page found) {
    if (verb == publish)
      this->publish(found);
    else if (verb == send)
      send_now(std::move(found));
    else if (verb != check)
      this->cancel(std::move(found));
    else if (mark_waiting(jobs_, found))
      confirm_and_answer();
    else
      answer_round();
  });
}

/// Sets the due time of a publish, and answers it if it need not wait. One that
/// is due now waits only behind due events, since it may share their time.
bool schedule_impl::answer_at_once(queued& item) {
  if (!knows_time(wiring_.map.get())) {
    item.promise.deliver(
      to_caf(failure{ec::not_ready, std::string{why_time_is_unknown}}));
    return true;
  }
  auto now_ms = wiring_.wall_ms();
  auto& [events, request, hashes, answer] = item.job;
  auto due_ms = due_time(request.when, now_ms);
  if (!due_ms) {
    item.promise.deliver(to_caf(due_ms.error()));
    return true;
  }
  answer.due_ms = *due_ms;
  auto is_timer
    = *due_ms > now_ms || request.must_wait || request.when.replaces;
  // An engine recognises a timer only by its mark. Late duplicates need it too.
  answer.needs_marks = request.may_mark && (is_timer || has_engine_);
  for (size_t i = 0; i < events.size() && request.seen_ms != 0; ++i)
    answer.cancelled_ms = std::max(
      answer.cancelled_ms,
      cancels_.find(events[i].source(), events[i].id(), request.seen_ms));
  auto is_due
    = [now_ms](const auto& job) { return job.answer.due_ms <= now_ms; };
  if (answer.cancelled_ms == 0
      && (is_timer || cursor_.next().due_ms <= now_ms
          || std::ranges::any_of(jobs_, is_due)))
    return false;
  item.promise.deliver(answer);
  return true;
}

void schedule_impl::publish(const schedule_page& waiting) {
  auto go_on
    = [this, waiting](const result<std::vector<append_result>>& in_window) {
        if (!in_window)
          return fail_round(in_window.error());
        add(sort_out(jobs_, waiting, *in_window, wiring_.wall_ms()),
            jobs_.front().request.is_accepted ? work_kind::move
                                              : work_kind::publish);
      };
  if (has_engine_) {
    hold_behind_engine(waiting);
    return has_moved_ ? find_after_move(batch_of(jobs_), go_on)
                      : go_on(find_in_engine(batch_of(jobs_)));
  }
  ask_for<std::vector<append_result>>(*this, go_on, wiring_.log, atom::dedup_v,
                                      batch_of(jobs_));
}

/// An engine's partitions detect a duplicate only when it is published to them.
/// Until then, the duplicate would block the next timer with its id.
std::vector<append_result>
schedule_impl::find_in_engine(const event_batch& events) {
  log_time now{static_cast<uint64_t>(wiring_.wall_ms())};
  in_engine_.expire(now);
  std::vector<append_result> found(events.size());
  for (size_t i = 0; i < events.size(); ++i) {
    found[i].duplicates = in_engine_.find(events[i], now) ? 1 : 0;
    found[i].has_offset = false;
  }
  return found;
}

/// The sealed log may have the original, and forget it before the copy is due.
void schedule_impl::find_after_move(
  const event_batch& events,
  const schedule_store::handler<std::vector<append_result>>& then) {
  auto merge
    = [this, events, then](const result<std::vector<append_result>>& sealed) {
        if (!sealed)
          return then(sealed.error());
        auto found = find_in_engine(events);
        for (auto&& [own, old] : std::views::zip(found, *sealed))
          if (old.duplicates > 0)
            own = old;
        then(std::move(found));
      };
  find_partitioner([this, events, merge](const result<channel_actor>& whole) {
    if (!whole)
      return merge(whole.error());
    ask_for<std::vector<append_result>>(
      *this, merge, caf::actor_cast<caf::actor>(*whole), atom::dedup_v, events);
  });
}

void schedule_impl::find_partitioner(
  const schedule_store::handler<channel_actor>& then) {
  ask_for<channel_actor>(*this, then, wiring_.directory, atom::lookup_v,
                         wiring_.info.namespace_name + '/'
                           + std::string{whole_name(wiring_.info.name)});
}

/// This node, or an earlier leader, may have sent the events that are due.
bool schedule_impl::may_be_in_engine(const due_key& key) const {
  return has_engine_ && key.due_ms <= std::max(tried_ms_, wiring_.wall_ms())
         && !cursor_.has_skipped(key);
}

/// A subscriber may get a timer from the engine, and set it again, before its
/// rows are gone. That publish is no duplicate, and has to be tried again.
void schedule_impl::hold_behind_engine(const schedule_page& waiting) {
  std::set<event_hash> sent;
  for (const auto& x : waiting.events)
    if (may_be_in_engine(x.key))
      sent.insert(x.hash);
  for (auto& job : jobs_)
    job.answer.is_too_late
      = job.request.may_mark
        && std::ranges::any_of(
          job.hashes, [&sent](const auto& x) { return sent.contains(x); });
}

void schedule_impl::add(storage::schedule_events command, work_kind kind) {
  if (command.events.empty())
    return confirm_and_answer();
  uint64_t bytes = 0;
  auto first_ms = INT64_MAX;
  for (const auto& event : command.events) {
    bytes += scheduled_bytes(event.record.size());
    first_ms = std::min(first_ms, event.key.due_ms);
  }
  for (const auto& event : command.replaced)
    bytes -= std::min(bytes, event.bytes);
  if (auto ok = store_->admit(bytes, kind); !ok) {
    is_synced_ = false; // Other channels may free some space.
    return fail_round(ok.error());
  }
  for (const auto& event : command.replaced)
    cursor_.on_cancelled(event.key);
  command.id = id_;
  command.version = totals_.version;
  change(std::move(command), [this, first_ms](raft_index at) {
    cursor_.on_added({first_ms, at.value, 0});
    answer_round();
  });
}

/// Replaces the event with a copy that is due now.
void schedule_impl::send_now(schedule_page found) {
  auto& job = jobs_.front();
  auto event = take_found(job, found);
  auto now_ms = wiring_.wall_ms();
  if (!event || event->key.due_ms <= now_ms)
    return confirm_and_answer();
  job.answer.is_too_late
    = job.request.from != due_key{} && job.request.from != event->key;
  if (job.answer.is_too_late)
    return confirm_and_answer();
  auto old = removal_item(*event);
  job.answer.events[0].key = event->key = {now_ms};
  add({{}, {}, {std::move(*event)}, {old}}, work_kind::due);
}

/// Also serves `find` and `get`, which remove nothing.
void schedule_impl::cancel(schedule_page found) {
  removal command{id_, totals_.version, cursor_.first(), {}};
  auto now_ms = wiring_.wall_ms();
  for (auto& job : jobs_) {
    job.answer.due_ms = now_ms;
    auto event = take_found(job, found);
    if (!event || job.request.verb != schedule_verb::cancel)
      continue;
    job.answer.is_too_late = may_be_in_engine(event->key);
    if (!job.answer.is_too_late)
      command.events.push_back(removal_item(*event));
  }
  if (command.events.empty())
    return confirm_and_answer();
  for (const auto& x : command.events)
    cursor_.on_cancelled(x.key);
  change(std::move(command), [this](raft_index) {
    for (const auto& job : jobs_)
      if (!job.answer.events.empty() && !job.answer.is_too_late)
        cancels_.add(job.request.source, job.request.id, wiring_.wall_ms());
    answer_round();
  });
}

void schedule_impl::list() {
  const auto& request = jobs_.front().request;
  schedule_query query;
  query.from = std::max(request.from, cursor_.first());
  query.events_max = std::clamp<uint64_t>(request.limit, 1, round_listed_max);
  query.bytes_max = limits::entry_bytes_max;
  read(std::move(query), [this](const schedule_page& page) {
    auto& job = jobs_.front();
    const auto& keys = job.request.keys;
    removal command{id_, totals_.version, cursor_.first(), {}};
    for (const auto& x : page.events) {
      if (!keys.empty() && !std::ranges::binary_search(keys, x.key))
        continue;
      auto& item = job.answer.events.emplace_back(listed(x));
      if (!keys.empty()) {
        command.events.push_back(removal_item(x));
        cursor_.on_cancelled(x.key);
      } else if (job.request.verb == schedule_verb::erase) {
        auto whole = batch_of(std::span{&x, 1});
        if (!whole)
          return fail_round(whole.error());
        item.whole = std::move(*whole);
      }
    }
    job.answer.next = page.next.value_or(due_key{});
    if (command.events.empty())
      return confirm_and_answer();
    change(std::move(command), [this](raft_index) { answer_round(); });
  });
}

schedule_actor spawn_schedule(caf::actor_system& system,
                              schedule_wiring wiring) {
  return caf::actor_cast<schedule_actor>(
    system.spawn<schedule_impl>(std::move(wiring)));
}

// -- events that are due ------------------------------------------------------

bool schedule_impl::is_due() {
  if (totals_.count == 0 || is_at_engine_ || stopped_.pending()
      || !knows_time(wiring_.map.get()))
    return false;
  if (cursor_.has_skipped() && clock_ms(this) >= rewind_ms_)
    cursor_.rewind();
  return cursor_.read_ms() <= wiring_.wall_ms();
}

/// The events of many channels may be due at once, above all after a start.
bool schedule_impl::has_permit() {
  if (!permit_)
    permit_ = wiring_.stats->due_events.acquire(
      {std::min<uint64_t>(totals_.bytes, limits::entry_bytes_max),
       std::to_string(wiring_.info.shard.value)},
      [self = caf::actor{this}] { caf::anon_send(self, atom::tick_v); });
  return permit_->is_granted();
}

void schedule_impl::release() {
  is_releasing_ = true;
  schedule_query query;
  query.from = cursor_.next();
  query.until_ms = wiring_.wall_ms();
  query.events_max = lone_events_ > 0 ? 1 : release_events_max;
  query.bytes_max = limits::entry_bytes_max;
  if (!cursor_.has_skipped())
    rewind_ms_ = clock_ms(this) + skipped_retry_ms;
  read(std::move(query), [this](const schedule_page& page) {
    if (page.events.empty() && !page.next && !cursor_.has_skipped())
      skip_problem_ = "their rows are missing on this node";
    cursor_.on_read(page);
    has_looked_ = true;
    if (page.events.empty()) {
      problem_.clear();
      lone_events_ = 0;
      return end_round();
    }
    auto events = batch_of(page.events);
    if (!events)
      return hold_back(events.error());
    permit_->resize(events->records().size());
    if (has_engine_)
      append_to_engine(page, *events);
    else
      append_to_log(page, std::move(*events));
  });
}

schedule_impl::removal schedule_impl::removal_of(const schedule_page& page) {
  removal command{id_, {}, {}, {}};
  std::ranges::transform(page.events, std::back_inserter(command.events),
                         removal_item);
  return command;
}

/// One entry appends the events and removes their rows. But the CHANNEL writes
/// no entry if it is in memory, or if all events are duplicates.
void schedule_impl::append_to_log(const schedule_page& page,
                                  event_batch events) {
  auto gone = removal_of(page);
  gone.version = totals_.version;
  gone.floor = page.next.value_or(page.events.back().key.after());
  shared_bytes command{
    std::make_shared<const std::string>(storage::encode(gone))};
  is_synced_ = false;
  auto go_on
    = [this, gone = std::move(gone)](const result<append_result>& appended) {
        if (!appended) {
          cursor_.reset();
          return hold_back(appended.error());
        }
        problem_.clear();
        if (appended->stored == 0 || wiring_.info.in_memory)
          entered_ = gone;
        end_round();
      };
  ask_for<append_result>(*this, std::move(go_on), wiring_.log,
                         atom::append_due_v, std::move(events),
                         std::move(command));
}

/// An engine may take long to answer, so the round does not wait for it.
void schedule_impl::append_to_engine(const schedule_page& page,
                                     const event_batch& events) {
  auto hear = [this, sent = removal_of(page), first = listed(page.events[0]),
               events, term = term_](const result<append_result>& done) {
    is_at_engine_ = false;
    log_time now{static_cast<uint64_t>(wiring_.wall_ms())};
    // A duplicate's window began earlier, with its original.
    if (done && done->duplicates == 0)
      for (size_t i = 0; i < events.size(); ++i)
        in_engine_.add(events[i], log_offset{in_engine_.next_number()}, now);
    if (term == term_)
      hear_engine(sent, first, done);
    turn();
  };
  auto send = [this, events, hear](const result<channel_actor>& whole) {
    if (!whole)
      return hear(whole.error());
    ask_for<append_result>(*this, hear, *whole, atom::append_v, events);
  };
  tried_ms_ = std::max(tried_ms_, page.events.back().key.due_ms);
  // A node that has lost the leadership may not know of a cancel.
  store_->confirm([this, send](const result<raft_index>& confirmed) {
    is_synced_ = is_at_engine_ = confirmed.has_value();
    if (!confirmed)
      return hold_back(confirmed.error());
    find_partitioner(send);
    end_round();
  });
}

void schedule_impl::hear_engine(removal sent, const listed_event& first,
                                const result<append_result>& done) {
  if (!done && !is_refusal(done.error().code)) {
    problem_ = done.error().detail;
    resume_ms_ = clock_ms(this) + release_retry_ms;
    return;
  }
  problem_.clear();
  lone_events_ -= std::min<size_t>(lone_events_, 1);
  if (done) {
    entered_ = std::move(sent);
  } else if (sent.events.size() > 1) {
    lone_events_ = sent.events.size();
  } else {
    cursor_.on_refused(first.key);
    skip_problem_ = "the engine refuses the event with the id " + first.id
                    + " and the source " + first.source + ": "
                    + done.error().detail;
  }
}

/// If this fails, the events are appended again.
void schedule_impl::remove_entered() {
  auto gone = std::exchange(entered_, std::nullopt).value_or(removal{});
  cursor_.on_entered(gone.events.front().key, gone.events.back().key);
  gone.version = totals_.version;
  gone.floor = cursor_.first();
  change(std::move(gone), [this](raft_index) { end_round(); });
}

void schedule_impl::hold_back(const failure& why) {
  problem_ = why.detail;
  resume_ms_ = clock_ms(this) + release_retry_ms;
  end_round();
}

// -- between rounds -----------------------------------------------------------

std::string schedule_impl::why_overdue() const {
  if (!knows_time(wiring_.map.get()))
    return std::string{why_time_is_unknown};
  if (!problem_.empty())
    return problem_;
  if (cursor_.has_skipped())
    return skip_problem_;
  return is_at_engine_ ? "the engine has not confirmed it yet"
                       : "it is queued behind other events that are due";
}

void schedule_impl::report() {
  schedule_report status;
  if (totals_.count > 0) {
    if (!has_looked_ && problem_.empty() && cursor_.read_ms() == 0
        && knows_time(wiring_.map.get()))
      return;
    status = {totals_.count, totals_.bytes,
              std::max(cursor_.first(), totals_.floor).due_ms};
    if (status.first_ms <= wiring_.wall_ms() - overdue_ms)
      status.problem = why_overdue();
  }
  if (status == reported_ || !wiring_.supervisor)
    return;
  auto now_ms = clock_ms(this);
  if (now_ms < report_ms_) {
    if (wakes_.insert(report_ms_).second)
      delayed_send(this, std::chrono::milliseconds{report_ms_ - now_ms},
                   atom::tick_v);
    return;
  }
  report_ms_ = now_ms + schedule_report_ms;
  send(wiring_.supervisor, atom::report_v, wiring_.info.id, status);
  reported_ = std::move(status);
}

void schedule_impl::sleep() {
  if (is_synced_ && totals_.count == 0)
    return;
  auto now_ms = clock_ms(this);
  // While it waits for an answer, it wakes only to report.
  auto waits
    = is_busy_ || is_at_engine_ || permit_ || !knows_time(wiring_.map.get());
  auto wait_ms = waits                 ? schedule_sleep_ms_max
                 : now_ms < resume_ms_ ? resume_ms_ - now_ms
                                       : cursor_.read_ms() - wiring_.wall_ms();
  wait_ms = std::clamp<int64_t>(wait_ms, 1, schedule_sleep_ms_max);
  if (!wakes_.empty() && *wakes_.begin() <= now_ms + wait_ms)
    return;
  wakes_.insert(now_ms + wait_ms);
  delayed_send(this, std::chrono::milliseconds{wait_ms}, atom::tick_v);
}

} // namespace eventd::actors
