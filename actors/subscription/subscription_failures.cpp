// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUBSCRIPTION keeps its list of failed events, and sends them again.

#include <algorithm>

#include "actors/protocol/error.hpp"
#include "actors/protocol/partition.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/subscription.hpp"
#include "storage/state/failure_rows.hpp"

namespace eventd::actors {

namespace {

/// So many failed events are in the window at a time. The others follow them.
constexpr size_t resent_at_once = 256;

} // namespace

// -- on disk ------------------------------------------------------------------

void subscription_state::load_failures() {
  if (failures.pages() == storage::failure_rows_max)
    return load_cursor();
  self
    ->request(wiring.replica, caf::infinite, atom::cursor_v,
              storage::failure_row(spec.uid, failures.pages()))
    .then(
      [this](const std::string& bytes) {
        if (bytes.empty())
          return load_cursor();
        if (auto ok = failures.load(bytes); !ok)
          last_error = ok.error().detail;
        load_failures();
      },
      [this](const caf::error& why) { start_again(why); });
}

/// They go first: a cursor must not pass an event that the list does not have.
void subscription_state::store_failures(cursor_commit then, uint64_t version) {
  struct progress {
    size_t open = 0;
    caf::error problem;
  };
  auto changes = failures.take_changes();
  auto all = std::make_shared<progress>(progress{changes.size(), {}});
  auto ended = [this, all, then = std::move(then), version] {
    if (--all->open > 0)
      return;
    if (all->problem)
      on_commit_failed(true, all->problem);
    else
      store_cursor(then, version);
  };
  for (auto& x : changes)
    self
      ->request(caf::actor_cast<caf::actor>(wiring.replica), caf::infinite,
                atom::commit_v,
                cursor_commit{storage::failure_row(spec.uid, x.first),
                              whole_id(wiring.info.id), std::move(x.second),
                              &x == &changes.back()})
      .then([ended] { ended(); },
            [this, all, ended, number = x.first](const caf::error& why) {
              failures.put_back(number);
              all->problem = why;
              ended();
            });
}

// -- what attempts leave behind -----------------------------------------------

failed_event& subscription_state::trouble_of(log_offset offset,
                                             const tracked_event& tracked) {
  if (auto found = troubles.find(offset); found != troubles.end())
    return found->second;
  if (troubles.size() > 2 * (window.waiting() + window.in_flight()))
    std::erase_if(troubles,
                  [this](const auto& x) { return !window.find(x.first); });
  return troubles[offset] = failure_in_cursor(offset, tracked);
}

/// Call it before the window hears of the outcome.
void subscription_state::note_failure(const attempt& sent,
                                      const delivery_outcome& outcome) {
  auto& trouble = trouble_of(sent.step.offset, window.at(sent.step));
  if (trouble.id.empty() && !sent.event.empty())
    name_event(trouble, sent.event[0]);
  // The list is about why it went to the sink, and not about the sink.
  if (sent.step.leg == delivery_leg::dead_letter && !ends_loop(outcome))
    return;
  add_failure(trouble, sent.url, outcome, wiring.wall_ms());
  ++history.failures_in_row;
  history.last_status = trouble.cause.runs.back().status;
}

void subscription_state::note_fate(const attempt& sent, event_fate fate) {
  if (fate == event_fate::goes_on || fate == event_fate::forgotten)
    return;
  auto offset = sent.step.offset.value;
  auto trouble = troubles.extract(sent.step.offset);
  if (fate == event_fate::delivered) {
    history.failures_in_row = 0;
    if (sent.step.leg == delivery_leg::reply)
      history.replied_end = std::max(history.replied_end, offset + 1);
    if (!failures.remove(offset, offset + 1).empty())
      history.mark(offset, offset + 1, event_state::delivered);
    return;
  }
  auto& x = trouble.mapped();
  x.cause.is_dead_letter = fate == event_fate::dead_lettered;
  if (!sent.event.empty())
    name_event(x, sent.event[0]);
  // Events that retention has removed make room for those that can be sent.
  if (failures.size() >= failed_events_max)
    failures.remove(0, earliest.value);
  if (!failures.put(x))
    history.add_lacking(offset);
  else if (x.id.empty())
    read_name(sent.step.offset, [this] { pump(); });
}

/// A cursor has no names, and an attempt to pass a reply on has another event.
/// If the event cannot be read, it is listed by its offset alone.
void subscription_state::read_name(log_offset offset,
                                   std::function<void()> then) {
  self
    ->request(wiring.channel, caf::infinite, atom::read_v,
              read_request{offset, 1, 1})
    .then(
      [this, offset, then](const read_result& read) {
        if (read.batches.empty() || read.batches[0].first_offset != offset)
          return then();
        auto name = [&](failed_event& x) { name_event(x, read.batches[0][0]); };
        if (auto found = troubles.find(offset); found != troubles.end())
          name(found->second);
        if (failures.update(offset.value, offset.value + 1, name) > 0)
          window.touch();
        then();
      },
      [then](const caf::error&) { then(); });
}

/// Ends the attempts of an event that has failed some.
result<void> subscription_state::give_up(log_offset offset) {
  const auto& event = *window.find(offset);
  if (event.attempts == 0) // It is on its way to the dead letter sink.
    return {};
  if (event.in_flight) {
    auto open = std::ranges::find_if(attempts, [&](const auto& x) {
      return x.second.step.offset == offset && window.is_current(x.second.step);
    });
    if (open == attempts.end())
      return failure{ec::not_leader, "the event is being read for an attempt"};
    window.put_back(open->second.step, now_ms());
    attempts.erase(open);
  }
  const auto& cause = trouble_of(offset, event).cause;
  delivery_outcome last;
  last.status = event.last_status;
  last.body = cause.answer;
  last.error = "given up on request";
  attempt sent;
  sent.step.offset = offset;
  sent.step.leg = event.leg;
  auto fate = window.give_up(offset, last, now_ms());
  note_receipts(sent, {}, fate);
  note_fate(sent, fate);
  if (fate == event_fate::given_up)
    ++wiring.stats->undelivered;
  forget_ended_failures();
  return {};
}

/// Without an event that fails, nothing would ever end the row of failures.
void subscription_state::forget_ended_failures() {
  if (window.retrying().empty())
    history.failures_in_row = 0;
}

// -- sending again ------------------------------------------------------------

void subscription_state::resend(int64_t now) {
  const auto& all = failures.retrying();
  size_t count = 0;
  for (auto x = all.lower_bound(resend_from);
       x != all.end() && count < resent_at_once; ++x) {
    window.reopen(log_offset{x->first}, x->second, now);
    // Those that fail again wait like any event, and do not hold up the rest.
    const auto* tracked = window.find(log_offset{x->first});
    if (!tracked || tracked->attempts == 0)
      ++count;
    else if (count == 0)
      resend_from = x->first + 1;
  }
}

/// These events stay in the list, and are not sent again.
void subscription_state::stop_resending(uint64_t first, uint64_t end) {
  auto next = failures.retrying().lower_bound(first);
  if (next == failures.retrying().end() || next->first >= end)
    return;
  failures.update(first, end, [](failed_event& x) { x.is_retrying = false; });
  window.touch();
}

/// The offsets in the list and in the history mean nothing any more.
void subscription_state::forget_epoch() {
  failures.remove(0, UINT64_MAX);
  troubles.clear();
  watch.oldest.reset();
  history = {};
  history.filter_mark = filter.mark();
  earliest = {};
}

} // namespace eventd::actors
