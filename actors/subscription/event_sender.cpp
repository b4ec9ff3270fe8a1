// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/event_sender.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "actors/base/budgets/storage_meter.hpp"
#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/base/protocol/group_hints.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/base/protocol/workloads.hpp"
#include "actors/base/text/debug_log.hpp"
#include "actors/base/tracing/event_spans.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/channel/reader/read_index.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/replay.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// How long to wait for the dispatcher beyond the attempt's own timeout.
constexpr int64_t answer_grace_ms = 5'000;

/// A group returns several events at once. This pause keeps their order.
constexpr int64_t regroup_ms = 10;

/// How long a group may hold a request for capacity, and the pause after an
/// answer that grants none.
constexpr int64_t room_wait_ms = 5'000;
constexpr int64_t room_pause_ms = 20;

void end_span(const delivery_window& window, const open_attempt& sent,
              const delivery_outcome& outcome) {
  if (outcome.hints.busy_member) // No member has got it.
    sent.span->discard();
  else
    end_attempt(*sent.span, outcome, window.is_failure(sent.step.leg, outcome));
}

/// Returns the CA of the server that a leg leads to, or null if it is unknown.
std::shared_ptr<const std::string> ca_for(const subscription_spec& spec,
                                          delivery_leg leg) {
  if (!spec.cas)
    return nullptr;
  const auto& cas = *spec.cas;
  const auto* text = leg == delivery_leg::reply         ? &cas.reply
                     : leg == delivery_leg::dead_letter ? &cas.dead_letter
                                                        : &cas.subscriber;
  return {spec.cas, text}; // Shares ownership with `spec.cas`.
}

/// Empty if no reply to this request would be passed on.
header_list inherited_by_reply(const subscription_spec& spec,
                               const delivery_request& request) {
  if (request.leg != delivery_leg::subscriber || spec.reply_uri.empty())
    return {};
  auto headers = headers_for_reply(request.event[0]);
  headers.insert(headers.end(), request.headers.begin(), request.headers.end());
  return headers;
}

/// A GROUP tells its senders apart by this name.
std::string name_in_group(const subscription_spec& spec, std::string_view uri) {
  auto to = group_target_of(uri);
  auto name = spec.replay ? spec.replay->through + '#' + spec.name : spec.name;
  if (to && !to->is_in(spec.namespace_name))
    name.insert(0, spec.namespace_name + ':');
  return name;
}

/// Describes a postponement in `outcome.error`. If it would outlast the event,
/// it becomes an ordinary failure, so that the job is not lost silently.
void check_postponement(const subscription_spec& spec,
                        const delivery_step& step, log_time stored_at,
                        int64_t wall_ms, delivery_outcome& outcome) {
  auto delay_ms
    = postponement_ms(spec.delivery, outcome.status, outcome.retry_after_ms);
  auto age_ms = wall_ms + delay_ms - static_cast<int64_t>(stored_at.value);
  outcome.error = postponed_error;
  outcome.hints.reason = attempt_reason::postponed;
  if (spec.retention_age_ms > 0 && stored_at.value > 0
      && age_ms >= spec.retention_age_ms) {
    outcome.error += " beyond the retention of the channel";
    outcome.retry_after_ms.reset();
  } else if (spec.delivery.retry && step.attempt > *spec.delivery.retry
             && step.leg != delivery_leg::dead_letter) {
    outcome.error += ", but spec.delivery.retry allows no more attempts";
  }
}

void name_cause(delivery_outcome& outcome, const event_view& cause) {
  if (keeps_identity(outcome.reply[0], cause))
    return;
  add_cause(outcome.headers, cause);
  outcome.headers.emplace_back(has_cause_note, "1");
}

} // namespace

void event_sender::send_due(int64_t now) {
  auto& team = host_.team();
  for (;;) {
    auto needs_turn = team.has_rate() && window_.pending(reader_.end()) > 0;
    if (auto later
        = needs_turn ? team.take_turn(now, !spec_.replay) : std::nullopt)
      return host_.wake_at(*later);
    auto step = window_.next(now);
    if (step.what == delivery_step::kind::send) {
      make_attempt(step);
      continue;
    }
    if (needs_turn)
      team.give_back();
    if (step.what == delivery_step::kind::wait)
      host_.wake_at(step.until_ms);
    return;
  }
}

