// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source.hpp"

#include <list>

#include <caf/system_messages.hpp>

#include "actors/source/position_writer.hpp"
#include "actors/source/reader_driver.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

/// Takes events from readers and webhooks to the sink. A payload goes through
/// `enqueue`, `take_turn`, `sent` and `close_payload`, one at a time, and only
/// then does its reader continue. So a slow sink slows its source down, and
/// memory stays bounded. The parts are listed at the end of the class.
class source_state {
public:
  source_state(source_actor::pointer self, source_wiring wiring,
               source_order order)
    : env_(self, std::move(wiring), std::move(order), [this] { tick(); }) {
    self->set_exit_handler([this](caf::exit_msg&) { stop_now(); });
    take_turn();
  }

  source_actor::behavior_type make_behavior() {
    return {
      [this](atom::hook, hook_request& request) {
        return hook(std::move(request));
      },
      [this](atom::inquire, const inquiry_request& request) {
        return inquire(request);
      },
      [this](atom::flush) { flush(); },
      [this](atom::stop) { stop(); },
      [this](atom::tick) { readers_.clock_was_set(); },
    };
  }

private:
  static constexpr int64_t never = source_env::never;

  /// A request to resend, give up or forget events.
  struct user_change {
    inquiry_request request;
    caf::typed_response_promise<inquiry_answer> promise;
    result<inquiry_answer> answer = inquiry_answer{};
  };

  // -- where events come from -------------------------------------------------

  caf::result<hook_answer> hook(hook_request request) {
    if (!has_position_ || env_.is_stopping()
        || env_.order().awaits_subscriptions)
      return to_caf(
        failure{ec::not_ready, "the source is starting or stopping"});
    const auto& receive = env_.order().plan->receive;
    if (!receive)
      return hook_answer{404, "this source does not accept requests", {}};
    auto trace = trace_headers_of(request);
    auto answer
      = receive(std::move(request), position_.marks(), env_.wall_ms());
    if (answer.is_anonymous)
      reporter_.count_stranger(answer.reason);
    else if (answer.status >= 400)
      reporter_.count_refused_request(answer.reason, answer.message);
    else if (!answer.warning.empty())
      reporter_.warn({1, answer.warning});
    if (answer.events.empty())
      return answer;
    if (env_.order().senders_retry && env_.sink_is_log() && sink_.has_failed())
      return try_later("SinkFailed", sink_.problem());
    auto joins = can_join(answer);
    if (!joins && payloads_.size() >= limits::hooks_waiting_max) {
      std::string why
        = "too many requests are waiting for the sink of this source";
      reporter_.count_refused_request("Overloaded", why);
      return to_caf(failure{ec::overloaded, why});
    }
    auto events = std::exchange(answer.events, {});
    for (auto& event : events)
      event.headers = trace;
    auto marks = std::exchange(answer.marks, {});
    auto promise = env_.self()->make_response_promise<hook_answer>();
    waiting_hook waiting{promise, std::move(answer)};
    if (joins) {
      payloads_.back().events.push_back(std::move(events.front()));
      payloads_.back().hooks.push_back(std::move(waiting));
    } else {
      source_payload payload{std::move(events), std::move(marks),
                             env_.wall_ms()};
      payload.hooks.push_back(std::move(waiting));
      enqueue(std::move(payload));
    }
    return promise;
  }

  /// Whether this webhook can share the last append. If many wait, an append
  /// takes at most half, so that the others are checked during its sync.
  bool can_join(const hook_answer& answer) const {
    constexpr size_t few_hooks = 16;
    // While the source is busy, the first payload is being sent.
    if (!env_.sink_is_channel() || payloads_.size() <= (is_busy_ ? 1 : 0))
      return false;
    size_t all = 0;
    for (const auto& payload : payloads_)
      all += payload.hooks.size();
    const auto& last = payloads_.back();
    return last.hooks.size() < std::max(few_hooks, (all + 1) / 2)
           && last.can_add(answer);
  }

