// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What SUBSCRIPTION reports, and how it answers inquiries.

#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/subscription_state.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

/// Returns a literal, which is empty if the subscription is not paused.
std::string_view subscription_state::paused_reason() const {
  if (spec_.paused && !reader_.is_finished())
    return is_paused_by_node_ ? "NodeFlag" : "Requested";
  if (window_.gone())
    return "Gone";
  return reader_.damage().has_stopped() ? "CorruptRecord" : "";
}

/// Without an order, an event that waits for its retry holds nothing up. With
/// one, a crash must not bring old events back after newer ones.
bool subscription_state::has_passed_seal() const {
  if (!placed_ || !(reader_.is_sealed() || spec_.replay))
    return false;
  if (window_.low() >= reader_.end() && keeper_.has_stored_all())
    return true;
  return spec_.ordering == delivery_ordering::unordered
         && window_.frontier() >= reader_.end();
}

subscription_status subscription_state::status() const {
  subscription_status report;
  report.uid = spec_.uid;
  report.namespace_name = spec_.namespace_name;
  report.name = spec_.name;
  report.channel = spec_.channel;
  report.ready = keeper_.is_ready();
  report.paused_reason = paused_reason();
  report.paused = !report.paused_reason.empty();
  report.low = window_.low();
  report.end = reader_.end();
  report.in_flight = window_.in_flight();
  report.waiting = static_cast<uint32_t>(window_.waiting());
  report.delivered
    = spec_.replay ? history_.delivered : window_.totals().delivered;
  report.attempts_failed = window_.totals().attempts_failed;
  report.dead_lettered = window_.totals().dead_lettered;
  report.given_up = window_.given_up();
  report.skipped = window_.skipped();
  report.erased = reader_.erased_events();
  report.last_given_up = window_.last_given_up();
  report.last_error = watch_.last_error();
  reader_.filter().add_figures(report);
  report.failed = failures_.size();
  report.failed_lacking = history_.lacking;
  report.failures_in_row = history_.failures_in_row;
  report.last_status = history_.failures_in_row > 0 ? history_.last_status : 0;
  if (!placed_)
    return report;
  auto oldest = oldest_to_report(window_, reader_.end(), host_.now_ms());
  backlog_watch::facts facts{
    window_,
    spec_,
    reader_.end(),
    host_.now_ms(),
    wiring_.wall_ms(),
    history_.lost_ms,
    reader_.damage().offset() == oldest,
    failures_.error_of(oldest).value_or(watch_.last_error())};
  facts.offset = oldest;
  report.oldest = watch_.describe(facts);
  report.oldest.pending -= std::min(
    report.oldest.pending,
    reader_.erased().count({window_.read_position(), reader_.end()}));
  report.oldest.open_since_seek = window_.in_flight() - window_.orphans();
  report.has_passed_seal = has_passed_seal();
  if (auto end = reader_.earlier_filters_end(); window_.low() < end)
    report.filter_from = end.value;
  if (seal_wait_.holds_back() && report.oldest.reason != wait_reason::none
      && !report.paused) {
    report.oldest.reason = wait_reason::in_line;
    report.oldest.message = seal_wait_.reason();
  }
  // The group holds these events, but no member works on them.
  if (report.oldest.reason == wait_reason::no_members)
    report.waiting += std::exchange(report.in_flight, 0);
  return report;
}

void subscription_state::report_changes(int64_t now) {
  if (!wiring_.supervisor)
    return;
  std::pair condition{keeper_.is_ready(), paused_reason()};
  auto due_ms = reports_.due_ms(condition, now);
  if (!due_ms)
    return;
  if (now < *due_ms)
    return host_.wake_at(*due_ms);
  date_oldest();
  auto report = status();
  auto again_ms = watch_.next_change_ms(report.oldest, now, wiring_.wall_ms());
  reports_.on_report(condition, now, again_ms);
  if (again_ms)
    host_.wake_at(*again_ms);
  host_.self()->send(wiring_.supervisor, atom::report_v, std::move(report));
}

/// Finds out when the oldest unfinished event was stored.
void subscription_state::date_oldest() {
  auto& known = watch_.oldest;
  auto low = oldest_to_report(window_, reader_.end(), host_.now_ms());
  if (!placed_ || low >= reader_.end())
    return known.reset();
  auto is_same = known && known->offset == low;
  if (is_same && !known->is_guessed)
    return;
  // The events of a replay are old, but have not waited since they were stored.
  if (spec_.replay) {
    known = {low, wiring_.wall_ms()};
    return;
  }
  auto date = [this, low](const event_batch& event) {
    auto ms = static_cast<int64_t>(event.stored_at.value);
    watch_.oldest = {low, ms > 0 ? ms : wiring_.wall_ms()};
  };
  if (auto event = reader_.find(low); !event.empty())
    return date(event);
  // A read that is under way may show that the filter wants none of them.
  auto is_unread
    = (reader_.is_reading() || !keeper_.is_ready()) && !window_.find(low);
  // Until the read returns, the previous event's time is the best guess, unless
  // that event was skipped because it is postponed.
  if (!known || (!is_same && (is_unread || window_.find(known->offset))))
    known = {low, wiring_.wall_ms(), true};
  if (is_unread || reader_.damage().offset() == low
      || std::exchange(is_dating_, true))
    return;
  reader_.read_at(
    {low, 1, 1},
    [this, date](const read_result& read) {
      is_dating_ = false;
      if (read.batches.empty() || read.epoch != window_.epoch())
        return;
      date(read.batches.front());
      reports_.on_change();
      pump();
    },
    [this](const caf::error&) { is_dating_ = false; });
}