/// A leader that was frozen may have a successor, who has erased events since.
/// Without a lease, the channel has to confirm that it still leads.
bool event_sender::may_trust_buffer() const {
  const auto& map = wiring_.map;
  auto shard = wiring_.info.shard;
  return !map || !read_index::is_replicated(wiring_.info)
         || host_.now_us() < map->lease_end_us(shard, map->lead_term(shard));
}

void event_sender::make_attempt(const delivery_step& step) {
  reports_.on_change();
  if (step.leg == delivery_leg::reply)
    dispatch(step, window_.at(step).reply);
  else if (auto event = reader_.find(step.offset);
           !event.empty() && may_trust_buffer())
    dispatch(step, std::move(event));
  else
    fetch(step);
}

void event_sender::fetch(const delivery_step& step) {
  // The search for probes has pushed the next events out of the buffer.
  auto count = step.is_next_in_line ? limits::read_ahead_events_max : 1;
  ++fetches_;
  reader_.read_at(
    {step.offset, count, reader_.buffer().portion()},
    [this, step](const read_result& read) {
      --fetches_;
      auto may_send = host_.now_ms() >= keeper_.rests_until_ms();
      if (auto event = reader_.on_fetched(step, read, may_send); !event.empty())
        dispatch(step, std::move(event));
      host_.pump();
    },
    [this, step](const caf::error& why) {
      --fetches_;
      reader_.on_fetch_failed(step, why);
      host_.pump();
    });
}

/// The lineage and the cause are only stored with an event in a channel. No
/// subscriber sees them. A member of a group may be a channel, and so may the
/// sink of a transform.
bool event_sender::needs_lineage(const delivery_request& request) const {
  return request.leg != delivery_leg::subscriber || !spec_.reply_uri.empty()
         || std::holds_alternative<channel_destination>(request.to)
         || std::holds_alternative<group_destination>(request.to)
         || is_transform(request.to);
}

delivery_request event_sender::request_for(const delivery_step& step,
                                           event_batch event) const {
  const auto& tracked = window_.at(step);
  delivery_request request;
  request.namespace_name = spec_.namespace_name;
  request.leg = step.leg;
  request.format = spec_.delivery.format;
  // Replies and dead letters go to receivers of CloudEvents.
  if (request.format == delivery_format::plain_json
      && step.leg != delivery_leg::subscriber)
    request.format = delivery_format::unchanged;
  request.event = std::move(event);
  if (spec_.replay && step.leg != delivery_leg::reply)
    request.event = marked_as_replayed(request.event, replay_name_of(spec_));
  request.target = step.leg == delivery_leg::subscriber ? spec_.subscriber_uri
                   : step.leg == delivery_leg::reply    ? spec_.reply_uri
                                                        : spec_.dead_letter_uri;
  request.to = wiring_.router.resolve(spec_.namespace_name, request.target);
  request.timeout_ms
    = wiring_.router.timeout_ms_for(spec_.delivery, request.to);
  if (step.leg == delivery_leg::reply) {
    request.headers = tracked.reply_headers;
  } else if (needs_lineage(request)) {
    request.headers.push_back(
      lineage_after(spec_, wiring_.info, step.offset, request.event[0]));
    event_cause cause{step.offset.value, request.event.stored_at.value, key_};
    if (spec_.replay)
      cause.through = spec_.replay->through;
    request.headers.emplace_back(cause_header, cause.text());
  }
  if (step.leg == delivery_leg::dead_letter)
    request.error = tracked.error;
  if (!is_transform(request.to))
    request.uses_answer
      = step.leg == delivery_leg::subscriber && !spec_.reply_uri.empty()
          ? answer_use::if_event
          : answer_use::never;
  if (step.leg == delivery_leg::subscriber && !spec_.secrets.empty()) {
    request.secrets = spec_.secrets;
    request.signed_id = spec_.uid + '_' + std::to_string(window_.epoch().value)
                        + '_' + std::to_string(step.offset.value);
    std::ranges::replace(request.signed_id, ' ', '_'); // Before a partition.
  }
  request.ca = ca_for(spec_, step.leg);
  request.origin.epoch = window_.epoch();
  request.origin.offset = step.offset;
  request.origin.partition = partition_in(wiring_.info.name);
  return request;
}