  /// Counts a refusal, and returns an answer that all senders retry: some give
  /// up after a 429. The cause stays in the status, because it names our sink.
  hook_answer try_later(const std::string& reason, const std::string& why) {
    reporter_.count_refused_request(reason, why);
    hook_answer answer{503, "the event is not stored; send it again later", {}};
    answer.headers = {{"Retry-After", "1"}};
    return answer;
  }

  void emit(source_payload payload, bool is_parallel) {
    if (payload.settler) {
      drop_redeliveries(payload);
      if (is_parallel || payload.settler->can_leave())
        sender_.drop_begun(payload);
    }
    if (!is_parallel || env_.order().awaits_subscriptions)
      return enqueue(std::move(payload));
    payload.pack(env_.order(), position_);
    watch_backlog();
    sender_.take(payload, outgoing_event::holder::reader);
    pump();
    readers_.resume(*payload.reader);
  }

  void drop_redeliveries(source_payload& payload) {
    redeliveries_.expect_unconfirmed(*payload.settler, /*is_ending=*/false);
    if (!position_.remembers_any())
      return;
    reporter_.count_duplicates(redeliveries_.drop_from(payload, env_.now_ms()));
    if (position_.needs_whole() && !must_find_)
      writer_.write_soon();
    reporter_.report_soon();
  }

  // -- the way of a payload ---------------------------------------------------

  void enqueue(source_payload payload) {
    EVENTD_ASSERT(has_position_ && !env_.is_stopping());
    EVENTD_ASSERT(payload.events.size() <= emitted_events_max);
    if (!payload.events.empty())
      watch_backlog();
    // The webhooks in the mailbox can share this append, and its sync.
    auto waits = env_.order().senders_retry && !payload.reader;
    payloads_.push_back(std::move(payload));
    if (!is_busy_ && waits)
      env_.self()->send(source_actor{env_.self()}, atom::flush_v);
    else
      flush();
  }

  void flush() {
    if (!is_busy_)
      take_turn();
  }

  source_payload& current() {
    EVENTD_ASSERT(is_busy_ && !payloads_.empty());
    return payloads_.front();
  }

  /// Begins the next piece of work. Each one ends with `take_turn` or `retry`,
  /// so no two ever overlap.
  void take_turn() {
    EVENTD_ASSERT(!is_delivering_ && retry_due_ms_ == never);
    is_busy_ = true;
    if (env_.is_stopping()) {
      // Only webhooks are finished. A reader will emit its events again.
      refuse_changes("the source is stopping");
      drop_reader_payloads();
      if (payloads_.empty() || must_find_ || sink_.failures() > 0)
        return finish();
    }
    if (payloads_.empty() && changes_.empty() && !must_find_) {
      is_busy_ = false;
      return;
    }
    // The last node of the cluster may have been upgraded since the start.
    if (!finder_.uses_claims() && finder_.can_use_claims())
      must_find_ = true;
    if (must_find_) {
      refuse_changes("the source is looking for its position");
      return finder_.start();
    }
    if (!changes_.empty())
      return change_between_appends();
    auto& payload = current();
    if (env_.order().awaits_subscriptions && !payload.events.empty()) {
      is_busy_ = false;
      return;
    }
    if (payload.batch.empty())
      payload.pack(env_.order(), position_);
    if (payload.events.empty())
      sent(!payload.marks.empty());
    else if (env_.sink_is_engine() && !payload.is_too_large)
      append_to_engine();
    else if (env_.sink_is_channel())
      append_to_channel();
    else
      deliver_one_by_one();
  }

