// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/failure_tracker.hpp"

#include <algorithm>
#include <utility>

#include "actors/base/errors/released_texts.hpp"
#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

/// The most failed events that are redelivered at once. The others wait.
constexpr size_t resent_at_once = 256;

/// Each commit writes the reasons again. Past these limits, an event has no
/// reason after a restart until its next attempt.
constexpr size_t saved_reasons_max = 100;
constexpr size_t saved_reason_bytes_max = 2'048;

struct finding {
  event_state state = event_state::unknown;
  std::string detail = {};
};

finding under_way(const tracked_event& event, bool has_failed) {
  if (event.leg == delivery_leg::dead_letter)
    return {event_state::retrying,
            event.attempts == 0
              ? "it is on its way to the dead letter sink"
              : "the dead letter sink does not accept it yet"};
  auto state = has_failed ? event_state::retrying : event_state::waiting;
  if (event.leg == delivery_leg::reply)
    return {state, "it was answered, and the reply is not passed on yet"};
  return {state, event.in_flight ? "an attempt is under way" : ""};
}

finding passed(const cursor_history& history, uint64_t offset, bool matches) {
  auto state = history.state_at(offset);
  if (state == event_state::before_start)
    return {*state, "delivery began after this event"};
  if (state == event_state::skipped)
    return {*state, "a seek moved past it before a delivery was confirmed"};
  if (state == event_state::failed)
    return {*state, "it has failed, and was forgotten"};
  if (state)
    return {event_state::unknown, "no record of this part of the log is left"};
  if (offset < history.filter_from)
    return {event_state::unknown, "the filter has changed since"};
  return {matches ? event_state::delivered : event_state::filtered};
}

/// The current URLs do not show where an earlier event went.
void note_changed_targets(const cursor_history& history, uint64_t offset,
                          finding& found, inquiry_answer& answer) {
  auto add = [&](std::string_view text) {
    found.detail.append(found.detail.empty() ? "" : "; ") += text;
  };
  auto was_sent = found.state == event_state::delivered
                  || found.state == event_state::failed;
  if (offset < history.subscriber.from
      && found.state != event_state::retrying) {
    answer.subscriber_uri.clear();
    if (was_sent)
      add("the subscriber has changed since, and eventd does not know the "
          "earlier one");
  } else if (was_sent && offset < history.noted_from) {
    add("this is the current subscriber; an older eventd kept no record of "
        "changes");
  }
  if (was_sent && offset < history.sinks.from) {
    // A reply is shown only if it is really there, so its URL can stay.
    answer.dead_letter_uri.clear();
    add("the reply or the dead letter sink has changed since");
  }
}

failed_event without_details(const failed_run& run) {
  failed_event event;
  event.offset = run.first;
  event.at_ms = run.at_ms;
  event.key = run.key;
  event.is_retrying = run.is_retrying;
  event.cause.is_dead_letter = run.is_dead_letter;
  event.cause.runs
    = {{.error = "eventd keeps the details of only "
                 + std::to_string(failed_events_max) + " failed events"}};
  return event;
}

void drop_run(const failed_run&, std::vector<failed_run>&) {}

} // namespace

std::vector<failed_event> failure_tracker::list(uint64_t first, uint64_t end,
                                                size_t limit) const {
  auto all = listed.list(first, end, limit);
  for (const auto& run : unlisted.list(first, end, limit))
    all.push_back(without_details(run));
  std::ranges::sort(all, {}, &failed_event::offset);
  all.resize(std::min(all.size(), limit));
  return all;
}

bool failure_tracker::is_resent(uint64_t offset) const {
  return listed.retrying().contains(offset)
         || !unlisted.list(offset, offset + 1, 1, /*only_retrying=*/true)
               .empty();
}

bool failure_tracker::remove(uint64_t offset) {
  auto before = size();
  if (before == 0)
    return false;
  listed.remove(offset, offset + 1);
  unlisted.edit(offset, offset + 1, drop_run);
  return size() < before;
}

void failure_tracker::forget_list() {
  listed.remove(0, UINT64_MAX);
  unlisted.edit(0, UINT64_MAX, drop_run);
}

