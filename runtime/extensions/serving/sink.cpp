// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Takes the events that an instance posts to its K_SINK, and those that a
// client posts to an EventTransform.

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/subscription/held_delivery.hpp"
#include "actors/subscription/inheritance.hpp"
#include "runtime/extensions/serving/routes.hpp"
#include "runtime/gateway/bus/condition.hpp"
#include "runtime/gateway/bus/delivery_time.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// The results of a batch wait in memory until all are there. Together they may
/// be this large, or as large as a request body if that is more. Past it: 413.
constexpr size_t batch_results_bytes_max = size_t{8} << 20;

/// Refuses what only a log can do for a publisher.
result<void> check_sink_fields(std::span<const cloudevents::field> fields) {
  if (auto when = delivery_time_of(fields); !when || *when)
    return failure{ec::invalid_request,
                   "only a Channel or Broker supports delayed events; publish "
                   "them to its own address"};
  if (auto condition = condition_of(fields); !condition || *condition)
    return failure{ec::invalid_request,
                   "only a Channel or Broker supports conditional publishes; "
                   "publish to its own address"};
  return {};
}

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
  EVENTD_TRY(check_sink_fields(session.fields()));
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
/// @param rest says what has become of the others
task<> refuse_for_sink(http_session& session,
                       result<actors::delivery_outcome> outcome,
                       std::string where, std::string rest = {}) {
  failure why
    = outcome ? failure{ec::handler_error, outcome->error} : outcome.error();
  auto is_own = is_for_transform(session);
  why.detail = (is_own ? where + " has failed: "
                       : "the sink has not taken " + where + ": ")
               + why.detail + rest;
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

task<result<actors::delivery_outcome>>
send_for_sink(http_session& session, actors::delivery_request request) {
  const auto& running = session.protocol().services.running;
  auto max_wait_ms
    = running && running->find_url(request.target, request.namespace_name)
        ? limits::cold_start_ms_max
        : limits::owner_patience_ms;
  return session.bus().send_event(std::move(request), max_wait_ms, [&session] {
    return session.has_client_left();
  });
}

bool was_taken(const result<actors::delivery_outcome>& outcome) {
  return outcome && outcome->status / 100 == 2;
}

/// Takes the events of one request to their sink, in their order. Transforms
/// evaluate all of them first, and a channel gets them in one append.
class sink_batch {
public:
  sink_batch(http_session& session, const access::sink_grant& grant,
             const event_batch& events)
    : session_(session), grant_(grant), events_(events) {}

  task<> run() {
    auto is_done = co_await prepare();
    if (is_done)
      is_done = co_await append_together();
    if (is_done)
      is_done = co_await send_singly();
    if (!is_done)
      co_return;
    session_.begin(202);
    co_await session_.finish({});
  }

private:
  // Each step returns false if it has refused the request.

  task<bool> prepare() {
    auto has_transform
      = actors::is_transform(resolve(grant_.namespace_name, grant_.target));
    for (size_t i = 0; i < events_.size(); ++i) {
      auto request = delivery_to_sink(grant_, events_.slice(i, i + 1));
      if (!has_transform) {
        deliveries_.push_back(std::move(request));
        positions_.push_back(i);
        continue;
      }
      request.headers.emplace_back(actors::hold_note, "1");
      auto outcome = co_await send_for_sink(session_, std::move(request));
      if (!was_taken(outcome))
        co_return co_await refuse(std::move(outcome), name_of(i));
      if (auto kept = keep(i, std::move(*outcome)); !kept)
        co_return co_await refuse(kept.error(), "the batch");
    }
    co_return true;
  }

  result<void> keep(size_t position, actors::delivery_outcome outcome) {
    auto next = actors::held_delivery(std::move(outcome));
    passed_ += next ? 0 : 1;
    if (!next || next->target.empty())
      return {};
    if (!deliveries_.empty()) {
      const auto& first = deliveries_.front();
      if (next->target != first.target
          || next->namespace_name != first.namespace_name)
        return failure{ec::not_ready, "the transform's sink has just changed"};
      next->ca = first.ca; // One copy is enough.
    }
    bytes_ += next->event.records().size();
    auto bytes_max
      = std::max(batch_results_bytes_max, session_.bounds().body_bytes_max);
    if (bytes_ > bytes_max)
      return failure{ec::payload_too_large,
                     fmt::format("its results have more than {} MiB; send "
                                 "fewer events at once",
                                 bytes_max >> 20U)};
    // As for other requests, a large one must not fill a small pool.
    auto pool_bytes = memory_.budget().bytes_max();
    if (!memory_.set(std::min(bytes_, pool_bytes / 4), pool_bytes / 2))
      return failure{ec::overloaded, "there is no memory for its results"};
    deliveries_.push_back(std::move(*next));
    positions_.push_back(position);
    return {};
  }

  task<bool> append_together() {
    if (deliveries_.size() < 2
        || !std::holds_alternative<actors::channel_destination>(
          resolve(deliveries_[0].namespace_name, deliveries_[0].target)))
      co_return true;
    memory_.set(0); // The bus counts it from here on.
    auto joined = actors::join_deliveries(deliveries_);
    if (!joined)
      co_return co_await refuse(joined.error(), "the batch");
    auto outcome = co_await send_for_sink(session_, std::move(*joined));
    if (!outcome && outcome.error().reason == actors::not_our_channel)
      co_return true;
    if (!was_taken(outcome)) {
      // After a timeout, nobody knows whether the batch was stored.
      co_await refuse_for_sink(session_, std::move(outcome), "the batch");
      co_return false;
    }
    deliveries_.clear();
    co_return true;
  }

  task<bool> send_singly() {
    for (size_t i = 0; i < deliveries_.size(); ++i, ++passed_) {
      auto outcome
        = co_await send_for_sink(session_, std::move(deliveries_[i]));
      if (!was_taken(outcome))
        co_return co_await refuse(std::move(outcome), name_of(positions_[i]));
    }
    co_return true;
  }

  task<bool> refuse(result<actors::delivery_outcome> outcome,
                    std::string where) {
    std::string rest = "; no event was passed on before that";
    if (passed_ > 0)
      rest = fmt::format("; {} passed on before that",
                         passed_ == 1 ? "1 event was"
                                      : fmt::format("{} events were", passed_));
    co_await refuse_for_sink(session_, std::move(outcome), std::move(where),
                             std::move(rest));
    co_return false;
  }

  actors::resolved_destination resolve(std::string_view sender,
                                       std::string_view target) const {
    return session_.shared().wiring.router.resolve(sender, target);
  }

  std::string name_of(size_t position) const {
    return fmt::format("event {} of {}", position + 1, events_.size());
  }

  http_session& session_;
  const access::sink_grant& grant_;
  const event_batch& events_;
  std::vector<actors::delivery_request> deliveries_;
  std::vector<size_t> positions_; ///< Of each delivery's event in the batch.
  size_t bytes_ = 0;              ///< Of the results.
  byte_budget::charge memory_{
    session_.shared().budget(memory_pool::service_requests)};
  size_t passed_ = 0; ///< Events that the sink has taken.
};

task<> pass_to_sink(http_session& session, const access::sink_grant& grant,
                    const event_batch& events) {
  if (events.size() != 1) {
    sink_batch batch{session, grant, events};
    co_return co_await batch.run();
  }
  auto request = delivery_to_sink(grant, events);
  if (is_for_transform(session))
    request.headers.emplace_back(actors::any_answer_note, "1");
  auto outcome = co_await send_for_sink(session, std::move(request));
  if (was_taken(outcome))
    co_return co_await answer_for_sink(session, *outcome);
  co_await refuse_for_sink(session, std::move(outcome), "the event");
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
  if (auto ok = check_sink_fields(fields); !ok)
    co_return co_await session.fail(ok.error());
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
