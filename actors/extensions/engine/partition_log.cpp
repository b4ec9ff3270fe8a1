// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How PARTITION learns the bounds of its log, and notices a replaced topic.

#include "actors/extensions/engine/partition_log.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/partition.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

constexpr std::chrono::milliseconds partition_tick{500};

/// How often the end is stored while it moves. It shows a topic that was
/// replaced while the partition did not run.
constexpr int64_t partition_save_ms = 10'000;

/// A broker that has just lost the lead may tell an old end. So an end that has
/// gone back counts only if it stays there for this long.
constexpr int64_t short_end_ms = 2'000;

/// The name of the cursor that holds "EPOCH IDENTITY END". Older versions would
/// lose the end if more followed it.
std::string epoch_row(channel_id id) {
  return "partition " + std::to_string(id.value);
}

/// This one holds "EPOCH MISSING", and maybe the landmark's "OFFSET TIME".
std::string landmark_row(channel_id id) {
  return epoch_row(id) + " landmark";
}

} // namespace

partition_log::partition_log(caf::actor_config& config, channel_info info,
                             channel_settings settings, partition_wiring wiring)
  : driver_caller(config), info_(std::move(info)), wiring_(std::move(wiring)),
    pages_(wiring_.memory) {
  configure(settings);
}

caf::behavior partition_log::make_behavior() {
  auto tell = [this](promise answer) {
    return later<log_offset>([this, answer](result<log_offset> x) mutable {
      if (x)
        answer.deliver(std::clamp(*x, start_, end_));
      else
        refuse(answer, x.error());
    });
  };
  return {
    [this](atom::produce, event_batch& events) {
      take({make_response_promise(), std::move(events)});
    },
    [this](atom::read, const read_request& x) {
      read({make_response_promise(), x});
    },
    [this](atom::await, const await_request& x) {
      await({make_response_promise(), x.seen,
             steady_ms() + std::min(x.wait_ms, limits::wait_ms_max)});
    },
    [this](atom::status) {
      look_for(make_response_promise(),
               [this](promise answer) { answer.deliver(current_status()); });
    },
    [this, tell](atom::locate, log_time when) {
      look_for(make_response_promise(), [this, tell, when](promise answer) {
        log_->locate(when, tell(std::move(answer)));
      });
    },
    [this, tell](atom::locate, const std::string& group) {
      look_for(make_response_promise(), [this, tell, group](promise answer) {
        auto then = tell(std::move(answer));
        failure none{ec::not_found,
                     "the consumer group '" + group + "' has no offset here",
                     start_.value};
        log_->position_of(
          group, [then, none](result<std::optional<log_offset>> x) {
            then(!x ? x.error() : *x ? result<log_offset>{**x} : none);
          });
      });
    },
    [this](atom::configure, const channel_settings& x) { configure(x); },
    [this](atom::tick) { tick(); },
  };
}

void partition_log::configure(const channel_settings& settings) {
  auto before = std::exchange(settings_, settings);
  const auto& plan = *settings.topic;
  if (before.topic != settings.topic)
    log_ = wiring_.engines->open(plan, partition_in(info_.name));
  // JetStream finds duplicates itself.
  auto window_ms
    = plan.access.kind == engine_kind::kafka ? settings.dedup_window_ms : 0;
  if (window_.enabled() == (window_ms > 0))
    return window_.set_window(window_ms);
  window_
    = dedup_window{window_ms, std::max(limits::partition_dedup_events_min,
                                       limits::engine_dedup_events_max
                                         / std::max(plan.partitions, 1U))};
  unread_ = log_offset{0};
  doubts_.clear();
}

/// A client would take the reason for a field of its request.
void partition_log::refuse(promise& answer, failure why) {
  if (!is_retryable(why) && !why.offset)
    why.code = ec::unreachable;
  why.reason.clear();
  answer.deliver(to_caf(why));
}

// -- looking at the bounds ----------------------------------------------------

/// Calls `then` when the bounds are newer than this call.
void partition_log::look(look_handler then) {
  if (has_ended)
    return then(stopped());
  if (next_lookers_.size() >= limits::channel_waiters_max)
    return then(
      failure{ec::overloaded, "too many readers are waiting for the channel"});
  next_lookers_.push_back(std::move(then));
  if (std::exchange(is_looking_, true))
    return;
  if (has_row_)
    ask_bounds();
  else
    read_row();
}