failed_event& failure_tracker::trouble_of(log_offset offset,
                                          const tracked_event& tracked) {
  if (auto found = troubles_.find(offset); found != troubles_.end())
    return found->second;
  if (troubles_.size() > 2 * (window_.waiting() + window_.in_flight()))
    std::erase_if(troubles_,
                  [this](const auto& x) { return !window_.find(x.first); });
  return troubles_[offset] = failure_in_cursor(offset, tracked);
}

void failure_tracker::note_failure(const open_attempt& sent,
                                   const delivery_outcome& outcome,
                                   int64_t wall_ms) {
  auto& trouble = trouble_of(sent.step.offset, window_.at(sent.step));
  if (trouble.id.empty() && !sent.event.empty())
    name_event(trouble, sent.event[0]);
  // The list shows why the event went to the sink, not why the sink failed.
  if (sent.step.leg == delivery_leg::dead_letter && !ends_loop(outcome))
    return;
  add_failure(trouble, sent.url, outcome, wall_ms);
  ++history_.failures_in_row;
  history_.last_status = trouble.cause.runs.back().status;
}

bool failure_tracker::note_fate(const open_attempt& sent, event_fate fate) {
  if (fate == event_fate::goes_on || fate == event_fate::forgotten)
    return false;
  auto offset = sent.step.offset.value;
  auto trouble = troubles_.extract(sent.step.offset);
  if (fate == event_fate::delivered) {
    ++history_.delivered;
    history_.failures_in_row = 0;
    if (sent.step.leg == delivery_leg::reply)
      history_.replied_end = std::max(history_.replied_end, offset + 1);
    if (remove(offset))
      history_.mark(offset, offset + 1, event_state::delivered);
    return false;
  }
  // An event that is sent again and fails again is still only one event.
  if (fate == event_fate::given_up && is_resent(offset)
      && !list(offset, offset + 1, 1).front().cause.is_dead_letter)
    window_.uncount_given_up();
  auto& failed = trouble.mapped();
  failed.cause.is_dead_letter = fate == event_fate::dead_lettered;
  if (!sent.event.empty())
    name_event(failed, sent.event[0]);
  // An event stays in its row, because a move would need two writes.
  if (unlisted.list(offset, offset + 1, 1).empty() && listed.put(failed))
    return failed.id.empty();
  if (!unlisted.put({offset, offset + 1, failed.at_ms, failed.key,
                     failed.cause.is_dead_letter}))
    history_.add_lacking(offset);
  return false;
}

bool failure_tracker::note_replayed(log_offset offset) {
  auto was_resent = is_resent(offset.value);
  if (!remove(offset.value))
    return false;
  if (was_resent)
    window_.abandon(offset);
  history_.mark(offset.value, offset.value + 1, event_state::delivered);
  forget_ended();
  window_.touch();
  return true;
}

void failure_tracker::name(log_offset offset, const event_view& event) {
  auto edit = [&](failed_event& x) { name_event(x, event); };
  if (auto found = troubles_.find(offset); found != troubles_.end())
    edit(found->second);
  if (listed.update(offset.value, offset.value + 1, edit) > 0)
    window_.touch();
}

std::optional<std::string_view>
failure_tracker::error_of(log_offset offset) const {
  auto trouble = troubles_.find(offset);
  const auto* event = window_.find(offset);
  if (!event || event->leg == delivery_leg::dead_letter
      || trouble == troubles_.end() || trouble->second.cause.runs.empty())
    return {};
  return trouble->second.cause.runs.back().error;
}

/// Writes the offset, time, error and answer of each event. An empty error
/// means the same error and answer as the previous event.
void failure_tracker::save_reasons() {
  auto& out = history_.reasons;
  out.clear();
  std::pair<std::string_view, std::string_view> before;
  size_t count = 0;
  for (auto offset : window_.retrying()) {
    if (++count > saved_reasons_max || out.size() >= saved_reason_bytes_max)
      return;
    auto error = error_of(offset);
    if (!error)
      continue;
    const auto& trouble = troubles_.at(offset);
    decltype(before) texts{*error, trouble.cause.answer};
    if (std::exchange(before, texts) == texts)
      texts = {};
    storage::put_varint(out, offset.value);
    storage::put_varint(out, static_cast<uint64_t>(trouble.at_ms));
    storage::put_string(out, texts.first);
    storage::put_string(out, texts.second);
  }
}

