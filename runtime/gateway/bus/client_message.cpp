// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/client_message.hpp"

#include "actors/base/filter/typed_filter.hpp"
#include "actors/base/text/token.hpp"
#include "actors/kind/kind.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/gateway/bus/call_text.hpp"
#include "runtime/gateway/bus/condition.hpp"
#include "runtime/gateway/bus/delivery_time.hpp"
#include "runtime/gateway/bus/member_text.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

using cloudevents::json_fields;

/// Returns the value, or reports its error for the field.
template <class T>
T checked(json_fields& in, std::string_view name, result<T> parsed) {
  if (parsed)
    return std::move(*parsed);
  in.refuse(name, "is not valid: " + parsed.error().detail);
  return {};
}

std::string needed_text(json_fields& in, std::string_view name) {
  if (auto text = in.text(name))
    return std::move(*text);
  in.need(name);
  return {};
}

std::string name_in(json_fields& in, std::string_view name) {
  return checked(in, name, full_name(needed_text(in, name)));
}

/// Returns the key of the Broker or channel that the message names.
std::string log_in(json_fields& in) {
  auto key = needed_text(in, "channel");
  auto log = actors::named_by(actors::kind_role::log, key);
  if (log.kind && is_label(log.namespace_name) && is_label(log.name))
    return key;
  return checked(in, "channel", full_name(key));
}

std::string member_in(json_fields& in) {
  auto id = in.text("member");
  if (auto ok = id ? check_member_id(*id) : result<void>{}; !ok)
    in.refuse("member", "is not valid: " + ok.error().detail);
  return id.value_or("");
}

actors::call_body data_in(json_fields& in) {
  if (auto x = in.any("data"))
    return {"application/json", std::string{x->raw}};
  return {};
}

void read_subscribe(json_fields& in, client_message& message) {
  message.channel = log_in(in);
  message.credit = in.number("credit");
  message.query.from
    = checked(in, "from", parse_position(in.word("from").value_or("latest")));
  if (auto text = in.text("filter")) {
    message.query.filter
      = checked(in, "filter", actors::parse_typed_filter(*text));
    message.query.filter_warning = warning_about_filter(*text);
  }
  if (auto number = in.number("partition", 0, UINT32_MAX))
    message.query.partition = static_cast<uint32_t>(*number);
  auto last = in.word("recover");
  if (!last)
    return;
  if (json_fields parts{*last}; last->starts_with('{'))
    last = parts.word("epoch").value_or("") + ':'
           + parts.word("offset").value_or("");
  auto id = parse_event_id(*last);
  if (!id)
    return in.refuse("recover", "must be an epoch and an offset: \"3:120\"");
  message.query.from = {position::kind::offset, id->next};
  message.query.epoch = id->epoch;
}

void read_credit(json_fields& in, client_message& message) {
  in.need("credit");
  message.credit = in.number("credit");
}

void read_delivery_time(json_fields& in, client_message& message) {
  if (auto ms = in.number("delayMs"))
    message.when = {static_cast<int64_t>(*ms), true};
  auto at = in.any("deliverAt");
  if (!at)
    return;
  if (message.when)
    in.refuse("deliverAt", "cannot be given with delayMs");
  else if (at->raw.starts_with('"'))
    message.when = checked(in, "deliverAt",
                           parse_deliver_at(in.text("deliverAt").value_or("")));
  else
    message.when = {static_cast<int64_t>(in.number("deliverAt").value_or(0))};
}

void read_condition(json_fields& in, client_message& message) {
  auto position = in.text("ifUnchangedFrom");
  auto filter = in.text("conflictFilter");
  if (!position) {
    // A variable that was never set must not turn the condition off.
    if (in.has("ifUnchangedFrom"))
      in.refuse("ifUnchangedFrom", "must be a string");
    if (filter)
      in.refuse("conflictFilter", "needs ifUnchangedFrom");
    return;
  }
  message.condition
    = checked(in, "ifUnchangedFrom", parse_condition(*position));
  if (filter)
    message.condition = checked(
      in, "conflictFilter", with_conflict_filter(*message.condition, *filter));
  if (message.when)
    in.refuse("ifUnchangedFrom",
              "is not valid: " + delayed_with_condition().detail);
}

void read_publish(json_fields& in, client_message& message) {
  message.channel = log_in(in);
  if (auto event = in.any("event"))
    message.event = event->raw;
  else
    in.need("event");
  read_delivery_time(in, message);
  read_condition(in, message);
  if (auto replaces = in.flag("replace"); message.when)
    message.when->replaces = replaces;
  else if (replaces)
    in.refuse("replace", "needs deliverAt or delayMs; a delay of 0 means now");
}

void read_join(json_fields& in, client_message& message) {
  message.request.group = name_in(in, "group");
  auto& join = message.request.verb.emplace<actors::group_verb::join>();
  auto id = member_in(in);
  join.member = read_member(in, message.request.group,
                            id.empty() ? actors::new_token().substr(0, 16) : id,
                            /*is_session=*/true);
  join.previous_lease = in.text("lease").value_or("");
}

