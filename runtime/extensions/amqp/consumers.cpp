// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/consumers.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>
#include <caf/send.hpp>

#include "actors/base/text/token.hpp"
#include "actors/base/tracing/event_spans.hpp"
#include "actors/extensions/queue/carried_message.hpp"
#include "actors/extensions/queue/queue.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

namespace {

/// The open deliveries of a channel that has set no lower prefetch. Beyond it,
/// consumers wait, and basic.get is refused.
constexpr uint64_t channel_open_max = 65'535;

constexpr size_t channel_receivers_max = 4'096;

struct consumer_arguments {
  int64_t priority = 0;
  std::optional<uint64_t> timeout_ms;
};

outcome<consumer_arguments> read_consumer_arguments(const session& client,
                                                    std::string_view table) {
  consumer_arguments arguments;
  for (const auto& x : actors::fields_of(table)) {
    if (x.name.starts_with("x-stream-"))
      return refusal{reply_code::precondition_failed,
                     std::string{x.name} + " is not supported by eventd"};
    if (x.name == "x-priority" && !x.number())
      return refusal{reply_code::precondition_failed,
                     "invalid arg x-priority: must be an integer"};
    if (x.name == "x-priority")
      arguments.priority = x.number().value_or(0);
    else if (x.name == "x-consumer-timeout" && x.number() > 0)
      arguments.timeout_ms = x.number();
    else if (x.name != "x-cancel-on-ha-failover") // Consumers survive those.
      client.worker().warn_rarely(
        "an argument of an AMQP consumer has no effect",
        boost::json::serialize(boost::json::string{actors::to_stored(x.name)}));
  }
  if (arguments.priority != 0)
    if (auto ok = client.hub().members.all_speak(
          actors::feature::amqp_management, "x-priority");
        !ok)
      return refusal::of(ok.error());
  return arguments;
}

/// A delivery without an answer closes its channel after this time.
uint64_t ack_timeout_of(const session& client, const receiver& x) {
  auto queue = client.hub().routes.newest(*x.target);
  const auto& rules = (queue ? queue : x.target)->queue.value().rules;
  auto ms = x.own_timeout_ms.value_or(rules.consumer_timeout_ms.value_or(
    client.bounds().amqp_consumer_timeout_ms));
  return ms == 0 ? UINT64_MAX : ms;
}

std::string with_delivery_count(const actors::envelope& x, uint64_t count) {
  constexpr std::string_view name = "x-delivery-count";
  auto properties = x.parsed();
  auto headers
    = actors::without_field(properties.get(actors::property::headers), name);
  actors::add_number(headers, name, count);
  properties[actors::property::headers] = headers;
  return properties.encode();
}

/// The bytes of a header frame beside its properties.
constexpr size_t header_frame_overhead = 20;

/// AMQP cannot split a header. Clients that ask for small frames still send and
/// expect large headers, which RabbitMQ lets pass. So only the properties that
/// eventd has made for an event must fit into the client's frame, and all
/// others into the largest one.
std::string fit_into_frame(const actors::envelope& x, const event_view& event,
                           size_t frame_bytes_max) {
  auto room = frame_bytes_max - header_frame_overhead;
  if (auto shorter = actors::copy_within(event, x, room))
    return *shorter;
  auto is_event = x.parsed().get(actors::property::message_id) == event.id();
  auto most = (is_event ? frame_bytes_max : limits::amqp_frame_bytes_max)
              - header_frame_overhead;
  return x.properties.size() > most ? actors::properties_within(x, most)
                                    : std::string{x.properties};
}

/// A consumer may hold any number of messages, and each span takes a KiB.
constexpr size_t traced_open_deliveries_max = 1'024;

actors::span_ptr trace_delivery(std::string_view channel,
                                const event_view& event,
                                const actors::queue_delivery& what,
                                size_t open) {
  auto span = actors::begin_delivery(channel, event);
  if (span && open >= traced_open_deliveries_max) {
    std::exchange(span, nullptr)->drop();
  } else if (span) {
    span->set("eventd.offset", what.offset);
    span->set("eventd.attempt", uint64_t{what.returns} + 1);
  }
  return span;
}

} // namespace

// -- consumers ----------------------------------------------------------------