void partition_log::look_for(promise answer,
                             std::function<void(promise)> then) {
  look([answer, then](const result<void>& x) mutable {
    if (x)
      then(answer);
    else
      refuse(answer, x.error());
  });
}

void partition_log::read_row() {
  request(wiring_.replica, caf::infinite, atom::cursor_v, epoch_row(info_.id))
    .then(
      [this](const std::string& text) {
        std::string_view rest = text;
        info_.epoch.value
          = parse_number(take_word(rest)).value_or(info_.epoch.value);
        identity_ = parse_number(take_word(rest)).value_or(0);
        saved_end_ = end_
          = log_offset{parse_number(take_word(rest)).value_or(0)};
        read_landmark();
      },
      [this](const caf::error& why) { end(why); });
}

void partition_log::read_landmark() {
  request(wiring_.replica, caf::infinite, atom::cursor_v,
          landmark_row(info_.id))
    .then(
      [this](const std::string& text) {
        std::string_view rest = text;
        // An older version leaves this row as it is when the topic is replaced.
        if (parse_number(take_word(rest)) != info_.epoch.value)
          rest = {};
        was_missing_ = take_word(rest) == "1";
        auto offset = parse_number(take_word(rest));
        if (auto time = parse_number(take_word(rest)); offset && time)
          landmark_ = {log_offset{*offset}, log_time{*time}};
        has_row_ = true;
        ask_bounds();
      },
      [this](const caf::error& why) { end(why); });
}

void partition_log::ask_bounds() {
  lookers_ = std::exchange(next_lookers_, {});
  log_->bounds(later<log_bounds>([this, seen = end_](result<log_bounds> x) {
    if (!x) {
      short_ms_.reset();
      if (x.error() == ec::not_found && !std::exchange(was_missing_, true))
        save_row([](const result<void>&) {});
      return end_look(x.error());
    }
    if (auto verdict = check_bounds(*x, seen); !verdict)
      return take_bounds(*x, verdict);
    recognize(*x, [this, x](const result<void>& y) { take_bounds(*x, y); });
  }));
}

void partition_log::end_look(const result<void>& outcome) {
  auto all = std::exchange(lookers_, {});
  down_.reset();
  if (!outcome) {
    down_ = outcome.error();
    recognized_end_.reset();
    recognize_ms_ = 0;
    // They would wait as long again, for the same answer.
    for (auto& x : std::exchange(next_lookers_, {}))
      all.push_back(std::move(x));
  }
  is_looking_ = !next_lookers_.empty();
  if (is_looking_)
    ask_bounds();
  for (const auto& then : all)
    then(outcome);
}

/// @param seen the end as it was known when the engine was asked
/// @errors `ec::epoch_mismatch` if the topic was replaced
result<void> partition_log::check_bounds(const log_bounds& x, log_offset seen) {
  if (is_replaced_)
    return replaced();
  if (identity_ != 0 && x.identity != identity_) {
    if (!landmark_ || landmark_->offset < x.start || x.end < seen)
      return replaced();
    // An edit in NATS can change the identity, too. So the landmark decides.
    was_missing_ = true;
    recognized_end_.reset();
    recognize_ms_ = 0;
  }
  if (x.end < seen) {
    short_ms_ = short_ms_.value_or(steady_ms());
    if (x.end.value == 0 || steady_ms() >= *short_ms_ + short_end_ms)
      return replaced();
    return failure{ec::not_ready,
                   "the end offset of the topic has moved backwards"};
  }
  short_ms_.reset();
  return {};
}

void partition_log::take_bounds(const log_bounds& x,
                                const result<void>& verdict) {
  if (!verdict && verdict.error() != ec::epoch_mismatch)
    return end_look(verdict);
  if (!verdict) {
    info_.epoch.value = std::max(info_.epoch.value + 1,
                                 static_cast<uint64_t>(wiring_.wall_ms()));
    identity_ = x.identity;
    end_ = x.end;
    landmark_.reset();
    was_missing_ = false;
    // Nobody may see the new epoch before it is stored.
    has_bounds_ = false;
    down_ = failure{ec::not_ready, verdict.error().detail};
    return save_row(
      [this, verdict](const result<void>&) { end(to_caf(verdict.error())); });
  }
  refusal_ = x.refusal;
  may_hide_events_ = x.may_hide_events;
  has_update_ = has_update_ || !has_bounds_ || start_ != x.start
                || engine_window_ms_ != x.dedup_window_ms;
  engine_window_ms_ = x.dedup_window_ms;
  has_bounds_ = true;
  advance(x.end);
  start_ = std::min(x.start, end_);
  auto is_new = std::exchange(identity_, x.identity) != x.identity;
  if (std::exchange(was_missing_, false) || is_new
      || (end_ != saved_end_ && steady_ms() >= save_ms_))
    save_row([](const result<void>&) {}); // The next look repeats it.
  if (has_update_)
    tick_soon();
  end_look({});
}