void event_sender::dispatch(const delivery_step& step, event_batch event) {
  auto request = request_for(step, std::move(event));
  if (step.leg == delivery_leg::dead_letter)
    failures_.trouble_of(step.offset, window_.at(step));
  auto span = is_tracing() ? trace(step, request) : nullptr;
  auto max_wait_ms = request.timeout_ms;
  if (std::holds_alternative<group_destination>(request.to)) {
    tell_group_about(step, request);
    max_wait_ms *= job_extensions_max;
  }
  auto id = next_attempt_id_++;
  auto began_us = host_.now_us();
  const auto& sent = attempts_[id]
    = {step,
       request.target,
       began_us,
       began_us / 1'000 + max_wait_ms + answer_grace_ms,
       inherited_by_reply(spec_, request),
       step.leg == delivery_leg::reply ? event_batch{} : request.event,
       std::move(span)};
  if (!sent.event.empty()) {
    last_bytes_ = sent.event.records().size();
    attempt_bytes_ += last_bytes_;
  }
  if (request.target.empty()) {
    // The leg's URL was removed from the spec while the event was on that leg.
    delivery_outcome none;
    none.error = "the subscription has no URL for this any more";
    on_answer(id, none);
    return;
  }
  const auto& receiver = wiring_.router.receiver_of(request.to);
  host_.ask(receiver, atom::deliver_v, std::move(request))
    .then(
      [this, id](delivery_outcome& outcome) {
        on_answer(id, std::move(outcome));
        host_.pump();
      },
      [this, id](const caf::error& why) {
        on_no_answer(id, why);
        host_.pump();
      });
}

span_ptr event_sender::trace(const delivery_step& step,
                             delivery_request& request) const {
  auto span = begin_attempt(
    spec_.namespace_name + '/' + std::string{whole_name(spec_.channel)},
    request,
    spec_.replay ? attempt_origin::replay : attempt_origin::subscription);
  if (!span)
    return span;
  span->set("messaging.destination.subscription.name",
            spec_.replay ? spec_.replay->through : whole_name(spec_.name));
  if (auto to = group_target_of(request.target))
    span->set("messaging.consumer.group.name", to->group);
  span->set("eventd.offset", step.offset.value);
  span->set("eventd.attempt", step.attempt);
  return span;
}

void event_sender::tell_group_about(const delivery_step& step,
                                    delivery_request& request) {
  // A member gets only the event, so copy a reply's trace headers into it.
  if (step.leg == delivery_leg::reply)
    if (auto parent = header_value(request.headers, "traceparent");
        !parent.empty())
      request.event = with_trace(
        request.event, {parent, header_value(request.headers, "tracestate")});
  const auto& tracked = window_.at(step);
  request.origin.subscription = name_in_group(spec_, request.target);
  request.origin.attempt = step.attempt;
  request.origin.key = tracked.key;
  request.origin.shard = wiring_.info.shard;
  request.origin.term = wiring_.map->lead_term(wiring_.info.shard);
  request.flow = {tracked.is_suspect && step.leg != delivery_leg::dead_letter,
                  spec_.max_in_flight, window_.backlog_for(step)};
}

open_attempt event_sender::close(attempt_map::iterator attempt) {
  auto sent = std::move(attempt->second);
  attempts_.erase(attempt);
  attempt_bytes_ -= sent.event.records().size();
  return sent;
}

/// A group queues events instead of refusing them, so the sender asks it for
/// capacity. During a fetch, the target has not seen all attempts yet.
bool event_sender::grows_with_time() const {
  return window_.is_throttled()
         && (window_.open_to_subscriber() == 0
             || (fetches_ == 0 && !group_target_of(spec_.subscriber_uri)));
}

void event_sender::throttle(bool is_memory_short, int64_t now) {
  if (!is_memory_short) {
    throttle_.reset();
    return window_.throttle({});
  }
  auto open = window_.open_to_subscriber();
  // After an idle time, the target may no longer take as much as before.
  if (!throttle_ || window_.low() >= reader_.end())
    throttle_.emplace(open);
  auto fresh = limits::small_portion_bytes / 2 / last_bytes_;
  window_.throttle({{throttle_->limit(), fresh}});
  if (now >= throttle_->next_step_ms() && grows_with_time()) {
    throttle_->grow(open, now);
    window_.throttle({{throttle_->limit(), fresh}});
  }
}

