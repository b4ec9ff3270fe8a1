// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/errors/error.hpp"
#include "actors/base/errors/http_status.hpp"
#include "actors/base/text/debug_log.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/source/failed_events.hpp"
#include "actors/source/source_payload.hpp"
#include "actors/source/source_reporter.hpp"
#include "actors/subscription/dead_letter.hpp"

namespace eventd::actors {

/// Delivers the events of a source one by one: it makes the attempts that its
/// `source_outbox` asks for, and reports their outcomes.
class source_sender {
public:
  using event_handler = std::function<void(const outgoing_event&,
                                           bool has_arrived, int32_t status)>;

  /// Calls `on_answer` after every attempt. After an event's last attempt, it
  /// calls `on_finished` first.
  source_sender(source_env& env, source_reporter& reporter, sink_health& sink,
                source_position& position, event_handler on_finished,
                std::function<void()> on_answer)
    : env_(env), reporter_(reporter), sink_(sink), position_(position),
      on_finished_(std::move(on_finished)), on_answer_(std::move(on_answer)) {}

  /// Returns null while the source is idle, which saves memory.
  const source_outbox* outbox() const { return outbox_.get(); }
  size_t size() const { return outbox_ ? outbox_->size() : 0; }
  bool has_open_attempts() const {
    return outbox_ && outbox_->window().in_flight() > 0;
  }

  /// Drops all events, and ignores the answers to their open attempts.
  void clear() {
    sink_.watch(nullptr);
    outbox_.reset();
  }

  void add(outgoing_event event) {
    if (!outbox_) {
      delivery_policy forever;
      forever.retry = UINT32_MAX;
      outbox_ = std::make_shared<source_outbox>(
        order_.sink_uri, order_.dead_letter_uri,
        env_.sink_is_log() ? forever : order_.delivery.policy);
      sink_.watch(outbox_.get());
    }
    outbox_->add(std::move(event), env_.now_ms());
  }

  /// Takes the events out of a packed payload.
  void take(source_payload& payload, outgoing_event::holder held_by) {
    auto is_batch = held_by == outgoing_event::holder::batch;
    for (size_t i = 0; i < payload.events.size(); ++i) {
      const auto& event = payload.events[i];
      auto stream = is_batch ? event.stream : std::nullopt;
      if (payload.is_too_large) // A log gets all events in their order.
        stream = 0;
      add({.record = payload.batch.slice(i, i + 1),
           .since_ms = payload.since_ms,
           .held_by = held_by,
           .hash = hash_of_event(event),
           .stream = stream,
           .ticket = event.ticket,
           .settler = payload.settler,
           .origin_keeps = event.origin_keeps});
    }
    payload.events.clear();
  }

  /// Drops the redeliveries of events that are still in the outbox.
  void drop_begun(source_payload& payload) {
    std::erase_if(payload.events, [&](const source_event& event) {
      if (!outbox_ || event.is_new)
        return false;
      const auto& reader = payload.settler;
      auto* begun = outbox_->find_begun(hash_of_event(event), reader.get());
      if (!begun)
        return false;
      if (begun->held_by == outgoing_event::holder::origin) {
        reader->leave(*event.ticket, payload.marks);
      } else {
        begun->settler = reader;
        begun->ticket = event.ticket;
      }
      return true;
    });
  }

  void send_due() {
    if (outbox_->waits_for_room() && position_.has_room_for_failed())
      outbox_->offer_room();
    auto step = outbox_->next(env_.now_ms());
    while (step.what == delivery_step::kind::send) {
      attempt(step);
      step = outbox_->next(env_.now_ms());
    }
    if (step.what == delivery_step::kind::wait)
      env_.wake_at(step.until_ms);
  }

  result<void> may_park() const {
    EVENTD_ASSERT(outbox_ && outbox_->has_batch());
    // The sender would get a success for an event that the sink may yet refuse.
    if (order_.senders_retry)
      return failure{ec::overloaded, "a sender waits for the sink's answer"};
    if (!outbox_->has_room(position_.remembered(), env_.now_ms()))
      return failure{ec::overloaded, "too many events are waiting for a retry"};
    // An older node that took the source over would lose the events.
    return env_.wiring().members.all_speak(feature::parked_events,
                                           "how to park events");
  }

  /// Advances the position by the marks of the batch and its unfinished events.
  /// Returns the tickets to settle once the position is durable.
  std::vector<uint64_t> park(source_marks& marks) {
    auto tickets = outbox_->park(marks, position_.step() + 1);
    position_.advance(marks);
    return tickets;
  }

  subscription_status backlog() const {
    if (size() == 0)
      return {};
    auto status = outbox_->status(env_.now_ms(), env_.wall_ms());
    auto& oldest = status.oldest;
    if (oldest.block == wait_block::none && outbox_->is_stuck(env_.now_ms()))
      if (auto allowed = may_park(); !allowed) {
        oldest.block = wait_block::limit;
        oldest.message
          += "; the source reads no further, because " + allowed.error().detail;
      }
    return status;
  }

  // -- failed and retrying events

