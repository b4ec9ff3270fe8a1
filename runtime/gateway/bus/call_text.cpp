// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/call_text.hpp"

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
bool holds_json(const actors::call_body& x) {
  auto is_meant = x.bytes.starts_with('{') || x.bytes.starts_with('[');
  if (auto type
      = is_meant ? std::nullopt : cloudevents::parse_media_type(x.type))
    is_meant = is_json(*type);
  return is_meant && cloudevents::is_json_text(x.bytes, limits::json_depth_max);
}

/// Returns the code and message of a member's failure, from its JSON if it has
/// sent some.
std::pair<std::string, std::string> error_of(const call_row& x) {
  auto text = x.body.bytes.substr(0, limits::error_data_bytes_max);
  if (x.state == row_state::gone)
    return {"gone", text.empty() ? "it left before it answered" : text};
  auto code = std::to_string(x.status);
  if (!holds_json(x.body))
    return {code, text};
  cloudevents::json_fields in{x.body.bytes};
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

call_outcome handler_error_of(const call_row& x) {
  auto [code, message] = error_of(x);
  auto made = problem_of(
    {ec::handler_error, "member " + x.member + " failed: " + message});
  auto problem = std::exchange(made.body.bytes, {});
  json_object_writer out{made.body.bytes};
  out.string("member", made.member = x.member);
  out.string("code", code);
  out.string("message", message);
  if (x.status != 0)
    out.number("memberStatus", x.status);
  out.close_with(problem);
  return made;
}

void write_row(json_object_writer& out, const call_row& x) {
  out.string("member", x.member);
  out.string("status", word_for(row_words, x.state));
  out.number("ms", x.took_ms);
  if (x.state == row_state::ok)
    return write_body(out, "reply", x.body);
  if (x.state == row_state::timeout)
    return;
  auto [code, message] = error_of(x);
  auto error = out.object("error");
  error.string("code", code);
  error.string("message", message);
  error.close();
}

call_outcome rows_of(const call_view& x) {
  auto holds = x.state == call_state::succeeded;
  call_outcome made{holds ? 200U : 502U, {"application/json", {}}};
  json_object_writer out{made.body.bytes};
  out.string("outcome", holds ? "ok" : "failed");
  out.number("rosterRevision", x.roster_revision);
  if (x.kept != 0)
    out.number("keptNumber", x.kept);
  out.string("require", word_for(rule_words, x.rule));
  auto counts = out.object("counts");
  for (auto state :
       {row_state::ok, row_state::error, row_state::timeout, row_state::gone})
    counts.number(word_for(row_words, state),
                  std::ranges::count(x.rows, state, &call_row::state));
  counts.close();
  out.objects("results", x.rows, write_row);
  out.close();
  return made;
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

result<void> decode_json_body(actors::call_body& x) {
  auto type = cloudevents::parse_media_type(x.type);
  if (x.bytes.empty() || !type || !is_json(*type))
    return {};
  std::string memory;
  auto text = EVENTD_TRY(decoded(x.bytes, memory));
  cloudevents::json_reader in{text, limits::json_depth_max};
  if (cloudevents::json_value value; !in.read_value(value) || !in.at_end())
    return failure_at(text, in.position(), "the body is not valid JSON");
  if (!memory.empty())
    x.type.resize(std::min(x.type.find(';'), x.type.size())); // Its charset.
  x.bytes = std::string{text};
  return {};
}

void write_body(json_object_writer& out, std::string_view name,
                const actors::call_body& x) {
  if (x.bytes.empty())
    return;
  if (holds_json(x))
    return out.raw(name, x.bytes);
  out.string("contentType", x.type);
  if (actors::is_utf8(x.bytes) && x.bytes.find('\0') == std::string::npos)
    out.string(name, x.bytes);
  else
    out.base64(std::string{name} + "Base64", x.bytes);
}

call_outcome outcome_of(call_view x) {
  if (x.rows.empty())
    return problem_of({ec::outcome_unknown,
                       x.state == call_state::cancelled
                         ? "the call was cancelled"
                         : "the node that ran the group was lost or has handed "
                           "it over; the call may have been carried out"});
  if (x.rule != actors::call_rule::one)
    return rows_of(x);
  auto& row = x.rows.front();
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

std::string operation_id(std::string_view group, const call_view& x) {
  return std::string{group.substr(group.find('/') + 1)} + '.' + x.id;
}

std::string operation_json(std::string_view group, const call_view& x) {
  std::string text;
  json_object_writer out{text};
  out.string("id", operation_id(group, x));
  out.string("state", word_for(state_words, x.state));
  out.number("revision", x.revision);
  out.objects("progress", x.progress, [](auto& item, const call_row& row) {
    item.string("member", row.member);
    write_body(item, "data", row.body);
  });
  if (x.has_ended() && x.state != call_state::cancelled) {
    auto outcome = outcome_of(x);
    out.string_if_set("member", outcome.member);
    out.number("status", outcome.status);
    write_body(out, "data", outcome.body);
  }
  out.close();
  return text;
}

} // namespace eventd::runtime
