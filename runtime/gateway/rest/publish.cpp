// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>

#include "actors/objects/registry/registry.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/condition.hpp"
#include "runtime/gateway/bus/delivery_time.hpp"
#include "runtime/gateway/bus/later.hpp"
#include "runtime/gateway/http/event_text.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/plain_event.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include <spdlog/fmt/fmt.h>

/// POST and OPTIONS on a channel. The hot path of a single event is one route
/// lookup, one parse, one request to an actor, and one write.
namespace eventd::runtime {

namespace {

/// The sender of a plain body may not know its id, and curl hides headers.
task<> finish_plain(http_session& session, std::string& head,
                    const plain_event& event,
                    const actors::append_result& stored) {
  add_header(head, "Eventd-Id", event.encoded_id());
  add_header(head, "Content-Type", "application/json");
  std::string text;
  cloudevents::json_object_writer answer{text};
  answer.string("id", event.id());
  answer.string("source", event.source());
  if (stored.has_offset && stored.stored + stored.duplicates > 0)
    answer.number("offset", stored.first.value);
  answer.raw("duplicate", stored.duplicates > 0 ? "true" : "false");
  answer.string_if_set("warning", event.warning());
  answer.close();
  return session.finish(text + '\n');
}

/// The options of a publish, from its headers and its query.
struct publish_request {
  std::span<const cloudevents::field> fields; ///< For the events.
  std::optional<actors::delivery_time> when = {};
  std::unique_ptr<request_condition> condition = nullptr;
  std::unique_ptr<plain_event> plain = nullptr;
};

task<> answer_stored(http_session& session, const actors::append_result& stored,
                     const publish_request& asked) {
  auto& out = session.begin(202);
  if (asked.condition)
    add_range_notes(out, /*account=*/{}, asked.condition->filter_warning);
  if (stored.has_offset && stored.stored + stored.duplicates > 0)
    add_header(out, "Eventd-Offset", stored.first.value);
  if (stored.partition)
    add_header(out, "Eventd-Partition", uint64_t{*stored.partition});
  add_header(out, "Eventd-Count", uint64_t{stored.stored});
  if (stored.duplicates > 0)
    add_header(out, "Eventd-Duplicates", uint64_t{stored.duplicates});
  if (stored.due_ms != 0)
    add_header(out, "Eventd-Deliver-At", to_rfc3339(stored.due_ms));
  if (stored.replaced)
    add_header(out, "Eventd-Replaced", uint64_t{*stored.replaced});
  return asked.plain ? finish_plain(session, out, *asked.plain, stored)
                     : session.finish({});
}

failure with_advice_to_create(failure why, std::string_view key) {
  auto log = actors::named_by(actors::kind_role::log, key);
  if (why == ec::not_found && log.kind
      && (log.kind->name == "Channel" || log.kind->name == "Broker"))
    why.detail
      += fmt::format("; create it with 'eventctl create {} {}/{}'",
                     log.kind->singular(), log.namespace_name, log.name);
  if (why == ec::not_found && log.kind && log.kind->name == "Channel")
    why.detail += fmt::format(". A Broker is at /{0}/brokers/{1}, and a Queue "
                              "at /{0}/queues/{1}",
                              log.namespace_name, log.name);
  return why;
}

/// Returns the route of the channel, or answers the request with an error.
task<result<channel_route>> require_channel(http_session& session) {
  auto found = co_await find_owner<channel_route>(
    [&] { return session.bus().look_up(session.request().key); });
  if (!found)
    co_await session.fail(
      with_advice_to_create(found.error(), session.request().key));
  co_return found;
}

/// Counts a publish that was answered before it reached the bus.
void count_refusal(http_session& session, const failure& why) {
  trace_refusal(session.request().key, session.fields(), why);
  if (const auto* route = session.bus().known(session.request().key))
    route->counts->count(session.status());
}

task<result<actors::append_result>>
store_for_later(http_session& session,
                std::span<const cloudevents::field> fields,
                std::string_view body, actors::delivery_time when) {
  auto key = session.request().key;
  if (when.replaces)
    EVENTD_CO_TRY(session.caller()->check(access::on_events("delete", key)));
  later_options later{when,
                      [&session] { return session.has_client_hung_up(); }};
  co_return co_await session.bus().publish(
    key, fields, body, {.when = &later, .sender = session.caller().get()});
}

/// The copy of an event may be as large as an AMQP message can be.
size_t publish_bytes_max(http_session& session) {
  const auto& bounds = session.bounds();
  return prefers(session.header_list("prefer"), "large-event")
           ? std::max(bounds.body_bytes_max, bounds.amqp_message_bytes_max)
           : bounds.body_bytes_max;
}

/// Returns null for a CloudEvent, which ignores its query. But a delay there is
/// refused, because the event would otherwise be delivered at once.
result<std::unique_ptr<plain_event>>
read_publish_query(http_session& session,
                   std::span<const cloudevents::field> fields) {
  const auto& request = session.request();
  for (auto query = request.query; !query.empty();) {
    auto parameter = take_word(query, '&');
    auto name = ascii::lower(take_word(parameter, '='));
    std::erase_if(name, [](char c) { return c == '-' || c == '_'; });
    if (name == "delay" || name == "deliverat" || name == "eventddelay"
        || name == "eventddeliverat")
      return failure{ec::invalid_request,
                     "a delay is not a parameter: send the header Eventd-Delay "
                     "or Eventd-Deliver-At",
                     name};
  }
  // The key of a flow names its first channel, which the sender does not know.
  auto is_flow = request.kind && request.kind->role != actors::kind_role::log;
  auto receiver = is_flow ? fmt::format("{}/{}/{}", request.namespace_name,
                                        request.resource, request.name)
                          : std::string{request.key};
  return plain_event::read(receiver, request.query, fields);
}

result<void> check_condition(http_session& session,
                             const publish_request& asked) {
  // Its outcome tells of the events in the channel.
  EVENTD_TRY(
    session.caller()->check(access::on_events("get", session.request().key)));
  if (asked.when)
    return delayed_with_condition();
  if (asked.plain && !asked.plain->has_given_id())
    return failure{ec::invalid_request,
                   "a conditional publish needs the parameter id or the header "
                   "Idempotency-Key, so that eventd can recognise a retry",
                   "id"};
  return {};
}

result<void> read_publish(http_session& session, publish_request& asked) {
  auto when = EVENTD_TRY(delivery_time_of(asked.fields));
  asked.when = when;
  auto condition = EVENTD_TRY(condition_of(asked.fields));
  asked.condition = std::move(condition);
  if (asked.condition)
    asked.fields = asked.condition->other_fields;
  if (!session.request().query.empty()) {
    auto plain = EVENTD_TRY(read_publish_query(session, asked.fields));
    asked.plain = std::move(plain);
  }
  // With another time, the retry of a delayed event would be a new timer.
  if (asked.plain && !asked.when)
    asked.plain->set_time(wall_ms());
  if (asked.plain)
    asked.fields = asked.plain->fields();
  return asked.condition ? check_condition(session, asked) : result<void>{};
}

task<> store_events(http_session& session) {
  auto& on = session.bus();
  auto& shared = session.shared();
  auto key = session.request().key;
  auto begin_us = shared.mono_us();
  // A client that waits for `100 Continue` hears of a missing channel first.
  if (!on.known(key)) {
    auto found = co_await require_channel(session);
    if (!found)
      co_return count_refusal(session, found.error());
  }
  auto bytes_max = shared.options.bounds.body_bytes_max;
  result<std::string_view> body;
  if (session.has_whole_body())
    body = session.take_body(bytes_max);
  else
    body = co_await session.read_body(publish_bytes_max(session));
  publish_request asked{session.fields()};
  auto ok = read_publish(session, asked);
  if (body && !ok) {
    co_await session.fail(ok.error());
    count_refusal(session, ok.error());
  } else if (body) {
    if (asked.plain)
      asked.plain->look_at(*body);
    publish_options options{
      .condition = asked.condition ? &asked.condition->condition : nullptr,
      .sender = session.caller().get()};
    auto storing
      = asked.when ? store_for_later(session, asked.fields, *body, *asked.when)
                   : on.publish(key, asked.fields, *body, options);
    auto stored = co_await std::move(storing);
    if (stored)
      co_await answer_stored(session, *stored, asked);
    else
      co_await session.fail(stored.error());
  } else {
    co_await session.fail_as_node(body.error());
    count_refusal(session, body.error());
  }
  auto took_us = shared.mono_us() - begin_us;
  shared.publishes.duration.record(
    static_cast<uint64_t>(std::max<int64_t>(took_us, 0)));
}

task<> shake_hands(http_session& session) {
  auto found = co_await require_channel(session);
  if (!found)
    co_return;
  auto& out = session.begin(200);
  add_header(out, "Allow", "POST, OPTIONS");
  add_header(out, "Eventd-Amqp", "keep");
  // CloudEvents HTTP webhook 4.2: naming the origin grants it permission.
  if (auto origin = session.header("webhook-request-origin"); !origin.empty()) {
    add_header(out, "WebHook-Allowed-Origin", origin);
    add_header(out, "WebHook-Allowed-Rate", "*");
  }
  co_await session.finish({});
}

} // namespace

/// This is not a coroutine, because each publish would pay for its frame.
task<> handle_events(http_session& session) {
  return session.method() == "OPTIONS" ? shake_hands(session)
                                       : store_events(session);
}

task<> handle_no_channel(http_session& session) {
  const auto& services = session.protocol().services;
  return session.fail(
    {ec::invalid_request,
     "a Broker takes events at /{namespace}/brokers/{name}, and "
     "a channel takes events at /{namespace}/{name}, or at "
     "/ with a host that names it"
       + services.hint_about(session.host())});
}

} // namespace eventd::runtime