  void append_to_channel() {
    auto appended = [this](const append_result& answer) {
      if (answer.stored > 0)
        position_.reach(answer.first + answer.stored);
      stored(answer.duplicates);
      current().describe_spans(answer);
      // The channel may have dropped the event that has the position.
      sent(answer.duplicates > 0);
    };
    finder_.append(current().batch, appended, [this](const caf::error& error) {
      auto why = from_caf(error);
      // After any other error, only the channel knows if it has the events.
      must_find_ = why != ec::overloaded && why != ec::no_space;
      if (!must_find_ && env_.order().senders_retry)
        return give_back(why);
      if (!must_find_ || sink_.failures() > 0)
        return retry(why.detail);
      // Most likely the channel has moved, so retry at once without an error.
      sink_.count_failure();
      take_turn();
    });
  }

  /// Tells the webhooks' senders to retry, because they wait only for seconds.
  void give_back(const failure& why) {
    const auto* reason = why == ec::no_space ? "SinkFull" : "Overloaded";
    for (auto& waiting : current().hooks)
      waiting.answer = try_later(reason, why.detail);
    current().events.clear();
    sink_.reset_failures();
    close_payload();
    take_turn();
  }

  void append_to_engine() {
    sender_.append_to_engine(current().batch, [this](const auto& answer) {
      if (answer) {
        stored(answer->duplicates);
        current().describe_spans(*answer);
        sink_.reset_refusals();
        sent(/*must_write=*/false);
      } else if (is_refusal(answer.error().code)) {
        current().is_too_large = true;
        for (const auto& [index, span] : current().spans)
          end_publish(*span, answer.error());
        sink_.reset_failures();
        take_turn();
      } else {
        retry(answer.error().detail);
      }
    });
  }

  /// Called when a log has taken the current payload.
  void stored(uint32_t duplicates) {
    auto& payload = current();
    reporter_.count_events(payload.events.size());
    reporter_.count_duplicates(duplicates);
    if (!payload.settler)
      return;
    for (const auto& event : payload.events)
      payload.settle(hash_of_event(event), event.ticket, /*has_arrived=*/true);
    // The origin deletes duplicates, and only their producer can judge them.
    reporter_.warn({duplicates, "the sink has dropped a message as a duplicate "
                                "of an earlier one with the same id"});
  }

  /// Called when the sink has the current payload. If nothing else has stored
  /// its marks, `must_write` makes the source wait until they are durable.
  void sent(bool must_write) {
    const auto& payload = current();
    auto proceed = [this] {
      close_payload();
      take_turn();
    };
    auto is_in_channel = !payload.events.empty() && env_.sink_is_channel();
    if (payload.marks.empty() && !is_in_channel)
      return proceed();
    position_.advance(payload.marks);
    // A source whose position cannot be stored does not run ahead of it.
    if (payload.reader && (must_write || writer_.failures() > 0))
      return writer_.write_then(proceed);
    writer_.write_soon();
    proceed();
  }

  void close_payload() {
    EVENTD_ASSERT(!is_delivering_);
    auto payload = std::move(current());
    payloads_.pop_front();
    position_.forget(payload.done);
    for (const auto& [index, span] : payload.spans)
      span->end(payload.events.empty() ? "overloaded" : "");
    if (!payload.events.empty()) {
      sink_.reset_failures();
      reporter_.note_event_time();
    }
    if (payload.reader)
      readers_.resume(*payload.reader);
    for (auto& waiting : payload.hooks)
      waiting.promise.deliver(std::move(waiting.answer));
    reporter_.report_soon();
  }

  /// Repeats an append, or the search for the position, after a backoff.
  void retry(const std::string& why) {
    EVENTD_ASSERT(is_busy_ && retry_due_ms_ == never);
    sink_.count_failure();
    if (env_.is_stopping())
      return finish();
    const auto& order = env_.order();
    EVENTD_DEBUG("{} {}/{}: cannot append: {}", order.kind,
                 order.namespace_name, order.name, why);
    sink_.set_unavailable(why);
    // At a start, the channel often needs a moment longer than the source.
    if (has_position_)
      reporter_.note_failure(sink_.problem());
    else
      reporter_.report_soon();
    retry_due_ms_ = env_.wake_in(default_delay_ms(sink_.failures()));
  }

