// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How PARTITION appends. The engine gives the offsets after it has stored the
// events. Until then, the dedup window has them under a number of their own.

#include <algorithm>
#include <utility>

#include "actors/extensions/engine/partition_log.hpp"
#include "actors/extensions/engine/partitioner.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// The numbers of the events that have no offset yet begin here.
constexpr log_offset unplaced{uint64_t{1} << 63U};

/// The window is filled backwards, in steps that double from this size.
constexpr uint64_t first_refill_events = 256;

/// Beyond this, the events of the oldest append that has timed out may be
/// stored twice.
constexpr size_t doubts_max = 4'096;

} // namespace

log_time partition_log::now() const {
  return log_time{static_cast<uint64_t>(wiring_.wall_ms())};
}

/// Says whether to write although the last look has failed. The engine may take
/// events all the same, but it must still have the same topic. Once writes
/// fail, too, only one publisher at a time waits for the engine.
bool partition_log::may_try_write() const {
  auto doubts_topic = was_missing_ || is_replaced_ || is_unavailable(*down_)
                      || down_->reason == "TopicNotFound";
  return !doubts_topic && (!has_write_failed_ || write_bytes_ == 0);
}

void partition_log::take(write x) {
  auto bytes = x.events.records().size();
  if (x.events.empty() && refusal_) {
    x.answer.deliver(to_caf(
      failure{ec::unreachable, refusal_->detail, because{refusal_->reason}}));
  } else if (x.events.empty()) {
    x.answer.deliver(std::move(x.report));
  } else if (down_ && !may_try_write()) {
    refuse(x.answer, *down_);
    if (!is_looking_)
      look([](const result<void>&) {});
  } else if (write_bytes_ > 0
             && (write_bytes_ + bytes > limits::partition_queue_bytes_max
                 || writes_.size() + parked_.size()
                      >= limits::channel_queue_requests_max)) {
    refuse(x.answer,
           {ec::unreachable, std::string{title_of(settings_.topic->access.kind)}
                               + " takes events more slowly than they arrive"});
  } else {
    write_bytes_ += bytes;
    if (has_bounds_ && !is_recovering_ && !(unread_ && window_.enabled()))
      return start(std::move(x));
    parked_.push_back(std::move(x));
    recover();
  }
}

bool partition_log::is_in_doubt(const event_view& event) const {
  auto known = window_.find(event, now());
  return known && *known >= unplaced
         && std::ranges::any_of(doubts_, [&](const doubt& open) {
              return static_cast<uint32_t>(*known - unplaced
                                           - open.first_number)
                     < open.count;
            });
}

void partition_log::start(write x) {
  // The other events wait too, or they would overtake those of their key.
  for (size_t i = 0; i < x.events.size() && !doubts_.empty(); ++i)
    if (is_in_doubt(x.events[i])) {
      write_bytes_ -= x.events.records().size();
      x.answer.deliver(refuse_all(
        x.events.size(),
        {ec::timeout, "Kafka has not yet shown whether it has stored an "
                      "earlier request with the same events"}));
      return;
    }
  auto& open = writes_.emplace_back(std::move(x));
  auto events = sort_out(open);
  if (events.empty())
    return written(open, {}, end_);
  // A deque keeps its elements in place, and this one stays until it is back.
  append_to(*log_, std::move(events),
            [this, &open, seen = end_](append_report report) {
              written(open, std::move(report), seen);
            });
}

/// Returns the events that are no duplicates.
event_batch partition_log::sort_out(write& x) {
  auto time = now();
  x.report.events.resize(x.events.size());
  x.first_number = window_.next_number();
  for (uint32_t i = 0; i < x.events.size(); ++i) {
    auto known = window_.find_or_add(x.events[i],
                                     unplaced + window_.next_number(), time);
    if (!known)
      x.sent.push_back(i);
    else if (*known >= unplaced)
      x.copies.push_back(i);
    else
      x.report.events[i] = {ec::none, true, *known};
  }
  return events_at(x.events, x.sent);
}

/// @param seen the end when the events were sent
void partition_log::written(write& x, append_report report, log_offset seen) {
  auto end = end_;
  auto is_odd = false;
  auto has_timed_out = false;
  for (size_t i = 0; i < x.sent.size(); ++i) {
    const auto& outcome = x.report.events[x.sent[i]] = report.events.at(i);
    auto is_stored = outcome.code == ec::none;
    auto number = static_cast<uint32_t>(x.first_number + i);
    if (outcome.code == ec::timeout) // It may be there all the same.
      has_timed_out = true;
    else
      window_.correct(number, unplaced + number,
                      is_stored ? std::optional{outcome.offset} : std::nullopt);
    if (is_stored && !outcome.is_duplicate && outcome.offset < seen)
      is_replaced_ = true;
    if (is_stored)
      end = std::max(end, outcome.offset + 1);
    is_odd = is_odd || (!is_stored && !is_refusal(outcome.code));
  }
  if (has_timed_out && window_.enabled()) {
    unread_ = std::min(seen, unread_.value_or(seen));
    doubts_.push_back({x.first_number, static_cast<uint32_t>(x.sent.size())});
    forget_doubts(doubts_.size() > doubts_max ? 1 : 0);
  }
  x.report.problem = std::move(report.problem);
  x.is_back = true;
  if (!x.sent.empty())
    has_write_failed_ = is_odd;
  if (is_replaced_)
    down_ = failure{ec::not_ready,
                    "the end offset of the topic has moved backwards"};
  else
    advance(end);
  if ((is_odd || down_) && !is_looking_)
    look([](const result<void>&) {});
  for (; !writes_.empty() && writes_.front().is_back; writes_.pop_front())
    finish(writes_.front());
}