void failure_tracker::restore_reasons() {
  storage::byte_reader in{history_.reasons};
  std::pair<std::string_view, std::string_view> texts;
  while (in.ok() && !in.rest().empty()) {
    log_offset offset{in.varint()};
    auto at_ms = static_cast<int64_t>(in.varint());
    if (std::pair own{in.string(), in.string()}; !own.first.empty())
      texts = own;
    const auto* event = window_.find(offset);
    if (!in.ok() || !event || event->attempts == 0)
      continue;
    auto& trouble = trouble_of(offset, *event);
    trouble.at_ms = at_ms;
    trouble.cause.runs.back().error = texts.first;
    trouble.cause.answer = texts.second;
  }
}

/// Resets `failures_in_row` if no event is being retried. Nothing else would.
void failure_tracker::forget_ended() {
  if (window_.retrying().empty())
    history_.failures_in_row = 0;
}

failure_tracker::expiry
failure_tracker::expire(log_offset earliest,
                        const spilled_events::event_map& copies) {
  expiry gone;
  auto before = size();
  for (const auto& [offset, copy] : copies)
    if (copy.empty() && remove(offset.value)) {
      troubles_.erase(offset);
      window_.abandon(offset);
      ++gone.erased;
    }
  auto is_gone = [&](uint64_t offset) {
    return offset < earliest.value && !copies.contains(log_offset{offset});
  };
  // The window counts those that are being sent again.
  for (const auto& event : listed.list(0, earliest.value, failed_events_max))
    if (is_gone(event.offset) && !event.cause.is_dead_letter
        && !window_.find(log_offset{event.offset}))
      ++gone.lost;
  listed.remove_if(is_gone);
  unlisted.edit(0, earliest.value, [&](const failed_run& run, auto& out) {
    auto count_in = [&run](const auto& map) -> uint64_t {
      return std::distance(map.lower_bound(log_offset{run.first}),
                           map.lower_bound(log_offset{run.end}));
    };
    for (auto copy = copies.lower_bound(log_offset{run.first});
         copy != copies.end() && copy->first.value < run.end; ++copy) {
      auto& kept = out.emplace_back(run);
      kept.first = copy->first.value;
      kept.end = kept.first + 1;
    }
    if (!run.is_dead_letter)
      gone.lost += run.size()
                   - std::min(run.size(),
                              count_in(copies) + count_in(window_.tracked()));
  });
  window_.count_skipped(gone.lost);
  if (size() < before)
    window_.touch();
  if (size() < before && size() == 0)
    forget_ended();
  return gone;
}

void failure_tracker::close_holes(log_offset earliest) {
  auto close = [this](uint64_t offset) {
    if (log_offset at{offset}; !window_.find(at) && !window_.is_done(at)) {
      window_.abandon(at);
      resend_from_ = 0;
    }
  };
  for (const auto& [offset, key] : listed.retrying())
    if (offset < earliest.value)
      close(offset);
  for (const auto& run :
       unlisted.list(0, earliest.value, SIZE_MAX, /*only_retrying=*/true))
    close(run.first);
}

uint64_t failure_tracker::forget_erased(const storage::erased_set& erased) {
  std::erase_if(troubles_,
                [&](const auto& x) { return erased.contains(x.first); });
  auto before = size();
  listed.remove_if(
    [&](uint64_t offset) { return erased.contains(log_offset{offset}); });
  unlisted.edit(0, UINT64_MAX, [&](failed_run run, auto& out) {
    for (auto gap :
         erased.ranges({log_offset{run.first}, log_offset{run.end}})) {
      out.emplace_back(run).end = gap.first.value;
      run.first = gap.end.value;
    }
    out.push_back(run);
  });
  if (size() < before)
    window_.touch();
  forget_ended();
  return before - size();
}

