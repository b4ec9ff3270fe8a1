// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a SCHEDULE brings the events that are due into their channel.

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/host/engine_driver.hpp"
#include "actors/later/schedule_impl.hpp"
#include "actors/protocol/actor_time.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// So many events enter with one append, or `limits::entry_bytes_max`.
constexpr uint64_t release_events_max = 4'096;

/// The wall clock may jump, so it is read this often while an event waits.
constexpr int64_t schedule_sleep_ms_max = 2'000;

/// An event that is due for so long, and has not entered, is overdue.
constexpr int64_t overdue_ms = 5'000;

constexpr int64_t release_retry_ms = 250;
constexpr int64_t skipped_retry_ms = 30'000;
constexpr int64_t schedule_report_ms = 250;

} // namespace

bool schedule_impl::is_due() {
  if (totals_.count == 0 || is_at_engine_)
    return false;
  if (cursor_.has_skipped() && clock_ms(this) >= rewind_ms_)
    cursor_.rewind();
  return cursor_.read_ms() <= wiring_.wall_ms();
}

void schedule_impl::release() {
  schedule_query what;
  what.from = cursor_.next();
  what.until_ms = wiring_.wall_ms();
  what.events_max = lone_events_ > 0 ? 1 : release_events_max;
  what.bytes_max = limits::entry_bytes_max;
  if (!cursor_.has_skipped())
    rewind_ms_ = clock_ms(this) + skipped_retry_ms;
  read(std::move(what), [this](const schedule_page& page) {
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
      hold_back(events.error());
    else if (has_engine_)
      append_to_engine(page, *events);
    else
      append_to_log(page, std::move(*events));
  });
}

schedule_impl::removal schedule_impl::removal_of(const schedule_page& page) {
  removal made{id_, {}, {}, {}};
  std::ranges::transform(page.events, std::back_inserter(made.events),
                         removal_item);
  return made;
}

/// One entry appends the events and removes their rows. But the CHANNEL makes
/// none if it is in memory, or if all are duplicates.
void schedule_impl::append_to_log(const schedule_page& page,
                                  event_batch events) {
  auto gone = removal_of(page);
  gone.version = totals_.version;
  gone.floor = page.next.value_or(page.events.back().key.after());
  shared_bytes command{
    std::make_shared<const std::string>(storage::encode(gone))};
  is_synced_ = false;
  auto go_on = [this, gone = std::move(gone)](const result<append_result>& x) {
    if (!x) {
      cursor_.reset();
      return hold_back(x.error());
    }
    problem_.clear();
    if (x->stored == 0 || wiring_.info.in_memory)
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
               term = term_](const result<append_result>& done) {
    is_at_engine_ = false;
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
  // A node that has lost the lead may not know of a cancel.
  store_->confirm([this, send](const result<raft_index>& x) {
    is_synced_ = is_at_engine_ = x.has_value();
    if (!x)
      return hold_back(x.error());
    ask_for<channel_actor>(*this, send, wiring_.directory, atom::lookup_v,
                           wiring_.info.namespace_name + '/'
                             + std::string{whole_name(wiring_.info.name)});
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
  if (!problem_.empty())
    return problem_;
  if (cursor_.has_skipped())
    return skip_problem_;
  return is_at_engine_ ? "the engine has not confirmed it yet"
                       : "it is in line with other events that are due";
}

void schedule_impl::report() {
  schedule_report made;
  if (totals_.count > 0) {
    if (!has_looked_ && problem_.empty() && cursor_.read_ms() == 0)
      return;
    made = {totals_.count, totals_.bytes,
            std::max(cursor_.first(), totals_.floor).due_ms};
    if (made.first_ms <= wiring_.wall_ms() - overdue_ms)
      made.problem = why_overdue();
  }
  if (made == reported_ || !wiring_.supervisor)
    return;
  auto now_ms = clock_ms(this);
  if (now_ms < report_ms_) {
    if (wakes_.insert(report_ms_).second)
      delayed_send(this, std::chrono::milliseconds{report_ms_ - now_ms},
                   atom::tick_v);
    return;
  }
  report_ms_ = now_ms + schedule_report_ms;
  send(wiring_.supervisor, atom::report_v, wiring_.info.id, made);
  reported_ = std::move(made);
}

void schedule_impl::sleep() {
  if (is_synced_ && totals_.count == 0)
    return;
  auto now_ms = clock_ms(this);
  // While it waits for an answer, it wakes only to report.
  auto wait_ms = is_busy_ || is_at_engine_ ? schedule_sleep_ms_max
                 : now_ms < resume_ms_     ? resume_ms_ - now_ms
                                       : cursor_.read_ms() - wiring_.wall_ms();
  wait_ms = std::clamp<int64_t>(wait_ms, 1, schedule_sleep_ms_max);
  if (!wakes_.empty() && *wakes_.begin() <= now_ms + wait_ms)
    return;
  wakes_.insert(now_ms + wait_ms);
  delayed_send(this, std::chrono::milliseconds{wait_ms}, atom::tick_v);
}

} // namespace eventd::actors