/// The events of one member can fill the window while another has none.
void event_sender::ask_for_room(int64_t now) {
  if (throttle_ && grows_with_time())
    return host_.wake_at(throttle_->next_step_ms());
  auto is_throttled = throttle_ && fetches_ == 0 && window_.is_throttled();
  if (asks_for_room_ || !wiring_.groups || !(is_throttled || window_.is_full()))
    return;
  auto to = group_target_of(spec_.subscriber_uri);
  if (!to || (to->mode == group_mode::exclusive && !is_throttled))
    return;
  if (now < ask_again_ms_)
    return host_.wake_at(ask_again_ms_);
  auto has_own_window
    = spec_.max_in_flight != window_of_members && !is_throttled;
  group_request request{
    std::string{to->group},
    group_verb::room{name_in_group(spec_, spec_.subscriber_uri), room_wait_ms,
                     has_own_window, is_throttled}};
  asks_for_room_ = true;
  host_.ask(wiring_.groups, atom::call_v, std::move(request))
    .then(
      [this, is_throttled](const group_answer& answer) {
        asks_for_room_ = false;
        if (throttle_ && answer.after > 0)
          throttle_->grow(window_.open_to_subscriber(), host_.now_ms());
        if (!is_throttled)
          window_.excuse(answer.after);
        if (is_throttled ? answer.after == 0 : window_.is_full())
          ask_again_ms_ = host_.now_ms() + room_pause_ms;
        host_.pump();
      },
      [this](const caf::error&) {
        // The attempts report the same error, unless the node is an older one.
        asks_for_room_ = false;
        ask_again_ms_ = host_.now_ms() + put_back_ms;
        host_.pump();
      });
}

void event_sender::on_answer(uint64_t attempt_id, delivery_outcome outcome) {
  auto entry = attempts_.find(attempt_id);
  if (entry == attempts_.end())
    return; // The sender has stopped waiting for it.
  auto sent = close(entry);
  if (sent.span)
    end_span(window_, sent, outcome);
  // Do not give up an event that may never have reached its poller.
  if (outcome.hints.is_unconfirmed
      && window_.spare(sent.step, host_.now_ms())) {
    EVENTD_DEBUG("subscription {}: offset {} may not have reached its poller",
                 key_, sent.step.offset.value);
    watch_.on_error(describe(sent.url, outcome));
    return reports_.on_change();
  }
  if (auto member = outcome.hints.busy_member) {
    host_.team().give_back();
    return window_.park(sent.step, *member);
  }
  auto ended_us = host_.now_us();
  large_refusals_ = 0;
  ++wiring_.stats->deliveries;
  wiring_.stats->delivery_duration.record(
    static_cast<uint64_t>(std::max<int64_t>(ended_us - sent.began_us, 0)));
  if (!sent.inherited.empty() && !outcome.reply.empty()) {
    replies_.mark(whole_name(spec_.uid), sent.inherited, outcome);
    name_cause(outcome, sent.event[0]);
  } else if (!outcome.headers.empty()
             && !header_value(outcome.headers, duplicate_note).empty()
             && window_.is_current(sent.step)) {
    history_.add_duplicate(sent.step.offset);
  }
  if (outcome.hints.is_broken)
    window_.suspect(sent.step, /*is_sure=*/false);
  // An answer about an erased event is not kept.
  auto has_failed = window_.is_current(sent.step)
                    && window_.is_failure(sent.step.leg, outcome)
                    && !reader_.is_erased(sent.step.offset);
  if (has_failed && window_.postpones(outcome))
    check_postponement(spec_, sent.step, sent.event.stored_at,
                       wiring_.wall_ms(), outcome);
  if (has_failed)
    failures_.note_failure(sent, outcome, wiring_.wall_ms());
  watch_.on_outcome(sent.step.leg);
  auto fate = window_.on_outcome(sent.step, outcome, ended_us / 1'000, chance(),
                                 has_failed && outlives_retention(sent));
  note_fate(sent, outcome.receipt, fate);
  const auto* waiting = has_failed ? window_.find(sent.step.offset) : nullptr;
  if (waiting && waiting->is_postponed)
    history_.failures_in_row = 0;
  else if (has_failed)
    report_failure(sent, outcome, fate);
  if (fate == event_fate::dead_lettered)
    ++wiring_.stats->dead_letters;
  if (has_failed && window_.health(delivery_leg::subscriber).seems_down())
    reader_.drop_buffer();
  if (has_failed)
    reader_.skip_if_removed(sent.step.offset);
  reports_.on_change();
}

