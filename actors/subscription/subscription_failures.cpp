// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUBSCRIPTION stores its list of failed events, and takes inquiries.

#include <algorithm>

#include "actors/protocol/error.hpp"
#include "actors/protocol/partition.hpp"
#include "actors/subscription/subscription.hpp"
#include "storage/state/failure_rows.hpp"

namespace eventd::actors {

namespace {

/// Changes of the list that wait to be stored. Past it: `ec::overloaded`.
constexpr size_t pending_answers_max = 256;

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
    ask_to_store(cursor_commit{storage::failure_row(spec.uid, x.first),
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

void subscription_state::note_fate(const open_attempt& sent,
                                   const std::string& token, event_fate fate) {
  note_receipts(sent, token, fate);
  if (failures.note_fate(sent, fate, earliest))
    read_name(sent.step.offset, [this] { pump(); });
  if (fate == event_fate::given_up)
    ++wiring.stats->undelivered;
}

/// A cursor has no names, and an attempt to pass a reply on has another event.
/// If the event cannot be read, it is listed by its offset alone.
void subscription_state::read_name(log_offset offset,
                                   std::function<void()> then) {
  ask_channel(atom::read_v, read_request{offset, 1, 1})
    .then(
      [this, offset, then](const read_result& read) {
        if (!read.batches.empty() && read.batches[0].first_offset == offset)
          failures.name(offset, read.batches[0][0]);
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
  const auto& cause = failures.trouble_of(offset, event).cause;
  delivery_outcome last;
  last.status = event.last_status;
  last.body = cause.answer;
  last.error = "given up on request";
  open_attempt sent;
  sent.step.offset = offset;
  sent.step.leg = event.leg;
  auto fate = window.give_up(offset, last, now_ms());
  note_fate(sent, {}, fate);
  failures.forget_ended();
  return {};
}

/// The offsets in the list and in the history mean nothing any more.
void subscription_state::forget_epoch() {
  failures.forget_list();
  failures.forget_troubles();
  watch.oldest.reset();
  history = {};
  history.filter_mark = filter.mark();
  earliest = {};
}

// -- inquiries ----------------------------------------------------------------

/// After a restart, the events must be read to learn their names.
void subscription_state::answer_with_names(inquiry_promise promise,
                                           const inquiry_request& x) {
  auto list = [this, x] {
    return failures.list_waiting(x, spec.paused, now_ms(), wiring.wall_ms());
  };
  auto open = std::make_shared<size_t>(1);
  auto ended = [list, open, promise]() mutable {
    if (--*open == 0)
      promise.deliver(list());
  };
  for (const auto& event : list().events) {
    if (event.id.empty()) {
      ++*open;
      read_name(log_offset{event.offset}, ended);
    }
  }
  ended();
}

/// An event that waits for another attempt is changed only if it is named
/// alone.
result<inquiry_answer>
subscription_state::change_failures(const inquiry_request& x) {
  auto drops = x.verb == inquiry_verb::drop;
  inquiry_answer made;
  if (!x.is_only_waiting)
    made = drops ? failures.drop(x) : failures.retry(x, earliest);
  log_offset offset{x.first};
  const auto* event = x.end - x.first == 1 ? window.find(offset) : nullptr;
  if (!event || !event->has_failed() || event->is_abandoned)
    return made;
  if (!drops)
    window.try_now(offset);
  else if (auto ok = give_up(offset); !ok)
    return ok.error();
  made.changed = 1;
  made.state = event_state::retrying;
  return made;
}

caf::result<inquiry_answer>
subscription_state::inquire(const inquiry_request& x) {
  if (!placed && damage.has_stopped())
    return to_caf(failure{ec::corrupt_record, last_error});
  if (!placed || !spec.is_complete)
    return to_caf(
      failure{ec::not_leader, "the subscription is still starting"});
  if (x.verb == inquiry_verb::trace)
    return failures.trace(x, spec, filter.mark());
  if (x.verb == inquiry_verb::list)
    return failures.list_failures(x);
  if (x.verb == inquiry_verb::list_waiting) {
    auto promise = self->make_response_promise<inquiry_answer>();
    answer_with_names(promise, x);
    return promise;
  }
  if (x.verb > inquiry_verb::retry_period)
    return to_caf(failure{ec::invalid_request, "this needs a newer eventd"});
  if (pending_answers.size() >= pending_answers_max)
    return to_caf(
      failure{ec::overloaded, "too many changes wait for the disk"});
  auto promise = self->make_response_promise<inquiry_answer>();
  ask_channel(atom::status_v)
    .then(
      [this, promise, what = x](const channel_status& channel) mutable {
        earliest = channel.earliest;
        skip_removed(std::min(earliest, window.touched()));
        auto done = change_failures(what);
        if (!done) {
          promise.deliver(to_caf(done.error()));
          return;
        }
        pending_answers.push_back({promise, *done, window.touch()});
        reports.on_change();
        pump();
      },
      [promise](const caf::error& why) mutable { promise.deliver(why); });
  return promise;
}

} // namespace eventd::actors
