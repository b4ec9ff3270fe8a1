// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source.hpp"

#include <algorithm>
#include <chrono>
#include <type_traits>

#include <caf/actor_cast.hpp>
#include <caf/exit_reason.hpp>
#include <caf/system_messages.hpp>

#include "actors/protocol/error.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// Before a lane begins again: a second, doubling up to a minute.
constexpr int64_t first_pause_ms = 1'000;
constexpr uint32_t pause_doublings_max = 6;
constexpr int64_t pause_ms_max = 60'000;

/// A lane that has worked for so long is as good as new.
constexpr int64_t healthy_ms = 60'000;
constexpr int64_t trial_ms = 10'000;

constexpr int64_t sleep_ms_max = 60'000;

give_up as_problem(const failure& why) {
  auto name = std::string{name_of(why.code)};
  std::string reason;
  auto is_start = true;
  for (auto c : name) {
    if (c != '_')
      reason
        += is_start && c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
    is_start = c == '_';
  }
  return {reason, why.detail.empty() ? name : why.detail, false};
}

} // namespace

void source_state::init(pointer self, source_wiring wiring,
                        source_order order) {
  self_ = self;
  wiring_ = std::move(wiring);
  order_ = std::move(order);
  self_->set_exit_handler([this](caf::exit_msg& x) {
    end_lanes();
    auto is_placed = placed_;
    drop_parcels("the source is being ended");
    if (is_placed && keep_again_) {
      keeping_ = false;
      keep_after_ms_ = 0;
      keep_place(false);
    }
    self_->quit(std::move(x.reason));
  });
  // Nobody would end it any more.
  if (wiring_.watcher) {
    self_->monitor(wiring_.watcher);
    self_->set_down_handler([this](caf::down_msg&) {
      end_lanes();
      drop_parcels("the node stops");
      self_->quit();
    });
  }
  find_place();
}

int64_t source_state::now() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
           self_->clock().now().time_since_epoch())
    .count();
}

// -- lanes --------------------------------------------------------------------

void source_state::begin_lanes() {
  auto fresh = order_.plan->begin(marks_, wall_ms());
  lanes_.clear();
  for (size_t i = 0; i < fresh.size(); ++i) {
    auto& x = lanes_.emplace_back();
    x.lane = std::move(fresh[i]);
    x.name = order_.uid + "/" + std::to_string(i);
    x.life = ++lives_;
    x.begun_ms = now();
  }
  for (size_t i = 0; i < lanes_.size(); ++i)
    go_on(i);
  report_soon();
}

void source_state::end_lanes() {
  for (auto& x : lanes_) {
    x.life = ++lives_;
    x.lane = nullptr;
    x.due_ms.reset();
    if (wiring_.outside)
      self_->send(wiring_.outside, atom::stop_v, x.name);
  }
}

/// Does what the lane wants next.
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
  if (!std::holds_alternative<give_up>(step))
    forgive(x);
  std::visit(
    [&](auto& what) {
      using type = std::decay_t<decltype(what)>;
      if constexpr (std::is_same_v<type, sleep_until>) {
        note_work(x);
        forgive(x);
        sleep(x, what.at_ms);
      } else if constexpr (std::is_same_v<type, emit_events>) {
        parcel made;
        made.lane = i;
        made.events = std::move(what.events);
        made.marks = std::move(what.marks);
        send(std::move(made));
      } else if constexpr (std::is_same_v<type, give_up>) {
        fail(i, std::move(what));
      } else {
        ask(i, std::move(what));
      }
    },
    step);
}

/// A lane that has failed once is well as soon as it works. One that fails
/// again and again has to work for a while first.
void source_state::forgive(lane_run& x) {
  if (!x.works || x.problem.message.empty())
    return;
  if (x.failures > 1 && now() < x.begun_ms + trial_ms)
    return wake_at(x.begun_ms + trial_ms);
  x.problem = {};
  report_soon();
}

/// The wall clock can be set, so a long sleep is looked at again now and then.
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

void source_state::ask(size_t i, outside_request what) {
  if (!wiring_.outside)
    return fail(i, {"NotSupported", "this node calls nobody outside", true});
  auto life = lanes_[i].life;
  self_
    ->request(wiring_.outside, caf::infinite, atom::call_v, lanes_[i].name,
              std::move(what))
    .then(
      [this, i, life](outside_answer& answer) {
        if (life != lanes_[i].life)
          return;
        lanes_[i].lane->take(std::move(answer));
        note_work(lanes_[i]);
        go_on(i);
      },
      [this, i, life](const caf::error& why) {
        if (life != lanes_[i].life)
          return;
        if (lanes_[i].lane->recover(from_caf(why), wall_ms()))
          go_on(i);
        else
          fail(i, as_problem(from_caf(why)));
      });
}