  // -- one event at a time ----------------------------------------------------

  void deliver_one_by_one() {
    sender_.take(current(), outgoing_event::holder::batch);
    is_delivering_ = true;
    pump();
  }

  /// Makes the attempts that are due, and ends the current payload if it can.
  void pump() {
    const auto* outbox = sender_.outbox();
    if (!outbox)
      return;
    if (is_finishing_)
      return finish();
    // While it stops, a source delivers only the events of webhooks.
    if (!env_.is_stopping() || (is_delivering_ && !current().reader))
      sender_.send_due();
    if (!is_delivering_ || unstored_failures_ > 0)
      return;
    if (!outbox->has_batch()) {
      is_delivering_ = false;
      sent(/*must_write=*/false);
    } else if (env_.is_stopping()) {
      if (!sender_.has_open_attempts())
        finish();
      else if (current().reader)
        write_progress();
    } else if (outbox->is_stuck(env_.now_ms()) && sender_.may_park()) {
      park();
    } else if (env_.now_ms() < outbox->grace_end_ms()) {
      env_.wake_at(outbox->grace_end_ms());
    }
  }

  /// The owner of a failed event hears of it only once the position has it.
  void end_event(const outgoing_event& event, bool has_arrived,
                 int32_t status) {
    if (!has_arrived && sender_.keeps(event)) {
      keep_failed(position_, event);
      if (event.held_by == outgoing_event::holder::position)
        return writer_.write_soon();
      ++unstored_failures_;
      return writer_.write_durably([this, event] {
        --unstored_failures_;
        settle(event, /*has_arrived=*/false);
        pump();
      });
    }
    // A webhook's sender must not be told that a refused event is stored.
    if (!has_arrived && event.held_by == outgoing_event::holder::batch)
      for (auto& waiting : current().hooks) {
        if (current().is_too_large)
          waiting.answer = {status, sink_.problem(), {}};
        else if (env_.order().senders_retry)
          waiting.answer = try_later("SinkFailed", sink_.problem());
      }
    settle(event, has_arrived);
  }

  /// Reports a finished event to its owner: see `outgoing_event::holder`.
  void settle(const outgoing_event& event, bool has_arrived) {
    switch (event.held_by) {
    case outgoing_event::holder::batch:
      EVENTD_ASSERT(is_delivering_);
      return current().settle(event.hash, event.ticket, has_arrived);
    case outgoing_event::holder::reader:
      event.settler->settle(*event.ticket, has_arrived);
      return redeliveries_.expect_unconfirmed(*event.settler,
                                              /*is_ending=*/false);
    case outgoing_event::holder::position:
      position_.advance({{event.mark, ""}});
      return writer_.write_soon();
    case outgoing_event::holder::origin:
      redeliveries_.expect({hash_of_receipt(event.hash, has_arrived)});
      return writer_.write_soon();
    }
  }

  /// Ends the current payload, although the sink lacks some of its events. One
  /// write stores those events and the marks that move past them.
  void park() {
    is_delivering_ = false;
    auto tickets = sender_.park(current().marks);
    writer_.write_then([this, tickets] {
      for (auto ticket : tickets)
        current().settler->settle(ticket, /*has_arrived=*/true);
      close_payload();
      take_turn();
    });
  }

  // -- failed events ----------------------------------------------------------