outcome<consumers::receiver_ptr>
consumers::add_receiver(actors::target_ptr queue) {
  // Readers must leave room for the consumers that do the work.
  auto node_max = limits::amqp_receivers_max / (client_.is_writer() ? 1 : 2);
  if (receivers_.size() >= channel_receivers_max
      || client_.node.receivers >= node_max)
    return refusal{reply_code::precondition_failed,
                   "too many consumers: a channel may have "
                     + std::to_string(channel_receivers_max) + ", and a node "
                     + std::to_string(node_max)};
  EVENTD_TRY(client_.check_consumer(*queue));
  receiver_owner& owner = *this;
  auto made = std::make_shared<receiver>(client_, owner, std::move(queue));
  made->channel = channel_;
  return receivers_.emplace_back(std::move(made));
}

consumers::receiver_ptr consumers::find(std::string_view tag) const {
  auto found = std::ranges::find(receivers_, tag, &receiver::tag);
  return found == receivers_.end() || tag.empty() ? nullptr : *found;
}

void consumers::remove(receiver& x) {
  x.leave();
  if (x.target == replies_)
    close_replies();
  std::erase(receivers_, x.shared_from_this());
}

refusal consumers::give_up(receiver& x) {
  auto why = x.problem.value_or(failure{ec::timeout, "does not answer"});
  remove(x);
  auto title = client_.title("queue", x.target->spec().name);
  if (why == ec::not_found || x.saw_retirement)
    return refusal::not_found(title);
  why.detail = title + (is_retryable(why) ? ": " : " ") + why.detail;
  return refusal::of(why);
}

task<outcome<>> consumers::consume(const method& x, actors::target_ptr queue) {
  auto tag = x.consumer_tag.empty() ? "amq.ctag-" + client_.new_id()
                                    : std::string{x.consumer_tag};
  if (find(tag))
    co_return refusal{reply_code::not_allowed,
                      "attempt to reuse consumer tag '" + tag + "'"};
  auto arguments = read_consumer_arguments(client_, x.table);
  EVENTD_CO_ASSIGN(auto made, arguments ? add_receiver(std::move(queue))
                                        : arguments.error());
  auto& own = *made;
  own.is_consumer = true;
  own.shown_tag = tag;
  own.is_exclusive = x.exclusive;
  own.no_ack = x.no_ack;
  own.prefetch = prefetch_;
  own.priority = arguments->priority;
  own.own_timeout_ms = arguments->timeout_ms;
  own.ask_for_receipt();
  co_await client_.wait_until([&] { return !own.awaits_receipt(); });
  if (own.awaits_receipt() || own.has_ended() || !own.is_consumer)
    co_return give_up(own);
  own.tag = std::move(tag);
  client_.losses.used(*own.target);
  own.flush();
  if (!x.no_wait)
    client_.send(channel_, method_id::basic_consume_ok, own.tag);
  co_return outcome<>{};
}

task<outcome<>> consumers::consume_replies(const method& x) {
  if (!x.no_ack || replies_)
    co_return refusal{reply_code::precondition_failed,
                      replies_ ? "reply consumer already set"
                               : "reply consumer cannot acknowledge"};
  EVENTD_CO_TRY(client_.check_own_queue(false));
  auto& hub = client_.hub();
  replies_ = hub.routes.queue(
    client_.space, std::string{actors::reply_queue} + '.'
                     + std::to_string(hub.node()) + '.' + actors::new_token());
  replies_actor_ = actors::spawn_queue(
    hub.forwarder.home_system(), {client_.shared().wiring.queues}, replies_);
  hub.wiring.locals->set(actors::call_target::queue, replies_->uid,
                         replies_actor_);
  co_return co_await consume(x, replies_);
}

void consumers::close_replies() {
  if (auto x = std::exchange(replies_, nullptr)) {
    client_.hub().wiring.locals->erase(actors::call_target::queue, x->uid);
    caf::anon_send_exit(std::exchange(replies_actor_, nullptr),
                        caf::exit_reason::user_shutdown);
  }
}

task<consumers::receiver_ptr> consumers::cancel(std::string_view tag) {
  auto x = find(tag);
  if (!x)
    co_return x;
  // What is on its way still arrives, as it does from RabbitMQ.
  x->is_consumer = false;
  x->ask_for_receipt();
  co_await client_.wait_until([&] { return !x->awaits_receipt(); });
  x->tag.clear();
  if (x->open == 0)
    remove(*x);
  co_return x;
}

