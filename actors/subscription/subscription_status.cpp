// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What SUBSCRIPTION reports: its figures, what waits, and what is lost.

#include <algorithm>
#include <utility>

#include "actors/subscription/subscription.hpp"

namespace eventd::actors {

/// Returns a literal, which is empty if the subscription is not paused.
std::string_view subscription_state::paused_reason() const {
  if (spec.paused)
    return "Requested";
  if (window.gone())
    return "Gone";
  return damage.has_stopped() ? "CorruptRecord" : "";
}

subscription_status subscription_state::status() const {
  subscription_status x;
  x.uid = spec.uid;
  x.namespace_name = spec.namespace_name;
  x.name = spec.name;
  x.channel = spec.channel;
  x.ready = ready;
  x.paused_reason = paused_reason();
  x.paused = !x.paused_reason.empty();
  x.low = window.low();
  x.end = end;
  x.in_flight = window.in_flight();
  x.waiting = static_cast<uint32_t>(window.waiting());
  x.delivered = window.totals().delivered;
  x.attempts_failed = window.totals().attempts_failed;
  x.dead_lettered = window.totals().dead_lettered;
  x.given_up = window.given_up();
  x.skipped = window.skipped();
  x.last_given_up = window.last_given_up();
  x.last_error = last_error;
  filter.add_figures(x);
  x.failed = failures.size();
  x.failed_lacking = history.lacking;
  x.failures_in_row = history.failures_in_row;
  x.last_status = history.failures_in_row > 0 ? history.last_status : 0;
  if (!placed)
    return x;
  x.oldest = watch.describe({window, spec, end, now_ms(), wiring.wall_ms(),
                             history.lost_ms, damage.offset() == x.low,
                             failures.error_of(x.low).value_or(last_error)});
  // They are with the group, but nobody works on them.
  if (x.oldest.reason == wait_reason::no_members)
    x.waiting += std::exchange(x.in_flight, 0);
  return x;
}

void subscription_state::report_changes(int64_t now) {
  if (!wiring.supervisor)
    return;
  std::pair condition{ready, paused_reason()};
  auto due_ms = reports.due_ms(condition, now);
  if (!due_ms)
    return;
  if (now < *due_ms)
    return wake_at(*due_ms);
  date_oldest();
  auto made = status();
  auto again_ms = watch.next_change_ms(made.oldest, now, wiring.wall_ms());
  reports.on_report(condition, now, again_ms);
  if (again_ms)
    wake_at(*again_ms);
  self->send(wiring.supervisor, atom::report_v, std::move(made));
}

/// Finds out when the oldest unfinished event was stored.
void subscription_state::date_oldest() {
  auto& known = watch.oldest;
  auto low = window.low();
  if (!placed || low >= end)
    return known.reset();
  auto is_same = known && known->offset == low;
  if (is_same && !known->is_guessed)
    return;
  auto date = [this, low](const event_batch& event) {
    auto ms = static_cast<int64_t>(event.stored_at.value);
    watch.oldest = {low, ms > 0 ? ms : wiring.wall_ms()};
  };
  if (auto event = buffer.find(low); !event.empty())
    return date(event);
  // A read that is under way may show that the filter wants none of them.
  auto is_unread = (reading || !ready) && !window.find(low);
  // Until the answer is here, the time of the event before is the best guess.
  if (!known || (is_unread && !is_same))
    known = {low, wiring.wall_ms(), true};
  if (is_unread || damage.offset() == low || std::exchange(is_dating, true))
    return;
  ask_channel(atom::read_v, read_request{low, 1, 1})
    .then(
      [this, date](const read_result& read) {
        is_dating = false;
        if (read.batches.empty() || read.epoch != window.epoch())
          return;
        date(read.batches.front());
        reports.on_change();
        pump();
      },
      [this](const caf::error&) { is_dating = false; });
}

// -- retention ----------------------------------------------------------------

/// A subscription that does not read would not notice that events are removed.
void subscription_state::ask_for_earliest(std::function<void()> then) {
  ask_channel(atom::status_v)
    .then(
      [this, then](const channel_status& channel) {
        if (channel.info.epoch == window.epoch()) {
          earliest = channel.earliest;
          // A read leaves out the events that the filter does not want.
          auto plan = window.wants_more();
          skip_removed(plan ? std::min(earliest, plan->from) : earliest);
        }
        then();
      },
      [this, then](const caf::error&) {
        read_backoff.on_failure(now_ms());
        then();
      });
}

/// Counts the unfinished events below this offset as lost. Those in the buffer
/// are still delivered, unless they would have to wait there.
void subscription_state::skip_removed(log_offset up_to) {
  if (window.low() >= up_to)
    return;
  if (spec.paused || window.gone() || window.probing()
      || watch.is_stopped(now_ms()))
    buffer.clear();
  if (auto lost = window.on_trimmed(up_to, buffer.first()); lost > 0) {
    note_loss(lost, loss_by_retention);
    last_error = std::to_string(lost) + " events below offset "
                 + std::to_string(up_to.value)
                 + " were removed by retention before they were delivered";
    failures.forget_ended();
  }
  failures.stop_resending(0, up_to.value);
  if (damage.offset() && *damage.offset() < up_to)
    clear_damage();
}

void subscription_state::note_loss(uint64_t events, std::string_view cause) {
  if (events == 0)
    return;
  watch.on_loss(events, cause);
  history.lost_ms = wiring.wall_ms();
  reports.on_change();
}

} // namespace eventd::actors
