// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUBSCRIPTION carries out the steps of its window.

#include "actors/protocol/group_hints.hpp"
#include "actors/protocol/group_target.hpp"
#include "actors/subscription/subscription.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "actors/channel/lineage.hpp"
#include "actors/protocol/error.hpp"
#include "actors/protocol/partition.hpp"
#include "actors/protocol/storage_meter.hpp"
#include "actors/protocol/workloads.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// What the dispatcher gets on top of the attempt's own timeout.
constexpr int64_t answer_grace_ms = 5'000;

/// When an attempt that could not be made is tried again.
constexpr int64_t put_back_ms = 500;
/// A group gives back several events at once; they go out again in their order.
constexpr int64_t regroup_ms = 10;

/// How long a group may keep a request for room, and the pause after an answer
/// that has brought none.
constexpr int64_t room_wait_ms = 5'000;
constexpr int64_t room_pause_ms = 20;

/// Who signs the certificate of the server that a leg leads to; null: that is
/// not known.
std::shared_ptr<const std::string> ca_for(const subscription_spec& spec,
                                          delivery_leg leg) {
  if (!spec.cas)
    return nullptr;
  const auto& x = *spec.cas;
  const auto* text = leg == delivery_leg::reply         ? &x.reply
                     : leg == delivery_leg::dead_letter ? &x.dead_letter
                                                        : &x.subscriber;
  return {spec.cas, text}; // It lives as long as the spec's.
}

/// Empty if no reply to this request would be passed on.
header_list inherited_by_reply(const subscription_spec& spec,
                               const delivery_request& request) {
  if (request.leg != delivery_leg::subscriber || spec.reply_uri.empty())
    return {};
  auto made = headers_for_reply(request.event[0]);
  made.insert(made.end(), request.headers.begin(), request.headers.end());
  return made;
}

/// A GROUP tells its senders apart by this name.
std::string name_in_group(const subscription_spec& spec, std::string_view uri) {
  auto to = group_target_of(uri);
  return to && !to->is_in(spec.namespace_name)
           ? spec.namespace_name + ':' + spec.name
           : spec.name;
}

} // namespace

void subscription_state::pump() {
  auto now = now_ms();
  if (!placed) {
    if (now < start_backoff.not_before_ms)
      wake_at(start_backoff.not_before_ms);
    else if (!starting && !damage.has_stopped())
      start();
    report_changes(now);
    answer_rest(now);
    return;
  }
  give_up_waiting(now);
  if (now < rests_until_ms) {
    wake_at(rests_until_ms);
  } else if (ready && spec.is_complete) {
    failures.resend(now);
    auto step = window.next(now);
    for (; step.what == delivery_step::kind::send; step = window.next(now))
      make_attempt(step);
    if (step.what == delivery_step::kind::wait)
      wake_at(step.until_ms);
    read_on(now);
    ask_for_room(now);
  }
  if (!attempts.empty())
    wake_at(attempts.begin()->second.deadline_ms);
  commit_changes(now);
  report_changes(now);
  answer_rest(now);
}

// -- sending ------------------------------------------------------------------

void subscription_state::make_attempt(const delivery_step& step) {
  reports.on_change();
  if (step.leg == delivery_leg::reply) {
    dispatch(step, window.at(step).reply);
    return;
  }
  if (auto event = buffer.find(step.offset); !event.empty())
    dispatch(step, std::move(event));
  else
    fetch(step);
}

void subscription_state::fetch(const delivery_step& step) {
  // The search for probes has pushed the next events out of the buffer.
  auto count = step.is_next_in_line ? limits::read_ahead_events_max : 1;
  ask_channel(atom::read_v,
              read_request{step.offset, count, limits::read_ahead_bytes_max})
    .then(
      [this, step](const read_result& read) {
        auto is_current = window.is_current(step);
        auto has_event = !read.batches.empty()
                         && read.batches.front().first_offset == step.offset
                         && read.epoch == window.epoch();
        if (has_event && is_current && now_ms() >= rests_until_ms) {
          if (damage.offset() == step.offset)
            clear_damage();
          if (step.is_next_in_line && buffer.find(step.offset).empty())
            for (const auto& batch : read.batches)
              buffer.add(batch, window.low());
          dispatch(step, read.batches.front().slice(0, 1));
        } else if (!has_event && is_current && read.epoch == window.epoch()
                   && read.next > step.offset) {
          window.skip(step);
          failures.stop_resending(step.offset.value, step.offset.value + 1);
          note_loss(1, loss_by_retention);
          last_error = "the event at offset "
                       + std::to_string(step.offset.value)
                       + " was removed from the topic before it was delivered";
        } else {
          window.put_back(step, now_ms() + put_back_ms);
        }
        if (is_current && window.epoch() != read.epoch)
          begin_epoch(read.epoch);
        pump();
      },
      [this, step](const caf::error& why) {
        auto is_current = window.is_current(step);
        auto is_damaged = from_caf(why) == ec::corrupt_record;
        window.put_back(step,
                        now_ms() + (is_damaged ? damaged_ms : put_back_ms));
        if (buffer.first() < step.offset) // It must not count as held.
          buffer.clear();
        if (is_current)
          on_read_failed(why, step.offset);
        pump();
      });
}

