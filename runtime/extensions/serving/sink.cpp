// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Takes the events that an instance posts to its K_SINK, and those that a
// client posts to an EventTransform.

#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/subscription/inheritance.hpp"
#include "runtime/extensions/serving/routes.hpp"
#include "runtime/gateway/bus/delivery_time.hpp"
#include "runtime/gateway/http/http_session.hpp"

namespace eventd::runtime {

namespace {

/// Notes a refusal in the audit log, and returns it.
failure noted_at_sink(http_session& session, failure why) {
  session.shared().authority.refused(
    {.what = {.verb = "create", .path = sink_path},
     .from = session.caller()->address(),
     .reason = why.detail});
  return why;
}

/// Returns what the token in the URL allows.
result<access::sink_grant> grant_of_sink(http_session& session) {
  auto& shared = session.shared();
  // The program may send an `Authorization` of its own, which is ignored.
  auto shown = access::read_credentials({}, session.request().query);
  auto grant = shown ? shared.sinks.verify(shown->token()) : std::nullopt;
  if (grant)
    return std::move(*grant);
  return noted_at_sink(session,
                       {ec::forbidden,
                        "this URL is not a K_SINK that this node has given out "
                        "since it started"});
}

/// Counts the request, and returns its events. The instances of a namespace
/// share one rate limit.
result<event_batch> events_for_sink(http_session& session,
                                    const access::sink_grant& grant,
                                    std::string_view body) {
  auto& node = session.shared();
  auto& rates = node.authority.rates;
  auto name = "system:sink:" + grant.namespace_name;
  auto now_s = static_cast<double>(node.mono_us()) / 1e6;
  if (rates.is_on() && !rates.admit(name, body.size(), now_s))
    return noted_at_sink(
      session,
      {ec::overloaded, name + " has reached the rate limit for each identity"});
  return cloudevents::parse_request(session.fields(), body, node.event_bounds);
}

/// Returns the request that a SOURCE would make for this event.
actors::delivery_request delivery_to_sink(const access::sink_grant& grant,
                                          event_batch event) {
  actors::delivery_request made;
  made.namespace_name = grant.namespace_name;
  made.target = grant.target;
  made.leg = actors::delivery_leg::reply;
  made.event = std::move(event);
  for (const auto& header : made.event[0].headers())
    made.headers.emplace_back(header.name, header.value);
  return made;
}

bool is_for_transform(http_session& session) {
  return session.request().resource == "eventtransforms";
}

/// @param where names the event if there were several
task<> refuse_for_sink(http_session& session,
                       result<actors::delivery_outcome> outcome,
                       std::string where) {
  failure why
    = outcome ? failure{ec::handler_error, outcome->error} : outcome.error();
  auto is_own = is_for_transform(session);
  why.detail = (is_own ? where + " has failed: "
                       : "the sink has not taken " + where + ": ")
               + why.detail;
  if (!outcome)
    co_return co_await session.fail_as_node(why);
  // A redirect is not followed, and means nothing without its Location.
  auto is_error = outcome->status >= 400 && outcome->status <= 599;
  auto status = is_error ? static_cast<unsigned>(outcome->status) : 502;
  co_await session.fail(why, status);
}

task<> answer_for_sink(http_session& session,
                       const actors::delivery_outcome& outcome) {
  auto& out = session.begin(static_cast<unsigned>(outcome.status));
  if (outcome.status == 204)
    co_return co_await session.finish_without_body();
  if (auto type
      = actors::header_value(outcome.headers, actors::plain_answer_note);
      !type.empty()) {
    add_header(out, "Content-Type", type);
    co_return co_await session.finish(outcome.body);
  }
  if (!actors::header_value(outcome.headers, actors::duplicate_note).empty())
    add_header(out, "Eventd-Duplicates", "1");
  cloudevents::message reply;
  if (outcome.reply.size() > 0)
    reply = cloudevents::to_binary(outcome.reply[0]);
  for (const auto& [name, value] : reply.headers)
    add_header(out, name, value);
  co_await session.finish(reply.body);
}

task<> pass_to_sink(http_session& session, const access::sink_grant& grant,
                    const event_batch& events) {
  if (auto when = delivery_time_of(session.fields()); !when || *when) {
    failure why{ec::invalid_request,
                "only a Channel or Broker supports delayed events; publish "
                "them to its own address"};
    co_return co_await session.fail(why);
  }
  const auto& running = session.protocol().services.running;
  auto max_wait_ms
    = running && running->find_url(grant.target, grant.namespace_name)
        ? limits::cold_start_ms_max
        : limits::owner_patience_ms;
  std::function<bool()> has_left = [&] { return session.has_client_left(); };
  auto count = events.size();
  // One at a time, so that a batch keeps its order.
  for (size_t i = 0; i < count; ++i) {
    auto request = delivery_to_sink(grant, events.slice(i, i + 1));
    if (count == 1 && is_for_transform(session))
      request.headers.emplace_back(actors::any_answer_note, "1");
    auto outcome = co_await session.bus().send_event(std::move(request),
                                                     max_wait_ms, has_left);
    if (!outcome || outcome->status / 100 != 2) {
      auto where = count == 1 ? std::string{"the event"}
                              : "event " + std::to_string(i + 1) + " of "
                                  + std::to_string(count);
      co_return co_await refuse_for_sink(session, std::move(outcome), where);
    }
    if (count == 1)
      co_return co_await answer_for_sink(session, *outcome);
  }
  session.begin(202);
  co_await session.finish({});
}

/// As in Knative, a transform also takes JSON that is no event. Its program
/// knows that by this type, and gives the expression only the data.
constexpr cloudevents::field plain_json_fields[]{
  {"ce-specversion", "1.0"},
  {"ce-id", "0"},
  {"ce-source", "eventd"},
  {"ce-type", actors::plain_type},
  {"content-type", "application/json"}};

} // namespace

task<> handle_sink(http_session& session) {
  auto& node = session.shared();
  auto grant = grant_of_sink(session);
  if (!grant)
    co_return co_await session.fail(grant.error());
  auto body = co_await session.read_body(node.options.bounds.body_bytes_max);
  if (!body)
    co_return co_await session.fail_as_node(body.error());
  auto events = events_for_sink(session, *grant, *body);
  if (!events)
    co_return co_await session.fail(events.error());
  co_await pass_to_sink(session, *grant, *events);
}

task<> handle_transform(http_session& session) {
  if (session.method() != "POST") {
    failure why{ec::method_not_allowed, "an EventTransform takes only POST"};
    co_return co_await session.fail(why, 0, "Allow: POST\r\n");
  }
  auto body = co_await session.read_body(session.bounds().body_bytes_max);
  if (!body)
    co_return co_await session.fail_as_node(body.error());
  std::span<const cloudevents::field> fields = session.fields();
  if (!cloudevents::says_event(fields) && !cloudevents::has_attributes(fields))
    fields = plain_json_fields;
  auto events
    = cloudevents::parse_request(fields, *body, session.shared().event_bounds);
  if (!events)
    co_return co_await session.fail(events.error());
  access::sink_grant grant;
  grant.namespace_name = session.request().namespace_name;
  grant.target
    = "http://"
      + std::string{session.protocol().services.name_in(session.target_host())}
      + ".svc";
  co_await pass_to_sink(session, grant, *events);
}

} // namespace eventd::runtime