  /// Whether the source lists this event as failed if it is given up.
  bool keeps(const outgoing_event& event) const {
    if (event.is_forgotten || is_failed_mark(event.mark))
      return !event.is_forgotten;
    return order_.keeps_failed && !order_.senders_retry && !event.origin_keeps;
  }

  /// Whether refused events are retried only because the list is full.
  bool lacks_room() const {
    return outbox_ && outbox_->waits_for_room()
           && !position_.has_room_for_failed();
  }

  inquiry_answer list_retrying(const inquiry_request& request) const {
    inquiry_answer answer;
    auto limit = std::min<uint64_t>(request.limit, inquiry_events_max);
    for (const auto& [offset, at] : retrying()) {
      ++answer.total;
      if (offset < request.first || offset >= request.end
          || answer.events.size() == limit)
        continue;
      const auto& tracked = *outbox_->window().find(at);
      auto& item = answer.events.emplace_back(item_of(outbox_->event_at(at)));
      item.cause.is_dead_letter = tracked.leg == delivery_leg::dead_letter;
      auto wait_ms = outbox_->window().next_attempt_ms(tracked) - env_.now_ms();
      if (!tracked.in_flight)
        item.next_ms = env_.wall_ms() + std::max<int64_t>(wait_ms, 0);
    }
    return answer;
  }

  /// Ends the backoff of the events whose last attempt was in this period.
  /// Returns their number.
  size_t try_all_now(int64_t since_ms, int64_t until_ms) {
    std::vector<log_offset> chosen;
    for (const auto& [offset, at] : retrying())
      if (auto at_ms = outbox_->event_at(at).trouble->at_ms;
          at_ms >= since_ms && at_ms <= until_ms)
        chosen.push_back(at);
    if (!chosen.empty())
      outbox_->try_all_now(chosen, env_.now_ms());
    return chosen.size();
  }

  /// Retries or gives up one event now. Returns false if it is not retrying.
  /// @errors `ec::conflict` if the list of failed events is full
  result<bool> change_retrying(uint64_t offset, bool gives_up) {
    auto all = retrying();
    auto found = all.find(offset);
    if (found == all.end())
      return false;
    if (!gives_up) {
      outbox_->try_now(found->second);
      return true;
    }
    if (order_.dead_letter_uri.empty()
        && !fits(outbox_->event_at(found->second)))
      return failure{ec::conflict, "the list of failed events is full; resend "
                                   "or forget some of them first"};
    if (auto [fate, event] = outbox_->give_up(found->second, env_.now_ms());
        fate == event_fate::given_up) {
      reporter_.count_refused();
      on_finished_(event, /*has_arrived=*/false, /*status=*/503);
    }
    return true;
  }

  void forget(const source_outbox::event_test& goes) {
    if (outbox_)
      outbox_->forget(goes, env_.now_ms());
  }

  /// Looks the log up each time, because it may have been replaced.
  void append_to_engine(
    const event_batch& events,
    const std::function<void(const result<append_result>&)>& then) const {
    auto failed = [then](const caf::error& why) { then(from_caf(why)); };
    auto append = [this, events, then, failed](const channel_actor& log) {
      env_.ask(log, atom::append_v, events)
        .then([then](const append_result& x) { then(x); }, failed);
    };
    env_.look_up(order_.engine_log).then(append, failed);
  }

private:
  std::map<uint64_t, log_offset> retrying() const {
    return outbox_ ? outbox_->retrying() : std::map<uint64_t, log_offset>{};
  }

  /// Whether the event can be given up without a loss that nobody has chosen.
  bool fits(const outgoing_event& event) const {
    return !keeps(event) || is_failed_mark(event.mark)
           || position_.has_room_for_failed();
  }

  void attempt(const delivery_step& step) {
    std::weak_ptr<source_outbox> own = outbox_;
    auto answered = [this, own, step](const delivery_outcome& outcome) {
      if (own.expired() || !outbox_->is_open(step))
        return;
      on_outcome(step, outcome);
      on_answer_();
    };
    if (env_.sink_is_engine() && step.leg != delivery_leg::dead_letter)
      return append_to_engine(
        outbox_->record_of(step),
        [answered](const auto& x) { answered(outcome_of(x)); });
    auto request = request_for(step);
    auto span = is_tracing()
                  ? begin_attempt(order_.namespace_name + '/' + order_.name,
                                  request, attempt_origin::source)
                  : nullptr;
    const auto& router = env_.wiring().router;
    const auto& receiver = router.route(request);
    request.timeout_ms
      = router.timeout_ms_for(order_.delivery.policy, request.to);
    env_.ask(receiver, atom::deliver_v, std::move(request))
      .then(
        [answered, span](const delivery_outcome& outcome) {
          if (span)
            end_attempt(*span, outcome, outcome.status / 100 != 2);
          answered(outcome);
        },
        [this, own, step, span](const caf::error& error) {
          if (span) // The event was not sent.
            span->discard();
          if (own.expired() || !outbox_->is_open(step))
            return;
          auto why = from_caf(error);
          EVENTD_DEBUG("{} {}/{}: an event waits: {}", order_.kind,
                       order_.namespace_name, order_.name, loggable(why));
          if (auto failed = outbox_->on_obstacle(step, why, env_.now_ms()))
            on_outcome(step, *failed);
          else
            note_failed_attempt(step, why.detail);
          on_answer_();
        });
  }

