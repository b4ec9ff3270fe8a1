// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/server_message.hpp"

#include <array>
#include <charconv>

#include "actors/base/tracing/trace_context.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/base/net/status.hpp"
#include "runtime/gateway/bus/call_text.hpp"
#include "runtime/gateway/bus/problem.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

std::string delivery_message(const message_tag& tag,
                             const actors::group_job& x) {
  actors::delivery_request dead;
  dead.leg = actors::delivery_leg::dead_letter;
  if (x.error.code != 0)
    dead.error = x.error;
  std::string event;
  cloudevents::append_json(event, x.event[0], extra_attributes_of(dead));
  server_message out{"event", tag};
  out.string("delivery", x.token)
    .number("timeoutMs", std::max<int64_t>(x.timeout_ms, 0));
  const auto& from = x.origin;
  if (std::string_view sender = from.subscription; !sender.empty())
    out.string("subscription", take_word(sender, '#'))
      .string("epoch", std::to_string(from.epoch.value))
      .number("offset", from.offset.value)
      .number("attempt", from.attempt)
      .string("job", actors::job_name(from, x.event[0]));
  if (from.fence != 0)
    out.number("fence", from.fence);
  auto trace = actors::trace_of(x.event[0]);
  return out.string("traceparent", trace.parent)
    .string("tracestate", trace.state)
    .raw("event", event)
    .end();
}

} // namespace

server_message::server_message(std::string_view op, const message_tag& tag) {
  text_.reserve(256);
  string("op", op);
  if (tag.sid)
    number("sid", *tag.sid);
  if (tag.id)
    number("id", *tag.id);
}

server_message& server_message::string(std::string_view name,
                                       std::string_view value) {
  out_.string_if_set(name, value);
  return *this;
}

[[gnu::flatten]] server_message& server_message::number(std::string_view name,
                                                        uint64_t value) {
  std::array<char, 20> digits{};
  auto* last = std::to_chars(digits.begin(), digits.end(), value).ptr;
  text_.append(",\"").append(name).append("\":"); // `op` always comes first.
  text_ += std::string_view{digits.data(), last};
  return *this;
}

server_message& server_message::raw(std::string_view name,
                                    std::string_view json) {
  out_.raw(name, json);
  return *this;
}

server_message& server_message::partition(std::optional<uint32_t> x) {
  return x ? number("partition", *x) : *this;
}

server_message& server_message::account(const read_account& x) {
  if (x.removed > 0)
    number("removed", x.removed);
  if (x.filter_errors > 0)
    number("filterErrors", x.filter_errors);
  return string("filterError", x.filter_error);
}

server_message& server_message::data(const actors::call_body& x) {
  write_body(out_, "data", x);
  return *this;
}

std::string server_message::end(std::string_view more) {
  if (more.empty())
    out_.close();
  else
    out_.close_with(more);
  return std::move(text_);
}

std::string error_message(const message_tag& tag, const failure& why,
                          bool ends_stream) {
  server_message out{"error", tag};
  if (ends_stream)
    out.raw("ended", "true");
  return out.end(problem_json(why, http_status(why.code)));
}

std::string event_message(const message_tag& tag, const feed_place& at,
                          std::string_view json) {
  return server_message{"event", tag}
    .partition(at.partition)
    .number("offset", at.next.value)
    .raw("event", json)
    .end();
}

std::string published_message(const message_tag& tag,
                              const actors::append_result& x) {
  server_message out{"published", tag};
  if (x.has_offset && x.stored + x.duplicates > 0)
    out.number("offset", x.first.value);
  if (x.due_ms != 0)
    out.number("deliverAt", static_cast<uint64_t>(x.due_ms));
  if (x.replaced)
    out.number("replaced", *x.replaced);
  return out.partition(x.partition)
    .number("count", x.stored)
    .number("duplicates", x.duplicates)
    .end();
}

std::string job_message(const message_tag& tag, const actors::group_job& x,
                        int64_t wall_ms) {
  if (x.kind == actors::job_kind::event)
    return delivery_message(tag, x);
  if (x.kind == actors::job_kind::cancel)
    return server_message{"cancel", tag}.string("call", x.token).end();
  server_message out{"call", tag};
  out.string("call", x.token)
    .number("timeoutMs", x.timeout_ms)
    .number("deadline", wall_ms + x.timeout_ms);
  out.string("method", x.body().method);
  if (x.origin.fence != 0)
    out.number("fence", x.origin.fence);
  if (x.is_kept)
    out.raw("kept", "true");
  if (x.kept != 0)
    out.number("keptNumber", x.kept);
  return out.data(x.body()).end();
}

std::string result_message(const message_tag& tag, actors::call_view x) {
  auto outcome = outcome_of(std::move(x));
  if (outcome.is_problem)
    return server_message{"error", tag}.end(outcome.body.bytes);
  return server_message{"result", tag}
    .string("member", outcome.member)
    .number("status", outcome.status)
    .data(outcome.body)
    .end();
}

} // namespace eventd::runtime