// -- sending again ------------------------------------------------------------

void failure_tracker::resend(int64_t now) {
  const auto& all = listed.retrying();
  if (all.empty() && unlisted.retrying() == 0)
    return;
  auto entry = all.lower_bound(resend_from_);
  auto more = unlisted.list(resend_from_, UINT64_MAX,
                            resent_at_once + window_.retrying().size(),
                            /*only_retrying=*/true);
  auto run = more.begin();
  for (size_t count = 0;
       count < resent_at_once && (entry != all.end() || run != more.end());) {
    auto is_listed
      = run == more.end() || (entry != all.end() && entry->first < run->first);
    log_offset offset{is_listed ? entry->first : run->first};
    window_.reopen(offset, is_listed ? (entry++)->second : (run++)->key, now);
    // Those that fail again wait like any event, and do not hold up the rest.
    const auto* tracked = window_.find(offset);
    if (!tracked || tracked->attempts == 0)
      ++count;
    else if (count == 0)
      resend_from_ = offset.value + 1;
  }
}

void failure_tracker::stop_resending(uint64_t first, uint64_t end) {
  auto next = listed.retrying().lower_bound(first);
  if (next != listed.retrying().end() && next->first < end)
    listed.update(first, end, [](failed_event& x) { x.is_retrying = false; });
  if (unlisted.retrying() > 0)
    unlisted.edit(first, end, [](const failed_run& run, auto& out) {
      out.emplace_back(run).is_retrying = false;
    });
  if (has_changes())
    window_.touch();
}

// -- inquiries ----------------------------------------------------------------

inquiry_answer failure_tracker::trace(const inquiry_request& request,
                                      const subscription_spec& spec,
                                      uint64_t filter_mark) const {
  inquiry_answer answer;
  answer.subscriber_uri = spec.subscriber_uri;
  if (request.first < history_.replied_end)
    answer.reply_uri = spec.reply_uri;
  answer.dead_letter_uri = spec.dead_letter_uri;
  if (request.epoch != window_.epoch().value
      || request.filter_mark != filter_mark) {
    answer.detail = "the channel or the filter is changing just now";
    return answer;
  }
  log_offset offset{request.first};
  answer.events = list(request.first, request.first + 1, 1);
  finding found;
  if (const auto* tracked = window_.find(offset)) {
    auto known = troubles_.find(offset);
    auto now = known != troubles_.end() ? known->second
                                        : failure_in_cursor(offset, *tracked);
    if (!now.cause.runs.empty())
      answer.events = {std::move(now)};
    found = under_way(*tracked, !answer.events.empty());
  } else if (!answer.events.empty() && answer.events[0].is_retrying) {
    found = {event_state::retrying, "it is waiting to be redelivered"};
  } else if (!answer.events.empty()) {
    found = {event_state::failed, answer.events[0].cause.is_dead_letter
                                    ? "it went to the dead letter sink"
                                    : "it gets no more attempts"};
  } else if (window_.is_done(offset)) {
    found = passed(history_, request.first, request.matches);
  } else if (request.first < history_.filter_from) {
    found = {event_state::waiting, "an earlier filter decides on it"};
  } else {
    found.state
      = request.matches ? event_state::waiting : event_state::filtered;
  }
  if (window_.is_done(offset) && !window_.find(offset))
    note_changed_targets(history_, request.first, found, answer);
  if (found.detail.empty() && found.state != event_state::delivered
      && request.matches && (spec.paused || window_.gone()))
    found.detail = "delivery is paused";
  answer.is_duplicate = history_.has_duplicate(offset);
  if (answer.is_duplicate)
    found.detail.append(found.detail.empty() ? "" : "; ") += duplicate_text;
  answer.state = found.state;
  answer.detail = std::move(found.detail);
  return answer;
}

inquiry_answer
failure_tracker::list_failures(const inquiry_request& request) const {
  inquiry_answer answer;
  answer.events = list(request.first, request.end,
                       std::min<uint64_t>(request.limit, inquiry_events_max));
  answer.total = size();
  answer.lacking = history_.lacking;
  answer.lacking_from = history_.lacking_from;
  return answer;
}

