// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/transform_relay.hpp"

#include <algorithm>
#include <utility>

#include "actors/base/errors/released_texts.hpp"
#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/base/protocol/workloads.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/source/event_text.hpp"
#include "actors/subscription/held_delivery.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// Counts the transforms that an event has passed since its last channel.
constexpr std::string_view depth_header = "eventd-transforms";

/// No sender repeats an attempt with this status.
constexpr int32_t unprocessable = 422;

delivery_outcome refused_by_transform(const transform_order& order,
                                      const std::string& why) {
  delivery_outcome made;
  made.status = unprocessable;
  made.hints.reason = attempt_reason::transform;
  made.error = made.body = std::string{transform_error} + order.namespace_name
                           + '/' + order.name + ": " + why;
  return made;
}

/// Returns why the program has wrapped its result, or "" if that is an event.
std::string_view flaw_of_result(const event_batch& result) {
  if (result.empty() || result[0].type() != plain_type)
    return {};
  auto flaw = result[0].find("flaw");
  return flaw ? flaw->value : "";
}

event_batch wrapped_answer(std::string body) {
  source_event wrapper{"0", "eventd", std::string{plain_type}};
  wrapper.kind = data_kind::binary;
  wrapper.data = std::move(body);
  return to_batch({&wrapper, 1}, {}, "");
}

/// Turns a plain result into a plain answer. It keeps its `reply_error`, so a
/// sender that needs an event fails.
void unwrap_result(delivery_outcome& made) {
  auto wrapper = std::exchange(made.reply, {});
  auto type = wrapper[0].find("contenttype");
  made.headers.emplace_back(plain_answer_note,
                            type ? type->value : "application/json");
  made.body = wrapper[0].data();
}

/// The sink has done its work, so only a sender that needs a reply fails.
delivery_outcome without_reply(int32_t status, std::string why) {
  delivery_outcome outcome;
  outcome.status = status;
  outcome.reply_error = std::move(why);
  return outcome;
}

/// The CHANNEL SENDER decides for channels, because only it knows for sure
/// whether a URL leads to one.
bool takes_only_events(const resolved_destination& to) {
  const auto* served = std::get_if<served_host>(&to);
  return served ? served->is_job
                : std::holds_alternative<group_destination>(to);
}

bool is_held(const delivery_request& request) {
  return !header_value(request.headers, hold_note).empty();
}

} // namespace

void transform_relay::deliver(const transform_order& order, delivery_request x,
                              handler then) {
  // The event waits, and uses up no attempt.
  if (order.sink && !order.sink->ok())
    return then(failure{ec::unreachable,
                        "the sink of EventTransform " + order.name
                          + " has no address; see its status",
                        because{workload_is_broken}});
  auto end_ms = out_.now_ms() + x.timeout_ms;
  auto work
    = std::make_shared<job>(job{order, std::move(x), std::move(then), end_ms});
  auto first = request_for(*work, work->given.event);
  if (work->given.error) {
    first.leg = delivery_leg::dead_letter;
    first.error = work->given.error;
  }
  first.target = "http://transform/";
  evaluate(work, std::move(first), [this, work](result<delivery_outcome> made) {
    if (made && !made->reply.empty() && work->order.sink)
      send_on(work, std::move(*made));
    else if (made && !made->reply_error.empty())
      work->then(refused_by_transform(work->order, made->reply_error));
    else if (made && made->status / 100 == 2 && is_held(work->given))
      work->then(hold_delivery({}));
    else
      work->then(std::move(made));
  });
}

/// It has none of the sender's Secrets.
delivery_request transform_relay::request_for(const job& x,
                                              event_batch event) const {
  delivery_request made;
  made.namespace_name = x.order.namespace_name;
  made.event = std::move(event);
  made.timeout_ms = std::max<int64_t>(x.end_ms - out_.now_ms(), 1);
  return made;
}

void transform_relay::evaluate(const job_ptr& x, delivery_request what,
                               handler then) const {
  what.format = delivery_format::structured;
  out_.to_instance(what, [this, x, what, then = std::move(then)](auto made) {
    if (made && made->status == 200 && made->reply.empty())
      return evaluate_as_plain(
        x, what, "its result is not a valid event: " + made->reply_error, then);
    if (made && made->status == unprocessable)
      made = refused_by_transform(x->order, made->body);
    else if (made)
      made->reply_error = flaw_of_result(made->reply);
    then(std::move(made));
  });
}

/// The program does not know all rules for events. So JSON for a web API can
/// look like one to it, if that has the fields id, source and type.
void transform_relay::evaluate_as_plain(const job_ptr& x, delivery_request what,
                                        const std::string& flaw,
                                        handler then) const {
  what.target += "?plain";
  out_.to_instance(
    std::move(what), [x, flaw, then = std::move(then)](auto made) {
      if (made && !flaw_of_result(made->reply).empty())
        made->reply_error = flaw;
      else if (made && (made->status == 200 || made->status == unprocessable))
        made = refused_by_transform(x->order, flaw);
      then(std::move(made));
    });
}

