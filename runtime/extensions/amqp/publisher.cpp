// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/publisher.hpp"

#include "actors/base/text/debug_log.hpp"
#include "actors/base/tracing/event_spans.hpp"
#include "actors/extensions/queue/carried_message.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "runtime/extensions/amqp/permissions.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

using actors::property;

namespace {

constexpr size_t transaction_bytes_max = size_t{64} << 20;

/// A channel keeps so much of a message without charging the node for it.
constexpr size_t free_message_bytes = 1'024;

refusal precondition(std::string detail) {
  return {reply_code::precondition_failed, std::move(detail)};
}

bool is_impersonator(const access::caller& who) {
  return who.account() && who.account()->has_tag("impersonator");
}

/// Returns for how long one of these exchanges holds the message back.
int64_t delay_on_the_way(const std::vector<actors::target_ptr>& targets,
                         std::string_view headers) {
  auto delays
    = [](const auto& x) { return x->exchange && x->exchange->is_delayed; };
  return std::ranges::any_of(targets, delays) ? actors::delay_of(headers) : 0;
}

actors::span_ptr trace_publish(std::string_view channel,
                               std::string_view exchange, std::string_view key,
                               engine::message_events& events) {
  auto are_same = events.for_exchange.buffer() == events.for_queue.buffer();
  auto span = actors::begin_publish(channel, events.for_queue);
  if (!span)
    return span;
  span->set("messaging.rabbitmq.destination.routing_key", key);
  span->set("eventd.exchange", exchange);
  events.for_exchange
    = are_same ? events.for_queue
               : actors::with_trace(events.for_exchange, span->context());
  return span;
}

/// No consumer sees the header BCC. But an exchange that routes the message
/// later needs it, and must not take the message for a repeat.
engine::message_events
events_to_send(const actors::envelope& message, std::string_view body,
               std::string_view id, std::string_view source, bool is_delayed) {
  auto shown = message;
  std::string changed;
  auto properties = message.parsed();
  if (auto all = properties.get(property::headers);
      actors::find_field(all, "BCC")) {
    auto rest = actors::without_field(all, "BCC");
    properties[property::headers] = rest;
    shown.properties = changed = properties.encode();
  }
  auto made = engine::events_of(shown, body, id, source);
  if (is_delayed)
    made.for_exchange
      = changed.empty()
          ? made.for_queue
          : engine::events_of(message, body, id, source).for_queue;
  return made;
}

} // namespace

publisher::publisher(session& client, outlets& out, uint16_t channel)
  : client_(client), out_(out), ledger_(std::make_shared<ledger>()),
    message_charge_(client.shared().session_bytes),
    uncommitted_charge_(client.shared().session_bytes) {
  ledger_->channel = channel;
}

outcome<actors::target_ptr> publisher::begin(const method& x) {
  EVENTD_ASSERT(!awaits_content() && body_.empty());
  if (x.immediate)
    return refusal{reply_code::not_implemented, "immediate=true"};
  next_ = frame_type::header;
  key_ = x.key;
  is_mandatory_ = x.mandatory;
  if (client_.caller()->account())
    EVENTD_TRY(check_permission(client_, x));
  if (x.exchange.empty())
    return exchange_ = nullptr;
  if (client_.caller()->is_checked())
    EVENTD_TRY(client_.check_publish(actors::channel_kind, x.exchange));
  exchange_ = client_.hub().routes.exchange(client_.space, x.exchange);
  if (!exchange_)
    return refusal::not_found(client_.title("exchange", x.exchange));
  if (exchange_->exchange.value().is_internal)
    return refusal{reply_code::access_refused,
                   "cannot publish to internal "
                     + client_.title("exchange", x.exchange)};
  return exchange_;
}

/// A publisher without confirms may never notice, so the operator must.
refusal publisher::report(refusal why) const {
  ++client_.shared().amqp_refused;
  auto to = exchange_
              ? exchange_->log_key
              : client_.space + "/queues/" + actors::object_name_for(key_);
  client_.worker().warn_rarely("an AMQP message was refused",
                               "from "
                                 + std::string{client_.caller()->address()}
                                 + " to " + to + ": " + why.detail);
  return why;
}

refusal publisher::too_large(uint64_t bytes) const {
  return report(precondition(
    "message size " + std::to_string(bytes) + " is larger than max size "
    + std::to_string(client_.bounds().amqp_message_bytes_max)
    + "; see --amqp-message-bytes-max"));
}