  delivery_request request_for(const delivery_step& step) const {
    delivery_request request;
    request.event = outbox_->record_of(step);
    request.namespace_name = order_.namespace_name;
    request.format = order_.delivery.policy.format;
    request.uses_answer = answer_use::never;
    if (step.leg == delivery_leg::dead_letter) {
      request.target = order_.dead_letter_uri;
      if (const auto& to = order_.delivery.dead_letter)
        request.ca = std::make_shared<const std::string>(to->ca_certs);
      request.leg = step.leg;
      request.error = outbox_->window().at(step).error;
    } else {
      request.target = order_.sink_uri;
      request.ca = order_.ca;
      request.flow.is_alone = outbox_->window().at(step).is_suspect;
      // The source ignores the body of the answer.
      request.leg = delivery_leg::reply;
      for (const auto& header : request.event[0].headers())
        request.headers.emplace_back(header.name, header.value);
    }
    return request;
  }

  static delivery_outcome outcome_of(const result<append_result>& appended) {
    delivery_outcome outcome;
    outcome.status = 202;
    if (!appended) {
      auto code = appended.error().code;
      outcome.status
        = is_refusal(code) ? static_cast<int32_t>(http_status(code)) : 503;
      outcome.error = outcome.body = appended.error().detail;
    }
    return outcome;
  }

  void on_outcome(const delivery_step& step, const delivery_outcome& outcome) {
    if (has_private_error(outcome))
      reporter_.note_private_error();
    if (outcome.status / 100 != 2) {
      note_trouble(step, outcome);
      if (!fits(outbox_->event_at(step.offset))
          && outbox_->may_be_last(step, outcome))
        return wait_for_room(step, outcome);
    }
    auto [fate, event] = outbox_->on_outcome(step, outcome, env_.now_ms());
    if (fate == event_fate::goes_on) {
      if (outbox_->window().at(step).leg == step.leg)
        return note_failed_attempt(step, outcome.error);
      return reporter_.note_failure("an event goes to the dead letter sink: "
                                    + outcome.error);
    }
    reporter_.note_event_time();
    if (fate == event_fate::given_up) {
      note_refusal(event.record[0].id(), outcome.error);
    } else {
      sink_.reset_refusals();
      if (fate == event_fate::dead_lettered)
        reporter_.count_dead_letter();
      else
        reporter_.count_events(1);
    }
    on_finished_(event, fate != event_fate::given_up, outcome.status);
    reporter_.report_soon();
  }

  void note_trouble(const delivery_step& step,
                    const delivery_outcome& outcome) {
    auto is_dead_letter = step.leg == delivery_leg::dead_letter;
    const auto& url = is_dead_letter ? order_.dead_letter_uri : order_.sink_uri;
    EVENTD_DEBUG("{} {}/{}: attempt {} failed: {}", order_.kind,
                 order_.namespace_name, order_.name, step.attempt,
                 describe_for_log(url, outcome));
    auto& trouble = outbox_->event_at(step.offset).trouble;
    if (!trouble) {
      trouble = std::make_shared<failed_event>();
      trouble->offset = position_.take_step();
    }
    // The list shows why the event went to that sink, not why the sink fails.
    if (!is_dead_letter || ends_loop(outcome))
      add_failure(*trouble, url, outcome, env_.wall_ms());
  }

  void wait_for_room(const delivery_step& step,
                     const delivery_outcome& outcome) {
    outbox_->wait_for_room(step, env_.now_ms());
    sink_.count_refusal(outcome.error);
    reporter_.log_rarely("its list of failed events is full, so it retries the "
                         "events that its sink refuses");
    reporter_.note_failure(sink_.problem());
  }

  void note_refusal(std::string_view id, const std::string& why) {
    reporter_.count_refused();
    sink_.count_refusal(why);
    std::string shown{id.substr(0, source_reporter::shown_bytes_max)};
    auto sentence = sink_.problem() + " (id '" + readable(shown) + "')";
    reporter_.log_sink_problem(sentence);
    reporter_.note_failure(std::move(sentence));
  }

  void note_failed_attempt(const delivery_step& step, const std::string& why) {
    sink_.set_unavailable(step.leg == delivery_leg::dead_letter
                            ? "its dead letter sink fails, too: " + why
                            : why);
    if (step.attempt >= source_failures_max)
      reporter_.log_sink_problem(sink_.problem());
    reporter_.note_failure(sink_.problem());
  }

  source_env& env_;
  const source_order& order_ = env_.order();
  source_reporter& reporter_;
  sink_health& sink_;
  source_position& position_;
  event_handler on_finished_;
  std::function<void()> on_answer_;
  std::shared_ptr<source_outbox> outbox_;
};

} // namespace eventd::actors