/// For duplicates, loops and the trace, the new event counts as a reply.
void transform_relay::inherit(const job& x, delivery_outcome& made) {
  auto inherited = x.given.leg == delivery_leg::reply
                     ? header_list{}
                     : headers_for_reply(x.given.event[0]);
  for (const auto& header : x.given.headers)
    if (header.first != depth_header && !header.first.starts_with(note_prefix))
      inherited.push_back(header);
  lineages_.mark(x.order.uid, inherited, made);
}

void transform_relay::send_on(const job_ptr& x, delivery_outcome made) {
  const auto& given = x->given;
  auto depth
    = parse_number(header_value(given.headers, depth_header)).value_or(0) + 1;
  if (depth > transforms_in_row_max)
    return x->then(refused_by_transform(
      x->order, "the event has passed " + std::to_string(transforms_in_row_max)
                  + " transforms in a row; do their sinks form a loop?"));
  inherit(*x, made);
  auto next = request_for(*x, std::move(made.reply));
  next.target = x->order.sink.value_or(resolution{}).uri;
  next.ca = x->order.ca;
  next.format = given.format;
  next.headers = std::move(made.headers);
  next.to = out_.router.resolve(next.namespace_name, next.target);
  // A transform in another namespace must not choose who gets the Secrets.
  if (given.namespace_name == next.namespace_name
      && !std::holds_alternative<group_destination>(next.to)) {
    next.secrets = given.secrets;
    next.signed_id = given.signed_id;
  }
  // The first step after a channel names the cause for all, because the events
  // between them may differ in each attempt.
  if (depth == 1 && header_value(given.headers, has_cause_note).empty()
      && (is_transform(next.to)
          || !keeps_identity(next.event[0], given.event[0])
          || header_value(given.headers, cause_header).empty()))
    add_cause(next.headers, given.event[0], x->order.uid);
  if (!made.reply_error.empty()) {
    auto refusal = refused_by_transform(x->order, made.reply_error);
    if (takes_only_events(next.to))
      return x->then(std::move(refusal));
    next.headers.emplace_back(plain_result_note, refusal.error);
    next.format = delivery_format::binary; // An older node sends the same body.
  }
  if (!x->order.discards_reply
      && (x->order.changes_reply
          || !header_value(given.headers, any_answer_note).empty()))
    next.headers.emplace_back(any_answer_note, "1");
  if (is_transform(next.to))
    next.headers.emplace_back(depth_header, std::to_string(depth));
  // On the other leg, a server is told that it may reply.
  if (is_transform(next.to) || x->order.discards_reply
      || std::holds_alternative<channel_destination>(next.to))
    next.leg = delivery_leg::reply;
  send_or_hold(x, std::move(next));
}

/// A batch gets no replies, so a held event skips the expressions for them.
void transform_relay::send_or_hold(const job_ptr& x,
                                   delivery_request next) const {
  if (!is_held(x->given))
    return out_.to_sink(std::move(next), [this, x](auto answer) {
      take_reply(x, std::move(answer));
    });
  std::erase_if(next.headers,
                [](const auto& y) { return y.first == any_answer_note; });
  if (!is_transform(next.to))
    return x->then(hold_delivery(std::move(next)));
  next.headers.emplace_back(hold_note, "1");
  out_.to_sink(std::move(next), x->then);
}

void transform_relay::take_reply(const job_ptr& x,
                                 result<delivery_outcome> answer) const {
  if (!answer)
    return x->then(std::move(answer));
  if (answer->status == 0)
    answer->error = "at its sink: " + answer->error;
  if (x->order.discards_reply) {
    answer->reply = {};
    answer->reply_error.clear();
    std::erase_if(answer->headers,
                  [](const auto& y) { return y.first == plain_answer_note; });
  }
  auto is_plain = !header_value(answer->headers, plain_answer_note).empty();
  if (x->order.changes_reply
      && ((is_plain && !answer->body.empty()) || !answer->reply.empty()))
    change_reply(x, std::move(*answer));
  else
    x->then(std::move(answer));
}

void transform_relay::change_reply(const job_ptr& x,
                                   delivery_outcome answer) const {
  auto last = request_for(*x, answer.reply.empty() ? wrapped_answer(answer.body)
                                                   : answer.reply);
  last.target = "http://transform/reply";
  evaluate(x, std::move(last), [x, answer = std::move(answer)](auto made) {
    if (made && made->status == 204) // This revision has no such expression.
      made = answer;
    else if (made && !made->reply.empty() && !made->reply_error.empty())
      unwrap_result(*made);
    else if (made && made->status == unprocessable && answer.reply.empty()
             && header_value(x->given.headers, any_answer_note).empty())
      made = without_reply(answer.status, made->error);
    x->then(std::move(made));
  });
}

} // namespace eventd::actors