  caf::result<inquiry_answer> inquire(const inquiry_request& request) {
    using enum inquiry_verb;
    if (!has_position_ || env_.is_stopping())
      return to_caf(failure{ec::not_ready,
                            search_error_.empty()
                              ? "the source is starting or stopping"
                              : "the source cannot start: " + search_error_});
    auto verb = request.verb;
    if (verb == list)
      return list_failed(position_, request);
    if (verb == list_waiting)
      return sender_.list_retrying(request);
    // Most erases find nothing here, and then need no write.
    if (verb == erase && request.selection) {
      auto found = erase_events(*request.selection, /*only_counts=*/true);
      if (!found || request.selection->is_dry_run || found->erased.events == 0)
        return to_caf(std::move(found));
    } else if (verb == trace || verb > retry_waiting) {
      return to_caf(failure{ec::invalid_request, "this needs a newer eventd"});
    }
    if (must_find_)
      return to_caf(
        failure{ec::not_ready, "the source is looking for its position"});
    if (changes_.size() + applied_.size() >= limits::source_changes_max)
      return to_caf(
        failure{ec::overloaded, "too many changes are waiting for the disk"});
    auto promise = env_.self()->make_response_promise<inquiry_answer>();
    if (env_.sink_is_channel()) {
      changes_.push_back({request, promise});
      flush();
    } else {
      apply({request, promise});
      writer_.write_durably([this] { answer_change(); });
      pump();
    }
    return promise;
  }

  /// An append to a channel carries the next step of the position, so nothing
  /// else may take a step meanwhile.
  void change_between_appends() {
    apply(std::move(changes_.front()));
    changes_.pop_front();
    if (!payloads_.empty())
      current().batch = {};
    writer_.write_then([this] {
      answer_change();
      take_turn();
    });
  }

  void apply(user_change change) {
    change.answer = change_events(change.request);
    applied_.push_back(std::move(change));
    reporter_.report_soon();
  }

  /// Answers the oldest applied change, unless the source has quit meanwhile.
  void answer_change() {
    if (applied_.empty())
      return;
    if (auto& change = applied_.front(); change.answer)
      change.promise.deliver(*change.answer);
    else
      change.promise.deliver(to_caf(change.answer.error()));
    applied_.pop_front();
  }

  /// As in a subscription, `retry` and `drop` change a retrying event only if
  /// the request names no other event.
  result<inquiry_answer> change_events(const inquiry_request& request) {
    if (request.verb == inquiry_verb::erase)
      return erase_events(*request.selection, /*only_counts=*/false);
    inquiry_answer answer;
    if (request.verb == inquiry_verb::retry_waiting) {
      answer.changed = sender_.try_all_now(request.since_ms, request.until_ms);
      answer.state = event_state::retrying;
      return answer;
    }
    auto drops = request.verb == inquiry_verb::drop;
    if (!request.is_only_waiting && drops) {
      answer.changed = forget_failed(position_, request);
      sender_.forget([&](const outgoing_event& event) {
        return is_failed_mark(event.mark)
               && event.trouble->offset >= request.first
               && event.trouble->offset < request.end;
      });
    } else if (!request.is_only_waiting) {
      auto resent = resend_failed(position_, request);
      answer.changed = resent.selected;
      resend(std::move(resent.events));
    }
    if (request.end - request.first == 1 && !request.is_only_failed
        && EVENTD_TRY(sender_.change_retrying(request.first, drops))) {
      answer.changed = 1;
      answer.state = event_state::retrying;
    }
    return answer;
  }

  result<inquiry_answer> erase_events(const erase_selection& selection,
                                      bool only_counts) {
    auto selector = EVENTD_TRY(event_selector::of(selection));
    auto marks = erase_stored(position_, selector, only_counts);
    inquiry_answer answer;
    answer.erased = selector.take_tally();
    auto is_erased
      = [&](const outgoing_event& event) { return marks.contains(event.mark); };
    if (!only_counts) {
      sender_.forget(is_erased);
      writer_.drop_changes();
    }
    if (const auto* outbox = sender_.outbox())
      answer.total = outbox->count([&](const outgoing_event& event) {
        return event.mark.empty()
               && selector.selects(event.record[0], std::nullopt);
      });
    for (const auto& payload : payloads_) {
      if (payload.events.empty())
        continue;
      auto batch = to_batch(payload.events, env_.order().overrides, "");
      for (size_t i = 0; i < batch.size(); ++i)
        answer.total += selector.selects(batch[i], std::nullopt) ? 1 : 0;
    }
    return answer;
  }