task<outcome<>> consumers::get(const method& x, actors::target_ptr queue) {
  if (open_.size() + uncommitted_.size() >= channel_open_max)
    co_return refusal{reply_code::precondition_failed,
                      "the channel has " + std::to_string(channel_open_max)
                        + " unacknowledged messages"};
  auto found = std::ranges::find_if(receivers_, [&](const auto& y) {
    return !y->is_consumer && y->target->uid == queue->uid;
  });
  EVENTD_CO_ASSIGN(auto made,
                   found == receivers_.end() ? add_receiver(queue) : *found);
  auto& own = *made;
  own.no_ack = x.no_ack;
  own.is_getting = true;
  own.has_got = false;
  own.flush();
  co_await client_.wait_until(
    [&] { return !own.is_getting || own.has_ended(); });
  if (own.is_getting)
    co_return give_up(own);
  own.used_s = client_.bus().now_s();
  if (!own.has_got)
    client_.send(channel_, method_id::basic_get_empty, "");
  co_return outcome<>{};
}

void consumers::ended(receiver& x) {
  auto was_consuming = x.is_consumer && !x.tag.empty();
  if (was_consuming && x.target->is_lost()) {
    const auto& queue = x.target->queue.value();
    if (queue.auto_deletes || !client_.hears_cancel
        || !client_.hub().is_away(queue.node))
      return client_.report_loss(*x.target);
    client_.losses.cancelled(x.target); // RabbitMQ only cancels, too.
  } else if (was_consuming && x.was_displaced()) {
    return client_.report_loss(*x.target);
  }
  if (was_consuming && client_.hears_cancel)
    cancelled_.push_back(x.tag);
  remove(x);
  delay_cancels(delays_cancels_);
}

void consumers::delay_cancels(bool delays) {
  delays_cancels_ = delays;
  if (!delays)
    for (const auto& tag : std::exchange(cancelled_, {}))
      client_.send(channel_, method_id::basic_cancel, tag, true);
}

std::vector<consumers::receiver_ptr> consumers::end() {
  for (const auto& x : receivers_)
    x->leave();
  close_replies();
  cancelled_.clear();
  open_.clear();
  uncommitted_.clear();
  return std::exchange(receivers_, {});
}

// -- deliveries ---------------------------------------------------------------

void consumers::set_prefetch(uint16_t count, bool is_global) {
  (is_global ? global_prefetch_ : prefetch_) = count;
  if (client_.qos_changes_consumers)
    for (const auto& x : receivers_)
      x->prefetch = prefetch_;
  poke_all();
}

void consumers::poke_all() {
  for (const auto& x : receivers_)
    x->poke();
}

uint64_t consumers::room() const {
  auto most = global_prefetch_ == 0 ? channel_open_max : global_prefetch_;
  return most - std::min(most, consumed_);
}

void consumers::state_demand(const receiver& x, actors::receiver_sync& out) {
  using enum actors::receiver_demand;
  out.priority = x.priority;
  out.limit = x.no_ack || x.prefetch == 0 ? channel_open_max : x.prefetch;
  if (!x.no_ack && global_prefetch_ != 0)
    out.limit = std::min(out.limit, x.open + room());
  auto is_hungry = x.is_consumer && !x.tag.empty() && (x.no_ack || room() > 0)
                   && client_.wants_deliveries();
  out.demand = x.is_getting ? one : is_hungry ? messages : nothing;
  if (x.awaits_room)
    out.demand = nothing;
}

bool consumers::deliver(receiver& x, const actors::queue_delivery& what,
                        uint64_t ready) {
  if (!x.is_getting && (x.tag.empty() || (!x.no_ack && room() == 0)))
    return false;
  auto event = what.event[0];
  if (auto bytes = event.record().size();
      !client_.has_memory_for(bytes)
      || !(x.is_getting || client_.takes_deliveries())) {
    client_.await_room(x, bytes);
    return false;
  }
  auto is_got = std::exchange(x.is_getting, false);
  std::string memory;
  auto message = actors::envelope::of(event, memory);
  if (what.returns > 0 && x.target->queue.value().rules.shows_delivery_count)
    message.properties = memory = with_delivery_count(message, what.returns);
  auto span = actors::is_tracing()
                ? trace_delivery(x.target->log_key, event, what, open_.size())
                : nullptr;
  if (span)
    if (auto traced = actors::properties_with_trace(message, span->context());
        traced.size() + header_frame_overhead <= client_.frame_bytes_max)
      message.properties = memory = std::move(traced);
  if (message.properties.size() + header_frame_overhead
      > client_.frame_bytes_max)
    message.properties = memory
      = fit_into_frame(message, event, client_.frame_bytes_max);
  x.has_got = is_got;
  if (is_got)
    client_.send(channel_, method_id::basic_get_ok, ++tags_,
                 what.is_redelivered, message.exchange, message.key,
                 static_cast<uint32_t>(ready));
  else
    client_.send(channel_, method_id::basic_deliver, x.tag, ++tags_,
                 what.is_redelivered, message.exchange, message.key);
  client_.send_content(channel_, message.properties,
                       actors::body_of(event, message));
  if (x.no_ack) {
    x.settle(what.offset, verdict::ack);
    if (span)
      span->end();
    return true;
  }
  EVENTD_ASSERT(open_.empty() || open_.rbegin()->first < tags_);
  ++x.open;
  consumed_ += is_got ? 0 : 1;
  auto from = x.shared_from_this();
  if (room() == 0
      && receivers_.back() != from) { // The others ask first next time.
    std::erase(receivers_, from);
    receivers_.push_back(from);
  }
  open_.emplace_hint(open_.end(), tags_,
                     delivery{std::move(from), what.offset,
                              client_.bus().now_s(), is_got, verdict::ack,
                              std::move(span)});
  return true;
}