refusal publisher::lack_of_memory() const {
  return report({reply_code::resource_error,
                 "the node holds too many unfinished messages"});
}

outcome<> publisher::take_header(std::string_view payload) {
  auto x = EVENTD_TRY(decode_header(payload));
  if (x.body_bytes > client_.bounds().amqp_message_bytes_max)
    return too_large(x.body_bytes);
  if (payload.size() > free_message_bytes
      && !message_charge_.add(payload.size()))
    return lack_of_memory();
  if (x.body_bytes > limits::amqp_large_bytes)
    out_.expect_large(x.body_bytes);
  properties_ = x.properties;
  body_bytes_ = x.body_bytes;
  next_ = frame_type::body;
  return {};
}

outcome<> publisher::take(const frame& x, const actors::route_target* replies) {
  if (x.type != next_)
    return refusal{reply_code::unexpected_frame,
                   next_ == frame_type::method   ? "expected a method"
                   : next_ == frame_type::header ? "expected a content header"
                                                 : "expected a content body"};
  std::string_view body;
  if (x.type == frame_type::header) {
    EVENTD_TRY(take_header(x.payload));
  } else if (body_.size() + x.payload.size() > body_bytes_) {
    return refusal{reply_code::frame_error,
                   "a body is longer than its header says"};
  } else if (x.payload.size() == body_bytes_) {
    body = x.payload;
  } else if (message_charge_.add(x.payload.size())) {
    // A header alone must not claim the memory.
    if (8 * body_.size() >= body_bytes_)
      body_.reserve(body_bytes_);
    body = body_.append(x.payload);
    partial_charge_.set(body.size());
  } else {
    return lack_of_memory();
  }
  if (body.size() < body_bytes_)
    return {};
  EVENTD_ASSERT(body.size() == body_bytes_);
  auto done = finish(body, replies);
  forget_message();
  return done;
}

void publisher::forget_message() {
  next_ = frame_type::method;
  if (message_charge_.bytes() == 0)
    return;
  std::string{}.swap(body_);
  std::string{}.swap(properties_);
  message_charge_.set(0);
  partial_charge_.set(0);
}

outcome<> publisher::check(actors::message_properties& x) const {
  if (auto user = x[property::user_id];
      user && *user != client_.user && !is_impersonator(*client_.caller()))
    return precondition("user_id property set to '" + std::string{*user}
                        + "' but authenticated user was '" + client_.user
                        + "'");
  if (auto problem = actors::problem_with_properties(x); !problem.empty())
    return precondition(std::move(problem));
  if (exchange_ && client_.caller()->account())
    return check_topics(client_, exchange_->exchange.value(), key_,
                        x.get(property::headers));
  return exchange_ ? outcome<>{} : check_queues(x.get(property::headers));
}

outcome<> publisher::check_queues(std::string_view headers) const {
  if (client_.caller()->is_checked())
    for (auto name : actors::routing_keys(key_, headers))
      EVENTD_TRY(check_queue(name));
  return {};
}

/// No role can list a name that the server chooses, so any writer may reply to
/// it. The name is no secret: Queue objects and stored requests show it.
outcome<> publisher::check_queue(std::string_view name) const {
  if ((name.starts_with("amq.gen-") || name.starts_with(actors::reply_queue))
      && client_.is_writer())
    return {};
  if (auto queue = client_.hub().routes.queue(client_.space, name);
      queue && client_.owns(*queue))
    return {};
  return client_.check_publish(actors::queue_kind, name);
}

outcome<> publisher::check_unfinished() const {
  if (!awaits_content() || !exchange_)
    return {};
  return client_.check_publish(actors::channel_kind, exchange_->spec().name);
}

/// A transaction may stay open for longer than the client keeps its rights.
outcome<> publisher::check_uncommitted() const {
  outcome<> ok;
  for (const auto& [x, exchange] : uncommitted_) {
    if (exchange)
      ok = client_.check_publish(actors::channel_kind, exchange->spec().name);
    else
      for (size_t i = 0; ok && i < x.targets.size(); ++i)
        ok = check_queue(x.targets[i]->spec().name);
    if (!ok)
      break;
  }
  return ok;
}