/// The lineage and the cause are only stored with an event in a channel. No
/// subscriber sees them. A member of a group may be a channel.
bool subscription_state::needs_lineage(const delivery_request& x) const {
  return x.leg != delivery_leg::subscriber || !spec.reply_uri.empty()
         || std::holds_alternative<channel_destination>(x.to)
         || std::holds_alternative<group_destination>(x.to);
}

delivery_request subscription_state::request_for(const delivery_step& step,
                                                 event_batch event) const {
  const auto& tracked = window.at(step);
  delivery_request request;
  request.namespace_name = spec.namespace_name;
  request.leg = step.leg;
  request.format = spec.delivery.format;
  request.event = std::move(event);
  request.timeout_ms = spec.delivery.timeout_ms;
  request.target = step.leg == delivery_leg::subscriber ? spec.subscriber_uri
                   : step.leg == delivery_leg::reply    ? spec.reply_uri
                                                        : spec.dead_letter_uri;
  request.to = wiring.router.resolve(spec.namespace_name, request.target);
  if (step.leg == delivery_leg::reply) {
    request.headers = tracked.reply_headers;
  } else if (needs_lineage(request)) {
    request.headers.push_back(
      lineage_after(spec, wiring.info, step.offset, request.event[0]));
    request.headers.emplace_back(
      cause_header,
      event_cause{step.offset.value, request.event.stored_at.value, key}
        .text());
  }
  if (step.leg == delivery_leg::dead_letter)
    request.error = tracked.error;
  if (step.leg == delivery_leg::subscriber && !spec.secrets.empty()) {
    request.secrets = spec.secrets;
    request.signed_id = spec.uid + '_' + std::to_string(window.epoch().value)
                        + '_' + std::to_string(step.offset.value);
    std::ranges::replace(request.signed_id, ' ', '_'); // Before a partition.
  }
  request.ca = ca_for(spec, step.leg);
  return request;
}

void subscription_state::dispatch(const delivery_step& step,
                                  event_batch event) {
  auto request = request_for(step, std::move(event));
  if (step.leg == delivery_leg::dead_letter)
    failures.trouble_of(step.offset, window.at(step));
  auto patience_ms = request.timeout_ms;
  if (std::holds_alternative<group_destination>(request.to)) {
    tell_group_about(step, request);
    patience_ms *= job_extensions_max;
  }
  auto id = next_attempt_id++;
  auto began_us = now_us();
  attempts[id]
    = {step,
       request.target,
       began_us,
       began_us / 1'000 + patience_ms + answer_grace_ms,
       inherited_by_reply(spec, request),
       step.leg == delivery_leg::reply ? event_batch{} : request.event};
  if (request.target.empty()) {
    // The leg's URL was taken away while the event was on it.
    delivery_outcome none;
    none.error = "the subscription has no URL for this any more";
    on_answer(id, none);
    return;
  }
  const auto& receiver = wiring.router.receiver_of(request.to);
  self->request(receiver, caf::infinite, atom::deliver_v, std::move(request))
    .then(
      [this, id](delivery_outcome& outcome) {
        on_answer(id, std::move(outcome));
        pump();
      },
      [this, id](const caf::error& why) {
        on_no_answer(id, why);
        pump();
      });
}

void subscription_state::tell_group_about(const delivery_step& step,
                                          delivery_request& request) {
  const auto& tracked = window.at(step);
  request.origin = {name_in_group(spec, request.target), window.epoch(),
                    step.offset, step.attempt, tracked.key};
  request.origin.shard = wiring.info.shard;
  request.origin.term = wiring.map->lead_term(wiring.info.shard);
  request.flow = {tracked.is_suspect && step.leg != delivery_leg::dead_letter,
                  spec.max_in_flight, window.backlog_for(step)};
}

