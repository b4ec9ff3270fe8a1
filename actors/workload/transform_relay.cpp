// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/workload/transform_relay.hpp"

#include <algorithm>

#include "actors/channel/lineage.hpp"
#include "actors/protocol/workloads.hpp"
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
  made.error = made.body = std::string{transform_error} + order.namespace_name
                           + '/' + order.name + ": " + why;
  return made;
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
  out_.to_instance(std::move(what), [x, then = std::move(then)](auto made) {
    if (made && made->status == unprocessable)
      made = refused_by_transform(x->order, made->body);
    else if (made && made->status == 200 && made->reply.empty())
      made = refused_by_transform(x->order, "its result is not a valid event: "
                                              + made->reply_error);
    then(std::move(made));
  });
}

/// For duplicates, loops and the trace, the new event counts as a reply.
void transform_relay::send_on(const job_ptr& x, delivery_outcome made) {
  const auto& given = x->given;
  auto depth
    = parse_number(header_value(given.headers, depth_header)).value_or(0) + 1;
  if (depth > transforms_in_row_max)
    return x->then(refused_by_transform(
      x->order, "the event has passed " + std::to_string(transforms_in_row_max)
                  + " transforms in a row; do their sinks form a loop?"));
  auto inherited = given.leg == delivery_leg::reply
                     ? header_list{}
                     : headers_for_reply(given.event[0]);
  for (const auto& header : given.headers)
    if (header.first != depth_header)
      inherited.push_back(header);
  lineages_.mark(x->order.uid, inherited, made, given.event);
  auto next = request_for(*x, std::move(made.reply));
  next.target = x->order.sink.value_or(resolution{}).uri;
  next.ca = x->order.ca;
  next.format = given.format;
  next.headers = std::move(made.headers);
  next.to = out_.router.resolve(next.namespace_name, next.target);
  if (is_transform(next.to))
    next.headers.emplace_back(depth_header, std::to_string(depth));
  // On the other leg, a server is told that it may reply.
  if (is_transform(next.to) || x->order.discards_reply
      || std::holds_alternative<channel_destination>(next.to))
    next.leg = delivery_leg::reply;
  out_.to_sink(std::move(next),
               [this, x](auto answer) { take_reply(x, std::move(answer)); });
}

void transform_relay::take_reply(const job_ptr& x,
                                 result<delivery_outcome> answer) const {
  if (answer && answer->status == 0)
    answer->error = "at its sink: " + answer->error;
  if (answer && x->order.discards_reply) {
    answer->reply = {};
    answer->reply_error.clear();
  }
  if (!answer || answer->reply.empty() || !x->order.changes_reply)
    return x->then(std::move(answer));
  auto last = request_for(*x, std::move(answer->reply));
  last.target = "http://transform/reply";
  evaluate(x, std::move(last), x->then);
}

} // namespace eventd::actors