  void resend(std::vector<outgoing_event> events) {
    if (!env_.sink_is_channel())
      return add_to_outbox(std::move(events));
    auto reader = reader_of(std::move(events));
    for (auto step = reader->next(0);
         auto* batch = std::get_if<emit_events>(&step); step = reader->next(0))
      enqueue(
        {std::move(batch->events), std::move(batch->marks), env_.wall_ms()});
  }

  void add_to_outbox(std::vector<outgoing_event> events) {
    if (!events.empty())
      watch_backlog();
    for (auto& event : events)
      sender_.add(std::move(event));
  }

  void refuse_changes(const std::string& why) {
    for (auto& change : std::exchange(changes_, {}))
      change.promise.deliver(to_caf(failure{ec::not_ready, why}));
  }

  // -- start and stop ---------------------------------------------------------

  /// Runs at the start, and after an append whose outcome is unknown. Readers
  /// restart only if another SOURCE has advanced the position in the meantime.
  void continue_at(source_position found, const sink_place& sink) {
    EVENTD_ASSERT(is_busy_ && must_find_);
    auto is_further = found.step() > position_.step();
    auto was_stored = is_further && !payloads_.empty()
                      && current().is_step_between(position_, found);
    auto starts = !has_position_ || (is_further && !was_stored);
    if (!has_position_ || is_further)
      position_ = std::move(found);
    position_.move_to(sink, env_.order().generation);
    // The changes in the batch refer to the old position, so pack it again.
    if (!payloads_.empty() && env_.sink_is_channel())
      current().batch = {};
    if (was_stored) {
      stored(/*duplicates=*/0);
      close_payload();
    } else if (starts) {
      close_readers();
    }
    auto proceed = [this, starts] {
      if (!std::exchange(search_error_, {}).empty() || starts) {
        sink_.reset_failures();
        reporter_.report_soon();
      }
      must_find_ = false;
      has_position_ = true;
      if (starts && !env_.is_stopping())
        start_readers();
      take_turn();
    };
    // The changes that go with the next events refer to this position.
    if (has_position_ || position_.needs_whole())
      writer_.write_then(proceed);
    else
      proceed();
  }

  void search_failed(const std::string& why) {
    search_error_ = why;
    retry(why);
  }

  /// Also resumes the parked and resent events of an earlier SOURCE.
  void start_readers() {
    auto readers = readers_.make_readers();
    sender_.clear();
    auto events = stored_events(position_.parked());
    reporter_.warn({position_.parked().size() - events.size(),
                    "an event in the position cannot be read"});
    std::vector<outgoing_event> parked;
    std::vector<outgoing_event> resent;
    for (auto& event : events)
      if (!event.trouble || event.trouble->is_retrying)
        (event.trouble ? resent : parked).push_back(std::move(event));
    if (!parked.empty() && env_.sink_is_log())
      readers.push_back(reader_of(std::move(parked)));
    else
      add_to_outbox(std::move(parked));
    resend(std::move(resent));
    pump();
    readers_.start(std::move(readers));
  }

  void close_readers() {
    readers_.close_all();
    drop_reader_payloads();
  }

  void drop_reader_payloads() {
    for (const auto& payload : payloads_)
      if (payload.reader)
        position_.remember(payload.done);
    // This includes the failed events that are being resent.
    payloads_.remove_if([](const auto& x) { return x.hooks.empty(); });
  }

  void stop() {
    if (env_.is_stopping())
      return;
    env_.stop_by(env_.wake_in(limits::source_stop_ms));
    readers_.stop_reading();
    // A source that stops does not retry what has failed.
    if (!is_busy_ || retry_due_ms_ != never
        || (writer_.is_scheduled() && writer_.has_waiter()))
      return finish();
    pump();
  }