void partition_log::finish(write& x) {
  for (auto i : x.copies) {
    auto known = window_.find(x.events[i], now());
    if (known && *known < unplaced) {
      x.report.events[i] = {ec::none, true, *known};
      continue;
    }
    x.report.events[i].code = ec::timeout;
    if (x.report.problem.empty())
      x.report.problem = "an earlier request with the same event has failed";
  }
  for (auto& outcome : x.report.events) {
    if (outcome.code == ec::none)
      ++(outcome.is_duplicate ? duplicates_ : published_);
    // The next leader finds the events that were stored after all.
    if (has_ended && outcome.code == ec::timeout
        && settings_.dedup_window_ms > 0)
      outcome.code = ec::not_ready;
  }
  has_update_ = true;
  tick_soon();
  write_bytes_ -= x.events.records().size();
  x.answer.deliver(std::move(x.report));
}

// -- filling the window -------------------------------------------------------

/// Ends the oldest doubts. An event that no refill has found can be sent again.
void partition_log::forget_doubts(size_t count) {
  settled_doubts_ -= std::min(settled_doubts_, count);
  for (; count > 0 && !doubts_.empty(); --count, doubts_.pop_front())
    for (uint32_t i = 0; i < doubts_.front().count; ++i) {
      uint32_t number = doubts_.front().first_number + i;
      window_.correct(number, unplaced + number, std::nullopt);
    }
}

void partition_log::recover() {
  if (std::exchange(is_recovering_, true))
    return;
  has_recovered_ = true;
  settled_doubts_ = doubts_.size();
  look([this](const result<void>& x) {
    if (!x || !unread_ || !window_.enabled())
      return end_recovery(x);
    auto floor = *unread_;
    if (may_hide_events_)
      settled_doubts_ = 0;
    unread_
      = settled_doubts_ < doubts_.size() ? std::optional{end_} : std::nullopt;
    refill_more({floor, end_});
  });
}

void partition_log::refill_more(refill at) {
  auto floor = std::max(at.floor, start_);
  if (at.top <= floor || at.events >= limits::partition_dedup_events_min / 2
      || at.bytes >= limits::partition_dedup_bytes_max) {
    if (at.top > floor
        || (at.floor < start_ && settings_.dedup_outlasts_retention()))
      dedup_losses_.note_loss(
        static_cast<int64_t>(std::min(at.oldest_time, now()).value),
        at.top > floor ? dedup_loss::engine : dedup_loss::retention);
    has_update_ = true;
    tick_soon();
    return end_recovery({});
  }
  auto step = std::max(first_refill_events, at.events);
  log_offset begin{at.top.value - std::min(step, at.top - floor)};
  at.events += at.top - begin;
  refill_from(at, begin, begin);
}

/// Reads the events from `begin` up to `at.top`. It has come as far as `from`.
void partition_log::refill_from(refill at, log_offset begin, log_offset from) {
  auto take_page = [this, at, begin, from](result<engine_page> x) mutable {
    // The window would lack the rest, and take its retries for new events.
    if (x && x->next <= from)
      x = failure{ec::unreachable,
                  std::string{title_of(settings_.topic->access.kind)}
                    + " does not show its latest events yet"};
    if (!x) {
      unread_ = std::min(at.floor, unread_.value_or(at.floor));
      return end_recovery(
        failure{is_unavailable(x.error()) ? x.error().code : ec::unreachable,
                x.error().detail});
    }
    auto time = now();
    for (const auto& batch : x->batches) {
      at.bytes += batch.records().size();
      // The events before this one have left the window, too.
      if (batch.stored_at + settings_.dedup_window_ms <= time) {
        at.floor = std::max(at.floor, batch.end_offset());
        continue;
      }
      at.oldest_time = std::min(at.oldest_time, batch.stored_at);
      for (size_t i = 0; i < batch.size() && batch.first_offset + i < at.top;
           ++i)
        window_.add(batch[i], batch.first_offset + i,
                    std::min(batch.stored_at, time));
    }
    if (x->next < at.top)
      return refill_from(at, begin, x->next);
    at.top = begin;
    refill_more(at);
  };
  log_->fetch(from, later<engine_page>(take_page));
}

void partition_log::end_recovery(const result<void>& outcome) {
  is_recovering_ = false;
  forget_doubts(outcome ? settled_doubts_ : 0);
  // The first failure may come from a connection whose login has expired.
  if (!std::exchange(has_write_failed_, !outcome) && !outcome && !has_ended
      && outcome.error() == ec::unreachable)
    return recover();
  for (auto& x : std::exchange(parked_, {})) {
    if (outcome) {
      start(std::move(x));
    } else {
      write_bytes_ -= x.events.records().size();
      refuse(x.answer, outcome.error());
    }
  }
}

} // namespace eventd::actors