/// An attempt to pass a reply on does not have the event, but only the oldest
/// event matters.
bool event_sender::outlives_retention(const open_attempt& sent) const {
  auto stored_ms = static_cast<int64_t>(sent.event.stored_at.value);
  if (const auto& oldest = watch_.oldest;
      sent.event.empty() && oldest && oldest->offset == sent.step.offset)
    stored_ms = oldest->stored_ms;
  return spec_.retention_waits && stored_ms > 0
         && wiring_.wall_ms() - stored_ms >= default_retention_ms;
}

void event_sender::report_failure(const open_attempt& sent,
                                  const delivery_outcome& outcome,
                                  event_fate fate) {
  EVENTD_DEBUG("subscription {}: {}attempt {} for offset {} failed: {}{}", key_,
               sent.step.leg == delivery_leg::reply         ? "reply "
               : sent.step.leg == delivery_leg::dead_letter ? "dead letter "
                                                            : "",
               sent.step.attempt, sent.step.offset.value,
               describe_for_log(sent.url, outcome),
               fate == event_fate::given_up ? "; the event is given up" : "");
  ++wiring_.stats->deliveries_failed;
  watch_.on_error(describe(sent.url, outcome));
  if (has_private_error(outcome))
    watch_.on_private_error();
  if (sent.step.leg == delivery_leg::subscriber && !outcome.reply_error.empty())
    warn_of_reply();
}

/// Warns only once, because a subscriber's replies usually share one fault.
void event_sender::warn_of_reply() {
  if (std::exchange(warned_of_reply_, true) || !wiring_.warn)
    return;
  wiring_.warn(
    "subscription " + key_ + ": " + watch_.last_error()
    + "; each event with such a reply becomes a dead letter or is given up");
}

void event_sender::on_no_answer(uint64_t attempt_id, const caf::error& why) {
  auto entry = attempts_.find(attempt_id);
  if (entry == attempts_.end())
    return;
  const auto& sent = entry->second;
  auto lost = from_caf(why);
  if (is_loss_of_member(lost) && window_.suspect(sent.step)) {
    delivery_outcome none;
    none.error = lost.detail;
    none.hints.is_of_one_member = true;
    return on_answer(attempt_id, std::move(none));
  }
  EVENTD_DEBUG("subscription {}: offset {} waits for {}: {}", key_,
               sent.step.offset.value, sent.url, loggable(lost));
  // Waiting for a member or for space is no attempt, and repeats quickly.
  if (sent.span && is_loss_of_member(lost))
    sent.span->end("member_lost");
  else if (sent.span)
    sent.span->discard();
  // Otherwise the event is not to blame, so nothing is counted.
  if (why != ec::no_responders)
    watch_.on_error(lost.detail);
  // These last until somebody acts, so the status must show a failure.
  auto is_broken = lost.reason == workload_is_broken;
  if ((is_broken || waits_for_room(lost)) && window_.is_current(sent.step)) {
    ++history_.failures_in_row;
    history_.last_status = is_broken ? 503 : 507;
  }
  auto is_to_group = group_target_of(sent.url).has_value();
  watch_.on_obstacle(sent.step.leg, lost, is_to_group, host_.now_ms());
  auto group_pause_ms = why == ec::no_responders ? regroup_ms : put_back_ms;
  auto again_ms = host_.now_ms()
                  + (is_to_group ? group_pause_ms : pause_after_refusal(sent));
  if (is_to_group)
    window_.hold(sent.step, again_ms);
  else // With a throttle, other events get the first turn after the pause.
    window_.put_back(sent.step, again_ms + (throttle_ ? put_back_ms : 0));
  if (throttle_ && sent.step.leg == delivery_leg::subscriber) {
    throttle_->on_refusal(window_.open_to_subscriber(), again_ms);
    ask_again_ms_ = again_ms;
  }
  reader_.skip_if_removed(sent.step.offset);
  close(entry);
  reports_.on_change();
}

