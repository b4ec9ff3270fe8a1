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
                             const actors::group_job& job) {
  actors::delivery_request dead;
  dead.leg = actors::delivery_leg::dead_letter;
  if (job.error.code != 0)
    dead.error = job.error;
  std::string event;
  cloudevents::append_json(event, job.event[0], extra_attributes_of(dead));
  server_message out{"event", tag};
  out.string("delivery", job.token)
    .number("timeoutMs", std::max<int64_t>(job.timeout_ms, 0));
  const auto& from = job.origin;
  if (std::string_view sender = from.subscription; !sender.empty())
    out.string("subscription", take_word(sender, '#'))
      .string("epoch", std::to_string(from.epoch.value))
      .number("offset", from.offset.value)
      .number("attempt", from.attempt)
      .string("job", actors::job_name(from, job.event[0]));
  if (from.partition)
    out.number("partition", *from.partition);
  if (from.fence != 0)
    out.number("fence", from.fence);
  auto trace = actors::trace_of(job.event[0]);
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

server_message& server_message::partition(std::optional<uint32_t> index) {
  return index ? number("partition", *index) : *this;
}

server_message& server_message::account(const read_account& omitted) {
  if (omitted.removed > 0)
    number("removed", omitted.removed);
  if (omitted.erased > 0)
    number("erased", omitted.erased);
  if (omitted.filter_errors > 0)
    number("filterErrors", omitted.filter_errors);
  return string("filterError", omitted.filter_error);
}

server_message& server_message::data(const actors::call_body& body) {
  write_body(out_, "data", body);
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
                              const actors::append_result& appended) {
  server_message out{"published", tag};
  if (appended.has_offset && appended.stored + appended.duplicates > 0)
    out.number("offset", appended.first.value);
  if (appended.due_ms != 0)
    out.number("deliverAt", static_cast<uint64_t>(appended.due_ms));
  if (appended.replaced)
    out.number("replaced", *appended.replaced);
  return out.partition(appended.partition)
    .number("count", appended.stored)
    .number("duplicates", appended.duplicates)
    .end();
}

std::string job_message(const message_tag& tag, const actors::group_job& job,
                        int64_t wall_ms) {
  if (job.kind == actors::job_kind::event)
    return delivery_message(tag, job);
  if (job.kind == actors::job_kind::cancel)
    return server_message{"cancel", tag}.string("call", job.token).end();
  server_message out{"call", tag};
  out.string("call", job.token)
    .number("timeoutMs", job.timeout_ms)
    .number("deadline", wall_ms + job.timeout_ms);
  out.string("method", job.body().method);
  if (job.origin.fence != 0)
    out.number("fence", job.origin.fence);
  if (job.is_kept)
    out.raw("kept", "true");
  if (job.kept != 0)
    out.number("keptNumber", job.kept);
  return out.data(job.body()).end();
}

std::string result_message(const message_tag& tag, actors::call_view call) {
  auto outcome = outcome_of(std::move(call));
  if (outcome.is_problem)
    return server_message{"error", tag}.end(outcome.body.bytes);
  return server_message{"result", tag}
    .string("member", outcome.member)
    .number("status", outcome.status)
    .data(outcome.body)
    .end();
}

} // namespace eventd::runtime