  /// Stores which events of the batch have arrived. A source that stops does so
  /// after each answer, because a change of leader may not wait for the last.
  void write_progress() {
    position_.remember(current().done);
    if (const auto& reader = current().settler)
      redeliveries_.expect_unconfirmed(*reader, /*is_ending=*/true);
    if (writer_.has_waiter())
      writer_.write_soon();
    else
      writer_.write_then([] {});
  }

  /// Waits for the open attempts, stores the position, and quits.
  void finish() {
    EVENTD_ASSERT(env_.is_stopping());
    is_busy_ = is_finishing_ = true;
    if (sender_.has_open_attempts() || unstored_failures_ > 0)
      return;
    sender_.clear();
    is_delivering_ = false;
    close_readers();
    if (needs_last_write())
      writer_.write_then([this] { quit(); });
    else
      quit();
  }

  /// Sends the position to its shard, but does not wait for the answer.
  void stop_now() {
    env_.stop_by(env_.now_ms());
    close_readers();
    if (needs_last_write())
      writer_.write_then([] {});
    finder_.keep_claim(); // A pending append carries a position.
    quit();
  }

  /// After a lost claim, a write could overwrite the position of the successor.
  bool needs_last_write() const { return !must_find_ && writer_.is_dirty(); }

  void quit() {
    changes_.splice(changes_.end(), applied_);
    refuse_changes("the source is stopping");
    for (auto& payload : std::exchange(payloads_, {}))
      for (auto& waiting : payload.hooks)
        waiting.promise.deliver(
          to_caf(failure{ec::not_ready, "the source is stopping"}));
    // For a channel without a disk, the claim holds the position.
    if (!must_find_ && !writer_.is_writing() && writer_.failures() == 0)
      finder_.release_claims();
    env_.self()->quit();
  }

  // -- timers and status ------------------------------------------------------

  void tick() {
    auto now_ms = env_.now_ms();
    if (env_.stop_due_ms() <= now_ms)
      return stop_now();
    if (env_.is_stopping())
      return env_.wake_at(env_.stop_due_ms());
    if (retry_due_ms_ <= now_ms) {
      retry_due_ms_ = never;
      take_turn();
    }
    writer_.write_if_due(now_ms);
    pump();
    if (backlog_due_ms_ <= now_ms)
      check_backlog();
    readers_.run_due(now_ms);
    if (reporter_.due_ms() <= now_ms)
      reporter_.report_soon();
    readers_.clear_problems();
    env_.wake_at(std::min({retry_due_ms_, writer_.due_ms(), backlog_due_ms_,
                           readers_.due_ms(), reporter_.due_ms()}));
  }

  void watch_backlog() {
    if (backlog_due_ms_ == never)
      backlog_due_ms_ = env_.wake_in(source_reporter::interval_ms);
  }

  /// Reports while events wait, because a hanging sink causes no other report.
  void check_backlog() {
    backlog_due_ms_ = never;
    auto is_idle
      = payloads_.empty() && sender_.size() == 0 && unstored_failures_ == 0;
    if (!is_idle || sender_.outbox())
      reporter_.report_soon();
    if (is_idle)
      sender_.clear();
    else
      watch_backlog();
  }

  /// Describes the unfinished events as a subscription would.
  subscription_status backlog() const {
    auto status = sender_.backlog();
    auto& oldest = status.oldest;
    for (const auto& payload : payloads_) {
      if (oldest.pending == 0 && !payload.events.empty()) {
        auto fails = sink_.failures() > 0 && !sink_.problem().empty();
        oldest.reason = fails ? wait_reason::unavailable : wait_reason::in_line;
        oldest.message
          = fails ? sink_.problem() : "the sink has not answered yet";
        oldest.since_ms = payload.since_ms;
        oldest.is_late = env_.wall_ms() >= payload.since_ms + late_event_ms;
      }
      oldest.pending += payload.events.size();
    }
    return status;
  }