void consumers::list_open(const receiver& x, std::vector<uint64_t>& offsets,
                          std::vector<uint64_t>& times_ms) const {
  auto start_ms = static_cast<uint64_t>(client_.hub().wall_ms())
                  - client_.bus().now_s() * 1'000;
  for (const auto* all : {&open_, &uncommitted_})
    for (auto i = all->begin(); i != all->end() && offsets.size() < x.open; ++i)
      if (i->second.from.get() == &x) {
        offsets.push_back(i->second.offset);
        times_ms.push_back(start_ms + i->second.at_s * 1'000);
      }
}

outcome<> consumers::settle(uint64_t tag, bool multiple, verdict how,
                            bool waits) {
  auto is_all = multiple && tag == 0;
  auto found = open_.find(tag);
  if (!is_all && found == open_.end())
    return refusal{reply_code::precondition_failed,
                   "unknown delivery tag " + std::to_string(tag)};
  auto end = is_all ? open_.end() : std::next(found);
  for (auto i = multiple ? open_.begin() : found; i != end;) {
    auto x = open_.extract(i++);
    x.mapped().how = how;
    if (waits)
      uncommitted_.insert(std::move(x));
    else
      pass_on(x.mapped());
  }
  return {};
}

void consumers::pass_on(const delivery& x) {
  EVENTD_ASSERT(x.from->open > 0);
  EVENTD_ASSERT(x.is_got || consumed_ > 0);
  if (room() == 0)
    poke_all();
  --x.from->open;
  consumed_ -= x.is_got ? 0 : 1;
  x.from->settle(x.offset, x.how);
  if (x.span)
    x.span->end(x.how == verdict::ack ? "" : "nack");
}

void consumers::commit() {
  for (const auto& [tag, x] : std::exchange(uncommitted_, {}))
    pass_on(x);
}

task<> consumers::flush() {
  for (const auto& x : receivers_)
    x->flush();
  co_await client_.wait_until(
    [this] { return std::ranges::none_of(receivers_, &receiver::has_update); });
}

outcome<> consumers::pass_second() {
  auto now_s = client_.bus().now_s();
  auto shortest_ms = UINT64_MAX;
  for (const auto& x : std::vector{receivers_}) {
    x->pass_second();
    if (!client_.is_live())
      return {};
    x->timeout_ms = x->open > 0 ? ack_timeout_of(client_, *x) : UINT64_MAX;
    shortest_ms = std::min(shortest_ms, x->timeout_ms);
    if (!x->is_consumer && x->open == 0 && !x->is_getting
        && x->used_s + 1 < now_s)
      remove(*x);
    else
      EVENTD_TRY(client_.check_consumer(*x->target));
  }
  for (const auto* all : {&open_, &uncommitted_})
    for (const auto& [tag, x] : *all) {
      auto age_ms = (now_s - x.at_s) * 1'000;
      auto most_ms = x.from->timeout_ms;
      if (age_ms <= shortest_ms)
        break;
      if (age_ms - 1'000 >= most_ms)
        return refusal{reply_code::precondition_failed,
                       "delivery acknowledgement on channel "
                         + std::to_string(channel_) + " timed out after "
                         + std::to_string(most_ms)
                         + " ms; x-consumer-timeout, a policy or "
                           "--amqp-consumer-timeout sets this time"};
    }
  return {};
}

} // namespace eventd::runtime::amqp
