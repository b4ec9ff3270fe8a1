// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source.hpp"

#include <algorithm>
#include <chrono>
#include <type_traits>

#include <caf/behavior.hpp>
#include <caf/duration.hpp>
#include <caf/system_messages.hpp>

#include "actors/protocol/error.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// The pause before a lane restarts begins at a second, and doubles up to a
/// minute.
constexpr int64_t first_pause_ms = 1'000;
constexpr int64_t pause_ms_max = 60'000;

/// Once a lane has worked for this long, its earlier failures no longer count.
constexpr int64_t healthy_ms = 60'000;
constexpr int64_t trial_ms = 10'000;

/// A longer sleep is cut into pieces, so that no time overflows.
constexpr int64_t sleep_ms_max = 24 * 3'600'000LL;

give_up as_problem(const failure& why) {
  return {reason_for(why),
          why.detail.empty() ? std::string{name_of(why.code)} : why.detail,
          false};
}

} // namespace

void source_state::init(pointer self, source_wiring wiring,
                        source_order order) {
  self_ = self;
  wiring_ = std::move(wiring);
  order_ = std::move(order);
  self_->set_exit_handler([this](caf::exit_msg&) { end_now(); });
  take_turn();
}

// -- stopping -----------------------------------------------------------------

void source_state::stop() {
  if (stop_due_ms_)
    return;
  stop_due_ms_ = now() + limits::source_stop_ms;
  wake_at(*stop_due_ms_);
  for (auto& x : lanes_) {
    // A lane that payloads refer to stays, to settle what is on its way.
    if (x.lane.use_count() > 1)
      x.serial = ++last_serial_;
    else
      end_lane(x);
  }
  // A source that stops does not retry what has failed.
  if (!is_busy_ || send_due_ms_ || (keep_due_ms_ && when_kept_))
    return finish();
  // A change of leader may not wait for a slow sink, so store the progress now.
  if (!payloads_.empty() && payloads_.front().lane
      && payloads_.front().in_flight > 0) {
    position_.remember(payloads_.front().done);
    if (const auto& lane = payloads_.front().settler)
      remember_unconfirmed(*lane, true);
    keep_then([] {});
  }
}

/// Stores the position and quits. Only independent events may be on their way.
void source_state::finish() {
  is_busy_ = is_finishing_ = true;
  std::erase_if(independent_,
                [](const payload& x) { return x.in_flight == 0; });
  if (!independent_.empty())
    return;
  end_lanes();
  drop_lane_payloads();
  if (has_unkept_position())
    keep_then([this] { quit(); });
  else
    quit();
}

/// Sends the position to its shard, but does not wait for the answer.
void source_state::end_now() {
  stop_due_ms_ = now();
  end_lanes();
  drop_lane_payloads();
  if (has_unkept_position())
    keep_then([] {});
  token_ = 0; // Keep the claim, because a pending append carries a position.
  quit();
}

/// Returns false after a lost claim, when a write could overwrite the position
/// of the successor.
bool source_state::has_unkept_position() const {
  return !must_find_ && (keeping_ || keep_due_ms_ || position_.needs_whole());
}

void source_state::quit() {
  for (auto& x : std::exchange(payloads_, {}))
    if (!x.lane)
      x.promise.deliver(
        to_caf(failure{ec::not_leader, "the source is stopping"}));
  // For a channel without a disk, the claim holds the position.
  if (!must_find_ && !keeping_ && keep_failures_ == 0)
    release_claims();
  self_->quit();
}

// -- lanes --------------------------------------------------------------------

void source_state::begin_lanes() {
  auto fresh = order_.plan->begin(position_.marks(), wall_ms());
  lanes_.clear();
  for (size_t i = 0; i < fresh.size(); ++i) {
    auto& x = lanes_.emplace_back();
    x.lane = std::move(fresh[i]);
    x.name = order_.uid + "/" + std::to_string(i);
    x.serial = ++last_serial_;
    x.begun_ms = now();
  }
  for (size_t i = 0; i < lanes_.size(); ++i)
    go_on(i);
  report_soon();
}

void source_state::end_lanes() {
  for (auto& x : lanes_)
    end_lane(x);
}