void read_watch(json_fields& in, client_message& message) {
  message.request.group = name_in(in, "group");
  auto since = in.number("since");
  message.request.verb
    = actors::group_verb::members{since.value_or(0), since.has_value()};
}

void read_call(json_fields& in, client_message& message) {
  message.request.group = name_in(in, "group");
  auto& call = message.request.verb.emplace<actors::group_verb::call>();
  call.body = data_in(in);
  call.timeout_ms
    = in.number("timeoutMs", 1, call_ms_max).value_or(call_ms_default);
  if (auto method = in.text("method")) {
    if (auto ok = check_method(*method); !ok)
      in.refuse("method", "is not valid: " + ok.error().detail);
    call.body.method = std::move(*method);
  }
  call.is_for_holder = in.flag("holder");
  auto is_for_all = in.flag("all");
  if (call.is_for_holder && (is_for_all || in.any("member")))
    in.refuse("holder", "cannot be given with all or member");
  if (!is_for_all) {
    call.member.id = member_in(in);
    return;
  }
  call.rule
    = checked(in, "require", parse_rule(in.text("require").value_or("all")));
  call.keeps = in.flag("keep");
}

void read_progress(json_fields& in, client_message& message) {
  auto& progress = message.request.verb.emplace<actors::group_verb::progress>();
  progress.token = needed_text(in, "call");
  progress.body = data_in(in);
}

void read_answer(json_fields& in, client_message& message) {
  auto& answer = message.request.verb.emplace<actors::group_verb::answer>();
  answer.token = needed_text(in, "call");
  answer.body = data_in(in);
  answer.status = in.number("status", 200, 599).value_or(200);
}

void read_ack(json_fields& in, client_message& message) {
  auto& ack = message.request.verb.emplace<actors::group_verb::answer>();
  ack.token = needed_text(in, "delivery");
  ack.status = in.number("status", 200, 599).value_or(200);
  ack.body.bytes = in.text("message").value_or("");
  ack.retry_after_ms = in.number("retryAfterMs").value_or(0);
  ack.wants_receipt = message.tag.id.has_value();
  if (auto reply = in.any("reply"))
    ack.reply = checked(in, "reply",
                        cloudevents::parse_reply(cloudevents::json_mode_of("{"),
                                                 reply->raw,
                                                 {1, limits::json_depth_max}));
}

void read_drain(json_fields&, client_message& message) {
  message.request.verb = actors::group_verb::drain{};
}

struct op_row {
  std::string_view word;
  session_op op = session_op::beat;
  void (*read)(json_fields&, client_message&) = nullptr;
};

constexpr auto op_table = std::to_array<op_row>({
  {"subscribe", session_op::subscribe, read_subscribe},
  {"credit", session_op::credit, read_credit},
  {"unsubscribe", session_op::end},
  {"publish", session_op::publish, read_publish},
  {"join", session_op::join, read_join},
  {"beat", session_op::beat},
  {"ack", session_op::member, read_ack},
  {"leave", session_op::end},
  {"watch", session_op::watch, read_watch},
  {"call", session_op::call, read_call},
  {"cancel", session_op::cancel},
  {"progress", session_op::member, read_progress},
  {"answer", session_op::member, read_answer},
  {"drain", session_op::member, read_drain},
});

} // namespace

client_message read_client_message(std::string_view text) {
  json_fields in{text};
  client_message message;
  message.tag = {in.number("sid"), in.number("id")};
  auto word = needed_text(in, "op");
  const auto* row = std::ranges::find(op_table, word, &op_row::word);
  if (row == op_table.end()) {
    std::string known;
    for (const auto& other : op_table)
      known.append(known.empty() ? "" : ", ").append(other.word);
    in.refuse("op", "must be one of: " + known);
  } else if (message.op = row->op; message.op != session_op::beat) {
    in.need(message.op < session_op::publish ? "sid" : "id");
    if (row->read)
      row->read(in, message);
  } else if (message.tag.sid) {
    message.op = session_op::member;
    message.request.verb = actors::group_verb::renew{};
  }
  message.op_name = row == op_table.end() ? "" : row->word;
  if (auto ok = in.done(); !ok)
    message.problem = ok.error();
  return message;
}

result<actors::group_verb::any> read_posted_message(std::string_view text) {
  json_fields in{text};
  client_message message;
  message.tag = {in.number("sid"), in.number("id")};
  auto word = needed_text(in, "op");
  const auto* row = std::ranges::find(op_table, word, &op_row::word);
  if (word == "beat")
    message.request.verb = actors::group_verb::renew{};
  else if (word == "leave")
    message.request.verb
      = actors::group_verb::leave{{}, actors::leave_reason::left};
  else if (row != op_table.end() && row->op == session_op::member)
    row->read(in, message);
  else
    in.refuse("op",
              "must be one of: ack, answer, progress, beat, drain, leave");
  EVENTD_TRY(in.done());
  return std::move(message.request.verb);
}

} // namespace eventd::runtime