/// Each try reads a large event again, so the pause grows and has jitter.
int64_t event_sender::pause_after_refusal(const open_attempt& sent) {
  constexpr uint64_t spread_ms_max = 10'000;
  if (sent.event.empty()
      || sent.event.records().size() <= reader_.buffer().portion())
    return put_back_ms;
  // A subscription that has other attempts open may just be busy.
  if (attempts_.size() == 1)
    ++large_refusals_;
  auto spread_ms = std::min(large_refusals_ * put_back_ms, spread_ms_max);
  return put_back_ms + static_cast<int64_t>(random_() % (spread_ms + 1));
}

void event_sender::note_fate(const open_attempt& sent, const std::string& token,
                             event_fate fate) {
  keeper_.note_receipts(sent, token, fate);
  if (failures_.note_fate(sent, fate))
    reader_.read_name(sent.step.offset, [this](const auto&) { host_.pump(); });
  if (fate == event_fate::given_up)
    ++wiring_.stats->undelivered;
  if (fate == event_fate::delivered && spec_.replay)
    host_.team().note_delivered(&host_, {window_.epoch(), sent.step.offset});
}

void event_sender::give_up_waiting(int64_t now) {
  while (!attempts_.empty() && attempts_.begin()->second.deadline_ms <= now) {
    delivery_outcome none;
    none.error = "no answer within the timeout";
    on_answer(attempts_.begin()->first, none);
  }
}

void event_sender::withdraw_erased(const std::function<void()>& done) {
  std::set<std::string> urls;
  for (const auto& [id, sent] : attempts_)
    if (reader_.is_erased(sent.step.offset))
      urls.insert(sent.url);
  auto open = std::make_shared<size_t>(urls.size() + 1);
  auto ended = [open, done] {
    if (--*open == 0)
      done();
  };
  for (const auto& url : urls) {
    if (auto to = group_target_of(url); to && wiring_.groups)
      host_
        .ask(wiring_.groups, atom::call_v,
             group_request{std::string{to->group},
                           group_verb::withdraw{name_in_group(spec_, url)}})
        .then([ended](const group_answer&) { ended(); },
              [ended](const caf::error&) { ended(); });
    else
      ended();
  }
  ended();
}

void event_sender::free_retry_slots() {
  auto refused = window_.crowded_out(reader_.end());
  if (refused.empty())
    return;
  constexpr std::string_view why
    = "given up early, so that newer events can go";
  for (auto offset : refused) // None is in flight, so this cannot fail.
    EVENTD_ASSERT(give_up(offset, why));
  watch_.on_error(std::to_string(limits::waiting_events_max)
                  + " events were retrying, so the oldest refused ones were "
                  + std::string{why});
  reports_.on_change();
}

/// Stops retrying an event that has failed at least once.
result<void> event_sender::give_up(log_offset offset, std::string_view why) {
  const auto& event = *window_.find(offset);
  if (event.attempts == 0) // It is on its way to the dead letter sink.
    return {};
  if (event.in_flight) {
    auto open = std::ranges::find_if(attempts_, [&](const auto& x) {
      return x.second.step.offset == offset
             && window_.is_current(x.second.step);
    });
    if (open == attempts_.end())
      return failure{ec::not_ready, "the event is being read for an attempt"};
    window_.put_back(open->second.step, host_.now_ms());
    close(open);
  }
  const auto& cause = failures_.trouble_of(offset, event).cause;
  delivery_outcome last;
  last.status = event.last_status;
  last.body = cause.answer;
  last.error = why;
  open_attempt sent;
  sent.step.offset = offset;
  sent.step.leg = event.leg;
  auto fate = window_.give_up(offset, last, host_.now_ms());
  note_fate(sent, {}, fate);
  failures_.forget_ended();
  return {};
}

} // namespace eventd::actors
