// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/call_text.hpp"

#include "actors/base/text/charset.hpp"
#include "actors/base/text/debug_log.hpp"
#include "actors/base/text/utf8.hpp"
#include "runtime/base/cloudevents/json_fields.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/net/status.hpp"
#include "runtime/base/text/unicode.hpp"
#include "runtime/gateway/bus/problem.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

using actors::call_row, actors::call_state, actors::call_view,
  actors::row_state;
using cloudevents::json_object_writer;

namespace {

constexpr size_t method_bytes_max = 128;

// In the order of their enums.
constexpr std::array rule_words{"one", "all", "quorum", "any"};
constexpr std::array row_words{"open", "ok", "error", "timeout", "gone"};
constexpr std::array state_words{"pending", "running",   "succeeded", "failed",
                                 "timeout", "cancelled", "unknown"};

const char* word_for(const auto& words, auto x) {
  return words.at(static_cast<size_t>(x));
}

/// curl and fetch send JSON under other types unless they are told otherwise.
bool holds_json(const actors::call_body& body) {
  auto is_meant = body.bytes.starts_with('{') || body.bytes.starts_with('[');
  if (auto type
      = is_meant ? std::nullopt : cloudevents::parse_media_type(body.type))
    is_meant = is_json(*type);
  return is_meant
         && cloudevents::is_json_text(body.bytes, limits::json_depth_max);
}

/// Returns the code and message of a member's failure, from its JSON if it has
/// sent some.
std::pair<std::string, std::string> error_of(const call_row& row) {
  auto text
    = actors::start_and_end(row.body.bytes, limits::error_data_bytes_max);
  if (row.state == row_state::gone)
    return {"gone", text.empty() ? "it left before it answered" : text};
  auto code = std::to_string(row.status);
  if (!holds_json(row.body))
    return {code, text};
  cloudevents::json_fields in{row.body.bytes};
  return {in.word("code").value_or(code),
          in.word("message").value_or(in.word("detail").value_or(text))};
}

call_outcome problem_of(const failure& why) {
  EVENTD_DEBUG("a call has failed: {}", loggable(why));
  auto status = http_status(why.code);
  return {status,
          {std::string{problem_media_type}, problem_json(why, status)},
          {},
          true};
}

call_outcome handler_error_of(const call_row& row) {
  auto [code, message] = error_of(row);
  auto outcome = problem_of(
    {ec::handler_error, "member " + row.member + " failed: " + message});
  auto problem = std::exchange(outcome.body.bytes, {});
  json_object_writer out{outcome.body.bytes};
  out.string("member", outcome.member = row.member);
  out.string("code", code);
  out.string("message", message);
  if (row.status != 0)
    out.number("memberStatus", row.status);
  out.close_with(problem);
  return outcome;
}

void write_row(json_object_writer& out, const call_row& row) {
  out.string("member", row.member);
  out.string("status", word_for(row_words, row.state));
  out.number("ms", row.took_ms);
  if (row.state == row_state::ok)
    return write_body(out, "reply", row.body);
  if (row.state == row_state::timeout)
    return;
  auto [code, message] = error_of(row);
  auto error = out.object("error");
  error.string("code", code);
  error.string("message", message);
  error.close();
}

call_outcome rows_of(const call_view& call) {
  auto holds = call.state == call_state::succeeded;
  call_outcome outcome{holds ? 200U : 502U, {"application/json", {}}};
  json_object_writer out{outcome.body.bytes};
  out.string("outcome", holds ? "ok" : "failed");
  out.number("rosterRevision", call.roster_revision);
  if (call.kept != 0)
    out.number("keptNumber", call.kept);
  out.string("require", word_for(rule_words, call.rule));
  auto counts = out.object("counts");
  for (auto state :
       {row_state::ok, row_state::error, row_state::timeout, row_state::gone})
    counts.number(word_for(row_words, state),
                  std::ranges::count(call.rows, state, &call_row::state));
  counts.close();
  out.objects("results", call.rows, write_row);
  out.close();
  return outcome;
}

} // namespace

result<actors::call_rule> parse_rule(std::string_view word) {
  for (size_t i = 1; i < rule_words.size(); ++i)
    if (ascii::iequals(word, rule_words[i]))
      return static_cast<actors::call_rule>(i);
  return failure{ec::invalid_request, "require must be all, quorum or any",
                 "require"};
}

result<void> check_method(std::string_view name) {
  static constexpr cloudevents::char_set allowed{"-_.:@/"};
  if (!name.empty() && name.size() <= method_bytes_max && allowed.has_all(name))
    return {};
  return failure{ec::invalid_request,
                 "a method's name must have 1 to "
                   + std::to_string(method_bytes_max)
                   + " letters, digits and -_.:@/",
                 "method"};
}

result<void> decode_json_body(actors::call_body& body) {
  auto type = cloudevents::parse_media_type(body.type);
  if (body.bytes.empty() || !type || !is_json(*type))
    return {};
  std::string memory;
  auto text
    = EVENTD_TRY(decoded(body.bytes, memory, actors::charset_in(body.type)));
  cloudevents::json_reader in{text, limits::json_depth_max};
  if (cloudevents::json_value value; !in.read_value(value) || !in.at_end())
    return failure_at(text, in.position(), "the body is not valid JSON");
  if (!memory.empty())
    body.type.resize(
      std::min(body.type.find(';'), body.type.size())); // Drops the charset.
  body.bytes = std::string{text};
  return {};
}

void write_body(json_object_writer& out, std::string_view name,
                const actors::call_body& body) {
  if (body.bytes.empty())
    return;
  if (holds_json(body))
    return out.raw(name, body.bytes);
  out.string("contentType", body.type);
  if (actors::is_utf8(body.bytes) && body.bytes.find('\0') == std::string::npos)
    out.string(name, body.bytes);
  else
    out.base64(std::string{name} + "Base64", body.bytes);
}

call_outcome outcome_of(call_view call) {
  if (call.rows.empty())
    return problem_of({ec::outcome_unknown,
                       call.state == call_state::cancelled
                         ? "the call was cancelled"
                         : "the node that ran the group was lost or has handed "
                           "it over; the call may have been carried out"});
  if (call.rule != actors::call_rule::one)
    return rows_of(call);
  auto& row = call.rows.front();
  if (row.state == row_state::ok)
    return {200, std::move(row.body), std::move(row.member)};
  if (row.state == row_state::timeout)
    return problem_of(
      {ec::reply_timeout,
       (row.member.empty() ? "all members were busy"
                           : "member " + row.member + " gave no answer")
         + " for " + std::to_string(row.took_ms) + " ms"});
  if (row.member.empty())
    return problem_of({ec::no_responders, "the last member has left"});
  return handler_error_of(row);
}

std::string operation_id(std::string_view group, const call_view& call) {
  return std::string{group.substr(group.find('/') + 1)} + '.' + call.id;
}

std::string operation_json(std::string_view group, const call_view& call) {
  std::string text;
  json_object_writer out{text};
  out.string("id", operation_id(group, call));
  out.string("state", word_for(state_words, call.state));
  out.number("revision", call.revision);
  out.objects("progress", call.progress, [](auto& item, const call_row& row) {
    item.string("member", row.member);
    write_body(item, "data", row.body);
  });
  if (call.has_ended() && call.state != call_state::cancelled) {
    auto outcome = outcome_of(call);
    out.string_if_set("member", outcome.member);
    out.number("status", outcome.status);
    write_body(out, "data", outcome.body);
  }
  out.close();
  return text;
}

} // namespace eventd::runtime