/// The events of one member can fill the window while another has none.
void subscription_state::ask_for_room(int64_t now) {
  if (asks_for_room || !wiring.groups || !window.is_full())
    return;
  auto to = group_target_of(spec.subscriber_uri);
  if (!to || to->mode == group_mode::exclusive)
    return;
  if (now < ask_again_ms)
    return wake_at(ask_again_ms);
  auto has_own_window = spec.max_in_flight != window_of_members;
  group_request x{std::string{to->group},
                  group_verb::room{name_in_group(spec, spec.subscriber_uri),
                                   room_wait_ms, has_own_window}};
  asks_for_room = true;
  self->request(wiring.groups, caf::infinite, atom::call_v, std::move(x))
    .then(
      [this](const group_answer& answer) {
        asks_for_room = false;
        window.excuse(answer.after);
        if (window.is_full())
          ask_again_ms = now_ms() + room_pause_ms;
        pump();
      },
      [this](const caf::error&) {
        // The attempts tell of the same error, unless the node is an older one.
        asks_for_room = false;
        ask_again_ms = now_ms() + put_back_ms;
        pump();
      });
}

void subscription_state::on_answer(uint64_t attempt_id,
                                   delivery_outcome outcome) {
  auto entry = attempts.find(attempt_id);
  if (entry == attempts.end())
    return; // It was not waited for any more.
  auto sent = std::move(entry->second);
  attempts.erase(entry);
  // An answer that a poller may never have got is no reason to give up.
  if (outcome.hints.is_unconfirmed && window.spare(sent.step, now_ms())) {
    last_error = describe(sent.url, outcome);
    reports.on_change();
    return;
  }
  if (auto member = outcome.hints.busy_member)
    return window.park(sent.step, *member);
  auto ended_us = now_us();
  ++wiring.stats->deliveries;
  wiring.stats->delivery_duration.record(
    static_cast<uint64_t>(std::max<int64_t>(ended_us - sent.began_us, 0)));
  if (!sent.inherited.empty() && !outcome.reply.empty())
    replies.mark(whole_name(spec.uid), sent.inherited, outcome, sent.event);
  if (outcome.hints.is_broken)
    window.suspect(sent.step, false);
  auto has_failed
    = window.is_current(sent.step) && window.is_failure(sent.step.leg, outcome);
  if (has_failed)
    failures.note_failure(sent, outcome, wiring.wall_ms());
  watch.on_outcome(sent.step.leg);
  auto fate = window.on_outcome(sent.step, outcome, ended_us / 1'000,
                                static_cast<uint32_t>(random() % 1'001));
  note_fate(sent, outcome.receipt, fate);
  if (has_failed) {
    ++wiring.stats->deliveries_failed;
    last_error = describe(sent.url, outcome);
    if (sent.step.leg == delivery_leg::subscriber
        && !outcome.reply_error.empty())
      warn_of_reply();
  }
  if (fate == event_fate::dead_lettered)
    ++wiring.stats->dead_letters;
  if (has_failed && window.health(delivery_leg::subscriber).seems_down())
    buffer.clear();
  if (has_failed && sent.step.offset < earliest)
    skip_removed(sent.step.offset + 1);
  reports.on_change();
}

/// Said once: a subscriber mostly makes all its replies the same way.
void subscription_state::warn_of_reply() {
  if (std::exchange(warned_of_reply, true) || !wiring.warn)
    return;
  wiring.warn(
    "subscription " + spec.namespace_name + "/" + spec.name + ": " + last_error
    + "; each event with such a reply becomes a dead letter or is given up");
}

void subscription_state::on_no_answer(uint64_t attempt_id,
                                      const caf::error& why) {
  auto entry = attempts.find(attempt_id);
  if (entry == attempts.end())
    return;
  const auto& sent = entry->second;
  if (auto lost = from_caf(why);
      is_loss_of_member(lost) && window.suspect(sent.step)) {
    delivery_outcome none;
    none.error = lost.detail;
    none.hints.is_of_one_member = true;
    return on_answer(attempt_id, std::move(none));
  }
  // Otherwise the event is not to blame, so nothing is counted.
  if (why != ec::no_responders)
    last_error = from_caf(why).detail;
  // These last until somebody acts, so the subscription must not look well.
  auto is_broken = from_caf(why).reason == workload_is_broken;
  if ((is_broken || is_over_quota(from_caf(why)))
      && window.is_current(sent.step)) {
    ++history.failures_in_row;
    history.last_status = is_broken ? 503 : 507;
  }
  auto is_to_group = group_target_of(sent.url).has_value();
  watch.on_obstacle(sent.step.leg, from_caf(why), is_to_group, now_ms());
  if (is_to_group)
    window.hold(sent.step,
                now_ms()
                  + (why == ec::no_responders ? regroup_ms : put_back_ms));
  else
    window.put_back(sent.step, now_ms() + put_back_ms);
  if (sent.step.offset < earliest)
    skip_removed(sent.step.offset + 1);
  attempts.erase(entry);
  reports.on_change();
}

void subscription_state::give_up_waiting(int64_t now) {
  while (!attempts.empty() && attempts.begin()->second.deadline_ms <= now) {
    delivery_outcome none;
    none.error = "no answer within the timeout";
    on_answer(attempts.begin()->first, none);
  }
}

} // namespace eventd::actors