outcome<> publisher::finish(std::string_view body,
                            const actors::route_target* replies) {
  actors::envelope message{{}, key_, properties_};
  if (exchange_)
    message.exchange = exchange_->spec().name;
  auto properties = message.parsed();
  EVENTD_TRY(check(properties));
  auto headers = properties.get(property::headers);
  routed made{
    client_.hub().routes.route(client_.space, message.exchange, key_, headers),
    {}};
  std::erase_if(made.targets,
                [this](const auto& x) { return client_.hub().has_ended(*x); });
  auto delay_ms = delay_on_the_way(made.targets, headers);
  if (delay_ms > limits::delay_ms_max)
    return precondition("invalid x-delay: it is more than ten years");
  // Where a delayed message goes is not known yet.
  made.is_mandatory = is_mandatory_ && delay_ms == 0;
  std::string changed;
  if (properties.get(property::reply_to) == actors::reply_queue) {
    if (!replies)
      return precondition("fast reply consumer does not exist");
    properties[property::reply_to] = replies->spec().name;
    message.properties = changed = properties.encode();
  }
  const auto& origin
    = exchange_ || made.targets.empty() ? exchange_ : made.targets[0];
  source_ = '/';
  if (origin)
    source_ += origin->log_key;
  made.events
    = events_to_send(message, body, client_.new_id(), source_, delay_ms > 0);
  if (actors::is_tracing())
    made.span = trace_publish(std::string_view{source_}.substr(1),
                              message.exchange, key_, made.events);
  client_.caller()->count_more(body.size());
  if (mode() != ledger::mode::transactions) {
    pass_on(made, exchange_);
    return {};
  }
  auto bytes = made.events.for_queue.records().size() + sizeof made
               + made.targets.size() * sizeof(event_batch);
  auto taps
    = std::ranges::count_if(made.targets, &actors::route_target::is_tap);
  uncommitted_bytes_ += bytes - static_cast<size_t>(taps) * sizeof(event_batch);
  if (uncommitted_bytes_ > transaction_bytes_max)
    return precondition("a transaction may have "
                        + std::to_string(transaction_bytes_max) + " bytes");
  if (!uncommitted_charge_.add(bytes))
    return lack_of_memory();
  uncommitted_.emplace_back(std::move(made), exchange_);
  return {};
}

void publisher::pass_on(const routed& x, const actors::target_ptr& exchange) {
  // A tap counts only if the publisher has named it.
  auto counts = [&](const actors::target_ptr& to) {
    return to->queue && !(exchange && to->is_tap());
  };
  if (x.is_mandatory && std::ranges::none_of(x.targets, counts)) {
    auto event = x.events.for_queue[0];
    auto message = actors::envelope::of(event).value_or(actors::envelope{});
    EVENTD_DEBUG(
      "AMQP client {}: returned a message: NO_ROUTE at exchange '{}'",
      client_.caller()->address(), message.exchange);
    client_.send(ledger_->channel, method_id::basic_return,
                 reply_code::no_route, "NO_ROUTE", message.exchange,
                 message.key);
    client_.send_content(ledger_->channel, message.properties,
                         actors::body_of(event));
  }
  out_.publish(ledger_, x.targets, x.events, x.span);
}

outcome<> publisher::select(ledger::mode wanted) {
  if (mode() == wanted)
    return {};
  if (mode() != ledger::mode::plain)
    return precondition(wanted == ledger::mode::confirms
                          ? "cannot switch from tx to confirm mode"
                          : "cannot switch from confirm to tx mode");
  EVENTD_ASSERT(uncommitted_.empty());
  // The numbers begin at 1, whatever is still on its way.
  ledger_ = std::make_shared<ledger>(ledger{ledger_->channel, wanted});
  return {};
}

task<outcome<>> publisher::commit() {
  EVENTD_ASSERT(mode() == ledger::mode::transactions);
  if (client_.caller()->is_checked())
    EVENTD_CO_TRY(check_uncommitted());
  for (auto& [x, exchange] : uncommitted_) {
    // A queue may have been deleted since the publish, or made again.
    for (auto& to : x.targets)
      if (to->queue)
        to = client_.hub().routes.queue(client_.space, to->spec().name);
    std::erase(x.targets, nullptr);
    pass_on(x, exchange);
  }
  rollback();
  co_await out_.finish();
  if (std::exchange(ledger_->has_failed, false) || !ledger_->entries.empty())
    co_return precondition("partial tx completion");
  co_return outcome<>{};
}

void publisher::rollback() {
  uncommitted_ = decltype(uncommitted_){};
  uncommitted_charge_.set(0);
  uncommitted_bytes_ = 0;
}

void publisher::end() {
  ledger_->is_closed = true;
  forget_message();
  rollback();
}

} // namespace eventd::runtime::amqp