void source_state::end_lane(lane_run& x) {
  if (!x.lane)
    return;
  remember_unconfirmed(*x.lane, true);
  x.serial = ++last_serial_;
  x.lane = nullptr;
  x.due_ms.reset();
  if (wiring_.host)
    self_->send(wiring_.host, atom::stop_v, x.name);
}

/// Carries out the next step of the lane.
void source_state::go_on(size_t i) {
  auto& x = lanes_[i];
  x.due_ms.reset();
  if (!x.lane)
    return;
  auto step = x.lane->next(wall_ms());
  warn(x.lane->take_warnings());
  if (auto note = x.lane->note() + x.lane->obstacle(); note != x.note) {
    x.note = std::move(note);
    report_soon();
  }
  if (auto* why = std::get_if<give_up>(&step))
    return fail(i, std::move(*why));
  clear_problem(x);
  if (const auto* until = std::get_if<sleep_until>(&step)) {
    note_work(x);
    clear_problem(x);
    sleep(x, until->at_ms);
  } else if (auto* emitted = std::get_if<emit_events>(&step)) {
    emit(i, std::move(*emitted));
  } else {
    ask(i, std::get<host_request>(std::move(step)));
  }
}

/// The lane continues at the next tick, to avoid recursion.
void source_state::resume(lane_run& x) {
  note_work(x);
  x.sleeps_until_ms = 0;
  x.due_ms = now();
  wake_at(now());
}

/// After one failure, the problem is cleared as soon as the lane works. After
/// several, the lane has to work for `trial_ms` first.
void source_state::clear_problem(lane_run& x) {
  if (!x.works || x.problem.message.empty())
    return;
  if (x.failures > 1 && now() < x.begun_ms + trial_ms)
    return wake_at(x.begun_ms + trial_ms);
  x.problem = {};
  report_soon();
}

void source_state::sleep(lane_run& x, int64_t until_ms) {
  x.sleeps_until_ms = until_ms;
  x.due_ms = now() + std::clamp<int64_t>(until_ms - wall_ms(), 0, sleep_ms_max);
  wake_at(*x.due_ms);
}

void source_state::note_work(lane_run& x) {
  if (x.works || !x.lane->is_at_work())
    return;
  x.works = true;
  report_soon();
}

void source_state::ask(size_t i, host_request what) {
  if (!wiring_.host)
    return fail(i, {"NotSupported",
                    "this node cannot call servers, read files or run programs",
                    true});
  auto serial = lanes_[i].serial;
  self_
    ->request(wiring_.host, caf::infinite, atom::call_v, lanes_[i].name,
              std::move(what))
    .then(
      [this, i, serial](host_answer& answer) {
        if (serial != lanes_[i].serial)
          return;
        lanes_[i].lane->take(std::move(answer));
        note_work(lanes_[i]);
        go_on(i);
      },
      [this, i, serial](const caf::error& why) {
        if (serial != lanes_[i].serial)
          return;
        if (lanes_[i].lane->recover(from_caf(why), wall_ms()))
          go_on(i);
        else
          fail(i, as_problem(from_caf(why)));
      });
}

/// Shows why the lane cannot continue, and restarts it after a pause.
void source_state::fail(size_t i, give_up why) {
  auto& x = lanes_[i];
  x.serial = ++last_serial_;
  if (std::exchange(x.works, false) && now() > x.begun_ms + healthy_ms)
    x.failures = 0;
  if (x.problem.message != why.message)
    log(why.message);
  x.problem = std::move(why);
  x.sleeps_until_ms = 0;
  if (wiring_.host)
    self_->send(wiring_.host, atom::stop_v, x.name);
  note_failure(x.problem.message);
  if (x.problem.is_final)
    return;
  auto pause = backoff(first_pause_ms, pause_ms_max, x.failures++);
  x.begins_again = true;
  auto asked = std::min(x.problem.pause_ms, limits::retry_after_ms_max);
  x.due_ms = now() + std::max(pause, asked);
  wake_at(*x.due_ms);
}