void partition_log::save_row(const look_handler& then) {
  save_ms_ = steady_ms() + partition_save_ms;
  auto text = std::to_string(info_.epoch.value) + ' '
              + std::to_string(identity_) + ' ' + std::to_string(end_.value);
  request(caf::actor_cast<caf::actor>(wiring_.replica), caf::infinite,
          atom::commit_v,
          cursor_commit{epoch_row(info_.id), whole_id(info_.id), text,
                        !has_bounds_ || was_missing_})
    .then(
      [this, then, end = end_] {
        saved_end_ = end;
        then({});
      },
      [then](const caf::error& why) { then(from_caf(why)); });
  // This comes second, so that it is never newer than the epoch and the end.
  text = std::to_string(info_.epoch.value) + (was_missing_ ? " 1" : " 0");
  if (landmark_)
    text += ' ' + std::to_string(landmark_->offset.value) + ' '
            + std::to_string(landmark_->time.value);
  request(caf::actor_cast<caf::actor>(wiring_.replica), caf::infinite,
          atom::commit_v,
          cursor_commit{landmark_row(info_.id), whole_id(info_.id), text,
                        was_missing_})
    .then([] {}, [](const caf::error&) {}); // The next save repeats it.
}

void partition_log::advance(log_offset end) {
  if (end <= end_ || !has_bounds_)
    return;
  end_ = end;
  has_update_ = true;
  tick_soon();
  std::erase_if(waiters_, [this](waiter& x) {
    if (x.seen >= end_)
      return false;
    x.answer.deliver(end_);
    return true;
  });
}

channel_status partition_log::current_status() const {
  channel_status status{info_, start_, end_, 0, published_, duplicates_, {}};
  status.dedup = dedup_losses_;
  status.dedup.window_ms = settings_.topic->dedup_window_ms;
  if (engine_window_ms_ < status.dedup.window_ms)
    status.dedup.stream_window_ms = engine_window_ms_;
  status.dedup.is_set = settings_.is_dedup_window_set;
  status.dedup.note_loss(static_cast<int64_t>(window_.evicted_until().value),
                         dedup_loss::engine);
  status.dedup.note_loss(static_cast<int64_t>(window_.expired_until().value),
                         dedup_loss::expiry);
  return status;
}

// -- time ---------------------------------------------------------------------

void partition_log::tick_soon() {
  if (!std::exchange(is_tick_due_, true))
    delayed_send(this, partition_tick, atom::tick_v);
}

void partition_log::tick() {
  is_tick_due_ = false;
  auto time = steady_ms();
  pages_.expire(time);
  window_.expire(now());
  for (auto& x : std::exchange(stalled_, {}))
    answer_read(x, {{}, x.what.from, {}});
  std::erase_if(waiters_, [this, time](waiter& x) {
    if (x.end_ms > time)
      return false;
    x.answer.deliver(end_);
    return true;
  });
  watch_end();
  // Only a refill tells how far back the window reaches.
  if (has_bounds_ && !has_recovered_ && window_.enabled()
      && settings_.is_dedup_window_set)
    recover();
  if (std::exchange(has_update_, false) && has_bounds_)
    send(wiring_.supervisor, atom::report_v, current_status());
  if (!waiters_.empty() || !pages_.empty() || window_.size() > 0)
    tick_soon();
}

void partition_log::end(const caf::error& why) {
  if (has_bounds_ && end_ != saved_end_)
    save_row([](const result<void>&) {});
  driver_caller::end(why);
  end_look(stopped());
  end_recovery(stopped());
  for (auto& x : std::exchange(waiters_, {}))
    refuse(x.answer, stopped());
  for (auto* all : {&blocked_, &stalled_})
    for (auto& x : std::exchange(*all, {}))
      refuse(x.answer, stopped());
  // Others may keep the handle of this actor for a long time.
  pages_.expire(INT64_MAX);
  window_ = dedup_window{};
  log_ = nullptr;
}

} // namespace eventd::actors