// -- inquiries ----------------------------------------------------------------

/// The names of an event are not kept beyond the list, nor in a cursor. If the
/// read fails, the answer shows only the offset.
void subscription_state::answer_with_names(inquiry_promise promise,
                                           const inquiry_request& request) {
  struct progress {
    inquiry_answer answer;
    size_t next = 0;
  };
  auto all = std::make_shared<progress>(
    request.verb == inquiry_verb::list
      ? failures_.list_failures(request)
      : failures_.list_waiting(request, spec_.paused, host_.now_ms(),
                               wiring_.wall_ms()));
  // The events may be large, so it reads one after the other.
  auto go_on = [state = this, all, promise](this auto self) -> void {
    auto& events = all->answer.events;
    while (all->next < events.size() && !events[all->next].id.empty())
      ++all->next;
    if (all->next == events.size()) {
      inquiry_promise{promise}.deliver(std::move(all->answer));
      return;
    }
    auto& event = events[all->next++];
    state->reader_.read_name(log_offset{event.offset},
                             [&event, self](const event_batch& found) {
                               if (!found.empty())
                                 name_event(event, found[0]);
                               self();
                             });
  };
  go_on();
}

inquiry_answer subscription_state::count_erased_attempts() const {
  inquiry_answer answer;
  answer.subscriber_uri = spec_.subscriber_uri;
  answer.reply_uri = spec_.reply_uri;
  answer.dead_letter_uri = spec_.dead_letter_uri;
  for (const auto& [offset, event] : window_.tracked())
    answer.total += reader_.is_erased(offset) ? 1 : 0;
  if (history_.state_at(0) == event_state::before_start) {
    log_offset start{history_.spans.front().end};
    if (reader_.erased().count({start, std::max(start, reader_.end())}) == 0
        && !(reader_.copies && reader_.copies->version() > 0))
      answer.state = event_state::before_start;
  }
  return answer;
}

/// The verbs `retry` and `drop` change an event that is being retried only if
/// the request names no other event.
result<inquiry_answer>
subscription_state::change_failures(const inquiry_request& request) {
  auto drops = request.verb == inquiry_verb::drop;
  if (request.verb == inquiry_verb::forget_erased)
    return count_erased_attempts();
  if (request.verb == inquiry_verb::retry_waiting)
    return failures_.retry_waiting(request, host_.now_ms());
  inquiry_answer answer;
  if (!request.is_only_waiting)
    answer = drops ? failures_.drop(request)
                   : failures_.retry(request, reader_.earliest(),
                                     reader_.copies.get());
  log_offset offset{request.first};
  const auto* event
    = request.end - request.first == 1 ? window_.find(offset) : nullptr;
  if (!event || !event->has_failed() || event->is_abandoned
      || request.is_only_failed)
    return answer;
  if (!drops)
    window_.try_now(offset);
  else
    EVENTD_TRY(sender_.give_up(offset, "given up on request"));
  answer.changed = 1;
  answer.state = event_state::retrying;
  return answer;
}

void subscription_state::answer_change(inquiry_promise promise,
                                       const inquiry_request& request) {
  auto done = change_failures(request);
  if (!done) {
    promise.deliver(to_caf(done.error()));
    return;
  }
  if (request.verb != inquiry_verb::drop && !paused_reason().empty())
    done->detail = "delivery is paused, so nothing is sent until you resume it";
  keeper_.answer_when_durable(promise, *done);
  reports_.on_change();
  pump();
}

caf::result<inquiry_answer>
subscription_state::inquire(const inquiry_request& request) {
  if (!placed_ && reader_.damage().has_stopped())
    return to_caf(failure{ec::corrupt_record, watch_.last_error()});
  if (!placed_ || !spec_.is_complete)
    return to_caf(failure{ec::not_ready, "the subscription is still starting"});
  if (request.verb == inquiry_verb::trace)
    return failures_.trace(request, spec_, reader_.filter_mark());
  if (request.verb == inquiry_verb::list
      || request.verb == inquiry_verb::list_waiting) {
    auto promise = host_.promise<inquiry_answer>();
    answer_with_names(promise, request);
    return promise;
  }
  if (request.verb > inquiry_verb::forget_erased)
    return to_caf(failure{ec::invalid_request, "this needs a newer eventd"});
  if (keeper_.is_full())
    return to_caf(
      failure{ec::overloaded, "too many changes are waiting for the disk"});
  auto promise = host_.promise<inquiry_answer>();
  host_.ask_channel(atom::status_v)
    .then(
      [this, promise, change = request](const channel_status& channel) {
        reader_.note_earliest(channel.earliest);
        if (channel.info.epoch == window_.epoch())
          reader_.note_erased(channel.erased.offsets);
        if (change.verb == inquiry_verb::forget_erased)
          reader_.expire_failures();
        if (change.verb == inquiry_verb::forget_erased)
          sender_.withdraw_erased(
            [=, this] { answer_change(promise, change); });
        else
          answer_change(promise, change);
      },
      [promise](const caf::error& why) mutable { promise.deliver(why); });
  return promise;
}

} // namespace eventd::actors