  std::optional<give_up> worst_problem() const {
    if (!search_error_.empty())
      return give_up{"SinkNotReady", search_error_};
    if (sender_.lacks_room())
      return give_up{"FailedListFull",
                     "the list of failed events is full, so refused events are "
                     "retried, and the source may have to wait; make room with "
                     "'eventctl failed retry' or 'eventctl failed forget'"};
    if (sink_.has_failed())
      return give_up{"SinkFailed", sink_.problem()};
    if (writer_.failures() >= source_failures_max)
      return give_up{"PositionNotStored", writer_.problem()};
    if (sink_.refusals() >= source_failures_max)
      return give_up{"SinkRefuses", sink_.problem()};
    return readers_.problem();
  }

  source_report describe() const {
    auto report = reporter_.draft(backlog(), position_.marks());
    if (has_position_)
      report.statistics["failed"] = position_.failed();
    // A refused event has left the backlog, which then looks healthy.
    if (auto& delivery = report.statistics["delivery"];
        delivery == "OK" && sink_.refusals() > 0)
      delivery = "Failing";
    if (auto output = readers_.output(); !output.empty())
      report.statistics["output"] = output;
    if (const auto& why = env_.order().dedup_warning; !why.empty())
      report.statistics["dedupWarning"] = why;
    else if (env_.order().senders_retry && !env_.sink_is_log())
      report.statistics["dedupWarning"]
        = "the sink may get a sender's retry as a duplicate, because it is not "
          "a Channel or Broker in this namespace";
    if (auto problem = worst_problem()) {
      report.standing = problem->is_final ? source_standing::broken
                                          : source_standing::failing;
      report.reason = problem->reason;
      report.message = problem->message;
    } else if (has_position_ && readers_.all_work()) {
      report.standing = source_standing::running;
    }
    return report;
  }

  source_env env_;
  sink_health sink_;
  source_reporter reporter_{env_, sink_, [this] { return describe(); }};
  source_position position_;
  position_finder finder_{env_, reporter_,
                          std::bind_front(&source_state::continue_at, this),
                          std::bind_front(&source_state::search_failed, this)};
  position_writer writer_{env_, reporter_, finder_, position_};
  redelivery_filter redeliveries_{position_};
  source_sender sender_{env_,
                        reporter_,
                        sink_,
                        position_,
                        std::bind_front(&source_state::end_event, this),
                        [this] { pump(); }};
  reader_driver readers_{env_,      reporter_,
                         position_, redeliveries_,
                         sender_,   std::bind_front(&source_state::emit, this)};

  /// The first is being sent. Each reader adds at most one, and webhooks are
  /// limited by `limits::hooks_waiting_max`.
  std::list<source_payload> payloads_;
  std::list<user_change> changes_; ///< See `change_between_appends`.
  std::list<user_change> applied_; ///< They wait for the position's write.
  size_t unstored_failures_ = 0;   ///< See `end_event`.
  bool has_position_ = false;  ///< A search has succeeded, so readers may run.
  bool must_find_ = true;      ///< Nothing may be sent before the next search.
  bool is_busy_ = false;       ///< See `take_turn`.
  bool is_delivering_ = false; ///< The current payload is the outbox's batch.
  bool is_finishing_ = false;  ///< `finish` waits for open attempts.
  std::string search_error_;
  int64_t retry_due_ms_ = never;
  int64_t backlog_due_ms_ = never;
};

source_actor::behavior_type
source(source_actor::stateful_pointer<source_holder> self, source_wiring wiring,
       source_order order) {
  self->state.held
    = std::make_shared<source_state>(self, std::move(wiring), std::move(order));
  return self->state.held->make_behavior();
}

} // namespace eventd::actors