inquiry_answer failure_tracker::list_waiting(const inquiry_request& request,
                                             bool is_paused, int64_t now,
                                             int64_t wall_ms) {
  inquiry_answer answer;
  auto limit = std::min<uint64_t>(request.limit, inquiry_events_max);
  for (const auto& [offset, event] : window_.tracked()) {
    if (!event.has_failed() || event.is_abandoned)
      continue;
    ++answer.total;
    if (offset.value < request.first || offset.value >= request.end
        || answer.events.size() == limit)
      continue;
    auto& item = answer.events.emplace_back(trouble_of(offset, event));
    item.cause.is_dead_letter = event.leg == delivery_leg::dead_letter;
    if (!event.in_flight && !is_paused && !window_.gone())
      item.next_ms
        = wall_ms + std::max<int64_t>(window_.next_attempt_ms(event) - now, 0);
  }
  return answer;
}

inquiry_answer failure_tracker::retry(const inquiry_request& request,
                                      log_offset earliest,
                                      const spilled_events* copies) {
  inquiry_answer answer;
  resend_from_ = 0;
  auto is_chosen = [&](int64_t first_ms, int64_t last_ms) {
    return request.verb != inquiry_verb::retry_period
           || (last_ms >= request.since_ms && first_ms <= request.until_ms);
  };
  listed.update(request.first, request.end, [&](failed_event& event) {
    if (!is_chosen(event.at_ms, event.at_ms))
      return;
    log_offset at{event.offset};
    event.is_retrying = at >= earliest || (copies && copies->has(at));
    ++(event.is_retrying ? answer.changed : answer.removed);
  });
  unlisted.edit(request.first, request.end, [&](failed_run run, auto& out) {
    if (is_chosen(run.at_ms, run.at_ms + failed_run::span_ms - 1)) {
      run.is_retrying = true;
      answer.changed += run.size();
    }
    out.push_back(run);
  });
  if (request.end - request.first == 1 && request.first < earliest.value
      && answer.changed == 0)
    answer.removed = 1; // It may have left the list already.
  return answer;
}

inquiry_answer failure_tracker::retry_waiting(const inquiry_request& request,
                                              int64_t now) {
  std::vector<log_offset> chosen;
  for (auto offset : window_.retrying()) {
    const auto& event = *window_.find(offset);
    auto at_ms = trouble_of(offset, event).at_ms;
    if (!event.is_abandoned && at_ms >= request.since_ms
        && at_ms <= request.until_ms)
      chosen.push_back(offset);
  }
  if (!chosen.empty())
    window_.try_all_now(chosen, now);
  inquiry_answer answer;
  answer.changed = chosen.size();
  answer.state = event_state::retrying;
  return answer;
}

void failure_tracker::forget(uint64_t offset, bool is_resent) {
  log_offset at{offset};
  if (is_resent)
    window_.abandon(at);
  if (window_.is_done(at))
    history_.mark(offset, offset + 1, event_state::failed);
  else if (is_resent) // Its attempt may still succeed.
    history_.mark(offset, offset + 1, event_state::unknown);
}

inquiry_answer failure_tracker::drop(const inquiry_request& request) {
  inquiry_answer answer;
  answer.changed = size();
  auto resent = listed.retrying();
  for (auto offset : listed.remove(request.first, request.end))
    forget(offset, resent.contains(offset));
  unlisted.edit(
    request.first, request.end, [this](const failed_run& run, auto&) {
      if (!run.is_retrying && window_.is_done(log_offset{run.end - 1}))
        return history_.mark(run.first, run.end, event_state::failed);
      for (auto offset = run.first; run.is_retrying && offset < run.end;
           ++offset)
        forget(offset, /*is_resent=*/true);
    });
  answer.changed -= size();
  if (request.first == 0 && request.end == UINT64_MAX)
    history_.lacking = history_.lacking_from = 0;
  if (size() == 0)
    forget_ended();
  return answer;
}

} // namespace eventd::actors
