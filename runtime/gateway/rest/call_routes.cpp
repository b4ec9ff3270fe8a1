// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Calls and operations over HTTP.

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/gateway/bus/call_text.hpp"
#include "runtime/gateway/bus/open_call.hpp"
#include "runtime/gateway/http/event_stream.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/group_question.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace group_verb = actors::group_verb;

namespace {

task<result<void>> answer_outcome(http_session& session,
                                  const call_outcome& outcome,
                                  uint64_t kept_number = 0) {
  auto& out = session.begin(outcome.status);
  if (!outcome.body.type.empty())
    add_header(out, "Content-Type", outcome.body.type);
  if (!outcome.member.empty())
    add_header(out, "Eventd-Member", outcome.member);
  if (!outcome.body.method.empty())
    add_header(out, "Eventd-Method", outcome.body.method);
  if (kept_number != 0)
    add_header(out, "Eventd-Kept-Number", std::to_string(kept_number));
  // The body comes from a member. A browser must not run it as one of our
  // pages.
  add_header(out, "Content-Security-Policy", "sandbox");
  add_header(out, "X-Content-Type-Options", "nosniff");
  co_await session.finish(outcome.body.bytes);
  co_return result<void>{};
}

/// Sets `timeout_ms` and `is_operation` from the header `Prefer` (RFC 7240).
result<void> read_preferences(std::string_view prefer, group_verb::call& call) {
  using cloudevents::trimmed;
  while (!prefer.empty()) {
    auto item = prefer.substr(0, prefer.find_first_of(",;"));
    prefer.remove_prefix(std::min(item.size() + 1, prefer.size()));
    auto name = trimmed(item.substr(0, item.find('=')));
    call.is_operation
      = call.is_operation || ascii::iequals(name, "respond-async");
    if (!ascii::iequals(name, "wait"))
      continue;
    std::string value{trimmed(item.substr(item.find('=') + 1))};
    std::erase(value, '"');
    auto seconds = parse_number(value).value_or(0);
    if (seconds == 0 || seconds > call_ms_max / 1'000)
      return failure{ec::invalid_request,
                     "Prefer: wait must be a whole number of seconds from 1 to "
                       + std::to_string(call_ms_max / 1'000),
                     "prefer"};
    call.timeout_ms = seconds * 1'000;
  }
  return {};
}

task<result<void>> call_group(group_question& question) {
  auto& session = question.session;
  group_verb::call asked{
    {}, {question.member}, std::move(question.body), question.rule};
  asked.keeps = question.keeps;
  EVENTD_CO_TRY(read_preferences(session.header_list("prefer"), asked));
  asked.is_for_holder = question.is_for_holder;
  if (question.timeout_ms != 0)
    asked.timeout_ms = question.timeout_ms;
  else if (asked.timeout_ms == 0)
    asked.timeout_ms
      = asked.is_operation ? operation_ms_default : call_ms_default;
  EVENTD_CO_TRY(decode_json_body(asked.body));
  auto is_operation = asked.is_operation;
  const auto& group = question.group;
  open_call call{session.bus(), {group, std::move(asked)}};
  if (!is_operation)
    session.when_client_leaves([&call] { call.cancel(); });
  auto view = co_await call.run();
  session.when_client_leaves({});
  if (!view)
    co_return view.error();
  if (!is_operation || view->id.empty()) {
    auto outcome = outcome_of(std::move(*view));
    co_return co_await answer_outcome(session, outcome);
  }
  auto& out = session.begin(202);
  add_header(out, "Location",
             session.shared().options.web.public_url + "/v1/namespaces/"
               + std::string{session.request().namespace_name} + "/operations/"
               + operation_id(group, *view));
  add_header(out, "Preference-Applied", "respond-async");
  add_header(out, "Content-Type", "application/json");
  auto text = operation_json(group, *view);
  co_await session.finish(text);
  co_return result<void>{};
}

task<result<void>> call_all(group_question& question) {
  if (question.rule == actors::call_rule::one)
    question.rule = actors::call_rule::all;
  return call_group(question);
}

task<result<void>> call_holder(group_question& question) {
  question.is_for_holder = true;
  return call_group(question);
}

task<result<void>> report_progress(group_question& question) {
  group_verb::any verb = group_verb::progress{
    std::string{question.session.request().item}, {}, std::move(question.body)};
  EVENTD_CO_TRY(co_await question.ask(std::move(verb)));
  co_return co_await answer_group_json(question.session, "{}");
}

task<result<void>> show_kept(group_question& question) {
  group_verb::any verb = group_verb::kept{};
  EVENTD_CO_ASSIGN(auto answer, co_await question.ask(std::move(verb)));
  call_outcome kept{200, std::move(answer.kept)};
  co_return co_await answer_outcome(question.session, kept, answer.kept_number);
}

task<result<void>> forget_kept(group_question& question) {
  return remove_from_group(question, group_verb::forget{});
}

task<result<void>> show_operation(group_question& question) {
  group_verb::any verb = group_verb::follow{question.operation};
  if (question.session.method() == "DELETE")
    verb = group_verb::cancel{question.operation};
  auto answer = co_await question.ask(verb);
  if (!answer)
    co_return answer.error();
  const auto& group = question.group;
  if (!question.watches)
    co_return co_await answer_group_json(question.session,
                                         operation_json(group, answer->call));
  event_stream out{question.session};
  co_await out.begin();
  verb = group_verb::follow{question.operation, 0, actors::group_wait_ms_max};
  auto& after = std::get<group_verb::follow>(verb).after;
  while (answer) {
    const auto& view = answer->call;
    if (view.revision != after || view.has_ended())
      append_sse(out.text, std::to_string(view.revision), /*name=*/{},
                 operation_json(group, view));
    else
      out.ping();
    after = view.revision;
    co_await out.send();
    if (!out.is_open() || view.has_ended())
      break;
    question.session.close_when_client_leaves();
    answer = co_await question.ask(verb);
  }
  co_await out.end();
  co_return result<void>{};
}

} // namespace

task<> handle_call(http_session& session) {
  return serve_group(session, call_group, " method timeoutMs ");
}

task<> handle_call_holder(http_session& session) {
  return serve_group(session, call_holder, " method timeoutMs ");
}

task<> handle_call_all(http_session& session) {
  return serve_group(session, call_all, " require keep method timeoutMs ");
}

task<> handle_progress(http_session& session) {
  return serve_group(session, report_progress);
}

task<> handle_kept(http_session& session) {
  return serve_group(session,
                     session.method() == "GET" ? show_kept : forget_kept);
}

task<> handle_operation(http_session& session) {
  return serve_group(session, show_operation, " watch ");
}

} // namespace eventd::runtime