/// Shows why the lane cannot go on, and begins it again after a pause.
void source_state::fail(size_t i, give_up why) {
  auto& x = lanes_[i];
  ++failures_;
  x.life = ++lives_;
  if (std::exchange(x.works, false) && now() > x.begun_ms + healthy_ms)
    x.failures = 0;
  last_error_ = why.message;
  last_error_ms_ = wall_ms();
  if (x.problem.message != why.message)
    log(why.message);
  x.problem = std::move(why);
  x.sleeps_until_ms = 0;
  if (wiring_.outside)
    self_->send(wiring_.outside, atom::stop_v, x.name);
  report_soon();
  if (x.problem.is_final)
    return;
  auto pause = std::min(
    first_pause_ms << std::min(x.failures, pause_doublings_max), pause_ms_max);
  ++x.failures;
  x.begins_again = true;
  auto asked = std::min(x.problem.pause_ms, limits::retry_after_ms_max);
  x.due_ms = now() + std::max(pause, asked);
  wake_at(*x.due_ms);
}

void source_state::begin_again(size_t i) {
  auto& x = lanes_[i];
  x.begins_again = false;
  x.begun_ms = now();
  auto fresh = order_.plan->begin(marks_, wall_ms());
  if (i < fresh.size()) {
    x.lane = std::move(fresh[i]);
    go_on(i);
  }
}

// -- requests -----------------------------------------------------------------

caf::result<hook_answer> source_state::hook(const hook_request& request) {
  if (!placed_)
    return to_caf(failure{ec::not_leader, "the source is being started"});
  auto answer = order_.plan->receive(request, marks_, wall_ms());
  if (answer.status >= 400)
    warn({1, "a request was refused: " + answer.message});
  else if (!answer.warning.empty())
    warn({1, answer.warning});
  if (answer.events.empty())
    return answer;
  if (parcels_.size() >= limits::hooks_waiting_max) {
    const std::string why
      = "too many requests wait for the sink of this source";
    warn({1, "a request was refused: " + why});
    return to_caf(failure{ec::overloaded, why});
  }
  parcel made;
  made.promise = self_->make_response_promise<hook_answer>();
  made.events = std::exchange(answer.events, {});
  made.marks = std::exchange(answer.marks, {});
  made.answer = std::move(answer);
  auto promise = made.promise;
  send(std::move(made));
  return promise;
}

// -- time ---------------------------------------------------------------------

void source_state::wake_at(int64_t at_ms) {
  auto at = std::min(at_ms, now() + sleep_ms_max);
  if (!ticks_.empty() && *ticks_.begin() <= at)
    return;
  ticks_.insert(at);
  self_->delayed_send(
    self_, std::chrono::milliseconds(std::max<int64_t>(at - now(), 0)),
    atom::tick_v);
}

void source_state::tick() {
  auto time = now();
  if (!ticks_.empty())
    ticks_.erase(ticks_.begin());
  if (place_due_ms_ && *place_due_ms_ <= time)
    find_place();
  if (send_due_ms_ && *send_due_ms_ <= time) {
    send_due_ms_.reset();
    send_next();
  }
  if (placed_ && keep_again_ && !keeping_)
    keep_place(false);
  if (placed_ && channel_ && look_due_ms_ <= time)
    look_at_channel();
  for (size_t i = 0; placed_ && i < lanes_.size(); ++i)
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
  also(place_due_ms_);
  also(send_due_ms_);
  for (auto& x : lanes_) {
    forgive(x);
    also(x.due_ms);
  }
  if (has_news_)
    also(report_due_ms_);
  if (placed_ && keep_again_ && !keeping_)
    also(keep_after_ms_);
  if (placed_ && channel_)
    also(look_due_ms_);
  if (next)
    wake_at(*next);
}

source_actor::behavior_type source(source_state::pointer self,
                                   source_wiring wiring, source_order order) {
  self->state.init(self, std::move(wiring), std::move(order));
  return {
    [self](atom::hook, const hook_request& x) { return self->state.hook(x); },

    [self](atom::tick) { self->state.tick(); },
  };
}

} // namespace eventd::actors