void source_state::begin_again(size_t i) {
  auto& x = lanes_[i];
  // A lane without room would only use up the attempts that its origin allows.
  if (x.parallelism > 0 && independent_.size() >= x.parallelism) {
    x.due_ms = now() + first_pause_ms;
    return;
  }
  remember_unconfirmed(*x.lane, true);
  x.begins_again = false;
  x.begun_ms = now();
  auto fresh = order_.plan->begin(position_.marks(), wall_ms());
  if (i < fresh.size()) {
    x.lane = std::move(fresh[i]);
    go_on(i);
  }
}

// -- requests -----------------------------------------------------------------

caf::result<hook_answer> source_state::hook(const hook_request& request) {
  if (!has_position_ || stop_due_ms_)
    return to_caf(
      failure{ec::not_leader, "the source is starting or stopping"});
  auto answer
    = order_.plan->receive
        ? order_.plan->receive(request, position_.marks(), wall_ms())
        : hook_answer{404, "this source does not accept requests", {}};
  if (answer.status >= 400)
    warn({1, "a request was refused: " + answer.message});
  else if (!answer.warning.empty())
    warn({1, answer.warning});
  if (answer.events.empty())
    return answer;
  if (payloads_.size() >= limits::hooks_waiting_max) {
    const std::string why
      = "too many requests wait for the sink of this source";
    warn({1, "a request was refused: " + why});
    return to_caf(failure{ec::overloaded, why});
  }
  payload made;
  made.promise = self_->make_response_promise<hook_answer>();
  made.events = std::exchange(answer.events, {});
  made.marks = std::exchange(answer.marks, {});
  made.answer = std::move(answer);
  auto promise = made.promise;
  send(std::move(made));
  return promise;
}

// -- time ---------------------------------------------------------------------

void source_state::clock_was_set() {
  for (auto& x : lanes_)
    if (x.due_ms && x.sleeps_until_ms > 0)
      sleep(x, x.sleeps_until_ms);
}

/// The timer is the timeout of a request that is never sent. CAF cancels it
/// when the actor ends, whereas a delayed message would keep the actor in
/// memory until it is due.
void source_state::wake_at(int64_t at_ms) {
  if (!ticks_.empty() && *ticks_.begin() <= at_ms)
    return;
  ticks_.insert(at_ms);
  auto id = self_->new_request_id(caf::message_priority::normal);
  self_->add_multiplexed_response_handler(
    id.response_id(), caf::behavior{[this, at_ms](caf::error&) {
      ticks_.erase(at_ms);
      tick();
    }});
  std::chrono::milliseconds wait{std::max<int64_t>(at_ms - now(), 0)};
  self_->request_response_timeout(caf::duration{wait}, id);
}

void source_state::tick() {
  auto time = now();
  if (stop_due_ms_) {
    if (*stop_due_ms_ <= time)
      return end_now();
    return wake_at(*stop_due_ms_);
  }
  if (send_due_ms_ && *send_due_ms_ <= time) {
    send_due_ms_.reset();
    take_turn();
  }
  if (keep_due_ms_ && *keep_due_ms_ <= time)
    keep_position();
  retry_independent();
  for (size_t i = 0; i < lanes_.size(); ++i)
    if (lanes_[i].due_ms && *lanes_[i].due_ms <= time) {
      if (lanes_[i].sleeps_until_ms > wall_ms())
        sleep(lanes_[i], lanes_[i].sleeps_until_ms);
      else if (lanes_[i].begins_again)
        begin_again(i);
      else
        go_on(i);
    }
  if (has_news_ && report_due_ms_ <= time)
    report_soon();
  auto next = std::optional<int64_t>{};
  auto also = [&next](const std::optional<int64_t>& x) {
    if (x)
      next = next ? std::min(*next, *x) : *x;
  };
  also(keep_due_ms_);
  also(send_due_ms_);
  for (auto& x : lanes_) {
    clear_problem(x);
    also(x.due_ms);
  }
  if (has_news_)
    also(report_due_ms_);
  if (next)
    wake_at(*next);
}

source_actor::behavior_type source(source_state::pointer self,
                                   source_wiring wiring, source_order order) {
  self->state.init(self, std::move(wiring), std::move(order));
  return {
    [self](atom::hook, const hook_request& x) { return self->state.hook(x); },
    [self](atom::stop) { self->state.stop(); },
    [self](atom::tick) { self->state.clock_was_set(); },
  };
}

} // namespace eventd::actors
