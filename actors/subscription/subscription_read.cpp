// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUBSCRIPTION reads its channel.

#include "actors/subscription/subscription.hpp"

#include <algorithm>
#include <utility>

#include "actors/engine/driver_call.hpp"
#include "actors/protocol/error.hpp"

namespace eventd::actors {

namespace {

/// How long one wait at the channel's end lasts. Then it asks again.
constexpr int64_t await_ms = 30'000;

/// How often it asks for the end while it reads nothing, to update its status.
constexpr int64_t look_interval_ms = 1'000;

} // namespace

void subscription_state::read_on(int64_t now) {
  if (reading)
    return;
  if (now < read_backoff.not_before_ms) {
    wake_at(read_backoff.not_before_ms);
    return;
  }
  auto plan = window.wants_more();
  if (plan && !damage.admit(plan->from, plan->events_max, now)) {
    if (damage.stop())
      reports.on_change();
    wake_at(damage.look_ms());
    plan.reset();
  }
  if (!plan || plan->from >= end) {
    if (!awaiting && (plan || now >= look_again_ms))
      await_end(plan.has_value());
    else if (!awaiting)
      wake_at(look_again_ms);
    return;
  }
  reading = true;
  auto from = plan->from;
  auto request = filter.request_for(*plan);
  if (damage.offset()) // Exactly up to the damage.
    request = {from, plan->events_max, request.bytes_max};
  ask_channel(atom::read_v, std::move(request))
    .then(
      [this, asked = *plan, turn = read_turn](const read_result& read) {
        reading = false;
        if (turn == read_turn)
          on_read(read, asked);
        pump();
      },
      [this, from, turn = read_turn](const caf::error& why) {
        reading = false;
        if (turn == read_turn)
          on_read_failed(why, from);
        pump();
      });
}

/// The new filter applies to all events that have not been tried. But events
/// that the index has skipped with the old filter, while the subscription
/// waited, stay skipped.
void subscription_state::change_filter(bool was_paused) {
  window.drop_untried();
  if (!awaiting || !awaited)
    return;
  awaiting = false;
  ++await_turn;
  if (reading || was_paused)
    return;
  reading = true;
  ask_channel(atom::read_v, read_request{end, 1, 1, awaited})
    .then(
      [this, from = end, turn = read_turn](const read_result& read) {
        reading = false;
        if (turn == read_turn) {
          window.pass(from, read.batches.empty()
                              ? read.next
                              : read.batches.front().first_offset);
          history.filter_from = window.touched().value;
        }
        end = read.end;
        pump();
      },
      [this](const caf::error&) {
        reading = false;
        pump();
      });
}

/// A spec from another node has no filter, and nothing is delivered by it.
void subscription_state::note_filter() {
  if (!placed || !spec.is_complete || history.filter_mark == filter.mark())
    return;
  history.filter_mark = filter.mark();
  history.filter_from = window.touched().value;
}

void subscription_state::await_end(bool wants_events) {
  awaiting = true;
  awaited = wants_events ? filter.interest() : nullptr;
  auto heard = [this, turn = await_turn] {
    if (turn == await_turn)
      awaiting = false;
    look_again_ms = now_ms() + look_interval_ms;
  };
  await_request wait{end, await_ms, awaited};
  if (window.low() < end)
    wait.needed = std::max(window.low(), earliest);
  ask_channel(atom::await_v, std::move(wait))
    .then(
      [this, heard, wants_events](log_offset now_end) {
        auto has_grown = std::exchange(end, now_end) != now_end;
        if (has_grown)
          reports.on_change();
        auto go_on = [this, heard] {
          heard();
          pump();
        };
        if (window.low() < end && !(wants_events && has_grown))
          ask_for_earliest(go_on);
        else
          go_on();
      },
      [this, heard](const caf::error&) {
        heard();
        read_backoff.on_failure(now_ms());
        pump();
      });
}

void subscription_state::on_read(const read_result& read,
                                 const delivery_window::read_plan& plan) {
  auto from = plan.from;
  reports.on_change();
  end = read.end;
  if (read.epoch != window.epoch())
    return begin_epoch(read.epoch);
  if (std::exchange(earliest, read.earliest) != read.earliest)
    skip_removed(std::min(earliest, from));
  if (read.batches.empty() && read.next <= from && read.next < read.end) {
    read_backoff.on_failure(now_ms()); // It got no event, but there are more.
    return;
  }
  read_backoff.on_success();
  if (damage.offset() == from)
    clear_damage();
  else if (damage.offset() && *damage.offset() < from)
    damage.put_off(now_ms()); // That event's retry will tell.
  take_read(read, plan);
}

void subscription_state::take_read(const read_result& read,
                                   const delivery_window::read_plan& plan) {
  auto errors = filter.errors();
  if (auto job = filter.take(plan, read, window, buffer))
    run_filter(std::move(*job), read);
  if (filter.errors() != errors)
    watch.on_filter_error(now_ms());
}

/// It reads nothing until the job has ended, but deliveries go on.
/// Then it goes on with the same events, which the log may have lost by then.
void subscription_state::run_filter(filter_job job, const read_result& read) {
  auto go_on = [this, read, from = job.from](filter_findings found) {
    filter.learn(std::move(found));
    reports.on_change();
    auto plan = window.wants_more();
    if (plan && plan->from >= from && plan->from < read.next)
      take_read(read, *plan);
  };
  if (!wiring.compute)
    return go_on(job.run());
  reading = true;
  auto done = answer_in<filter_findings>(
    *self, [this, go_on, turn = read_turn](result<filter_findings> found) {
      reading = false;
      if (!found)
        read_backoff.not_before_ms = now_ms() + filter_retry_ms;
      else if (turn == read_turn)
        go_on(std::move(*found));
      pump();
    });
  if (!wiring.compute(job.steps(), job.bytes(),
                      [job, done] { done(job.run()); }))
    done(failure{ec::overloaded});
}

void subscription_state::on_read_failed(const caf::error& why,
                                        log_offset from) {
  auto failed = from_caf(why);
  reports.on_change();
  if (failed == ec::offset_trimmed && failed.offset.value_or(0) > from.value) {
    earliest = log_offset{*failed.offset};
    skip_removed(earliest);
    ++read_turn;
    return;
  }
  last_error
    = failed.detail.empty() ? std::string{name_of(failed.code)} : failed.detail;
  watch.on_obstacle(delivery_leg::subscriber, {ec::internal, last_error}, false,
                    now_ms());
  if (failed == ec::corrupt_record)
    damage.note(log_offset{failed.offset.value_or(from.value)}, from, now_ms());
  read_backoff.on_failure(now_ms());
}

void subscription_state::clear_damage() {
  damage = {};
  reports.on_change();
}

void subscription_state::begin_epoch(incarnation epoch) {
  auto lost = window.waiting();
  window.count_skipped(lost);
  window.reset(epoch, log_offset{0});
  buffer.clear();
  read_elsewhere();
  filter.count_again();
  forget_epoch();
  note_loss(lost, loss_by_new_start);
}

void subscription_state::read_elsewhere() {
  ++read_turn;
  failures.resend_from_start();
  read_backoff.on_success();
  clear_damage();
}

} // namespace eventd::actors
