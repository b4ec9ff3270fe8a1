// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/client_message.hpp"

#include "actors/base/filter/typed_filter.hpp"
#include "actors/base/text/token.hpp"
#include "actors/kind/kind.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/gateway/bus/call_text.hpp"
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
T checked(json_fields& in, std::string_view name, result<T> x) {
  if (x)
    return std::move(*x);
  in.refuse(name, "is not valid: " + x.error().detail);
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

void read_subscribe(json_fields& in, client_message& x) {
  x.channel = log_in(in);
  x.credit = in.number("credit");
  x.query.from
    = checked(in, "from", parse_position(in.word("from").value_or("latest")));
  if (auto text = in.text("filter")) {
    x.query.filter = checked(in, "filter", actors::parse_typed_filter(*text));
    x.query.filter_warning = warning_about_filter(*text);
  }
  if (auto number = in.number("partition", 0, UINT32_MAX))
    x.query.partition = static_cast<uint32_t>(*number);
  auto last = in.word("recover");
  if (!last)
    return;
  if (json_fields parts{*last}; last->starts_with('{'))
    last = parts.word("epoch").value_or("") + ':'
           + parts.word("offset").value_or("");
  auto id = parse_event_id(*last);
  if (!id)
    return in.refuse("recover", "must be an epoch and an offset: \"3:120\"");
  x.query.from = {position::kind::offset, id->next};
  x.query.epoch = id->epoch;
}

void read_credit(json_fields& in, client_message& x) {
  in.need("credit");
  x.credit = in.number("credit");
}

void read_delivery_time(json_fields& in, client_message& x) {
  if (auto ms = in.number("delayMs"))
    x.when = {static_cast<int64_t>(*ms), true};
  auto at = in.any("deliverAt");
  if (!at)
    return;
  if (x.when)
    in.refuse("deliverAt", "cannot be given with delayMs");
  else if (at->raw.starts_with('"'))
    x.when = checked(in, "deliverAt",
                     parse_deliver_at(in.text("deliverAt").value_or("")));
  else
    x.when = {static_cast<int64_t>(in.number("deliverAt").value_or(0))};
}

void read_publish(json_fields& in, client_message& x) {
  x.channel = log_in(in);
  if (auto event = in.any("event"))
    x.event = event->raw;
  else
    in.need("event");
  read_delivery_time(in, x);
  if (auto replaces = in.flag("replace"); x.when)
    x.when->replaces = replaces;
  else if (replaces)
    in.refuse("replace", "needs deliverAt or delayMs; a delay of 0 means now");
}

void read_join(json_fields& in, client_message& x) {
  x.request.group = name_in(in, "group");
  auto& join = x.request.verb.emplace<actors::group_verb::join>();
  auto id = member_in(in);
  join.member
    = read_member(in, x.request.group,
                  id.empty() ? actors::new_token().substr(0, 16) : id, true);
  join.previous_lease = in.text("lease").value_or("");
}

void read_watch(json_fields& in, client_message& x) {
  x.request.group = name_in(in, "group");
  auto since = in.number("since");
  x.request.verb
    = actors::group_verb::members{since.value_or(0), since.has_value()};
}

void read_call(json_fields& in, client_message& x) {
  x.request.group = name_in(in, "group");
  auto& call = x.request.verb.emplace<actors::group_verb::call>();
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

void read_progress(json_fields& in, client_message& x) {
  auto& progress = x.request.verb.emplace<actors::group_verb::progress>();
  progress.token = needed_text(in, "call");
  progress.body = data_in(in);
}

void read_answer(json_fields& in, client_message& x) {
  auto& answer = x.request.verb.emplace<actors::group_verb::answer>();
  answer.token = needed_text(in, "call");
  answer.body = data_in(in);
  answer.status = in.number("status", 200, 599).value_or(200);
}

void read_ack(json_fields& in, client_message& x) {
  auto& ack = x.request.verb.emplace<actors::group_verb::answer>();
  ack.token = needed_text(in, "delivery");
  ack.status = in.number("status", 200, 599).value_or(200);
  ack.body.bytes = in.text("message").value_or("");
  ack.retry_after_ms = in.number("retryAfterMs").value_or(0);
  ack.wants_receipt = x.tag.id.has_value();
  if (auto reply = in.any("reply"))
    ack.reply = checked(in, "reply",
                        cloudevents::parse_reply(cloudevents::json_mode_of("{"),
                                                 reply->raw,
                                                 {1, limits::json_depth_max}));
}

void read_drain(json_fields&, client_message& x) {
  x.request.verb = actors::group_verb::drain{};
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
  client_message x;
  x.tag = {in.number("sid"), in.number("id")};
  auto word = needed_text(in, "op");
  const auto* row = std::ranges::find(op_table, word, &op_row::word);
  if (row == op_table.end()) {
    std::string known;
    for (const auto& other : op_table)
      known.append(known.empty() ? "" : ", ").append(other.word);
    in.refuse("op", "must be one of: " + known);
  } else if (x.op = row->op; x.op != session_op::beat) {
    in.need(x.op < session_op::publish ? "sid" : "id");
    if (row->read)
      row->read(in, x);
  } else if (x.tag.sid) {
    x.op = session_op::member;
    x.request.verb = actors::group_verb::renew{};
  }
  x.op_name = row == op_table.end() ? "" : row->word;
  if (auto ok = in.done(); !ok)
    x.problem = ok.error();
  return x;
}

result<actors::group_verb::any> read_posted_message(std::string_view text) {
  json_fields in{text};
  client_message x;
  x.tag = {in.number("sid"), in.number("id")};
  auto word = needed_text(in, "op");
  const auto* row = std::ranges::find(op_table, word, &op_row::word);
  if (word == "beat")
    x.request.verb = actors::group_verb::renew{};
  else if (word == "leave")
    x.request.verb = actors::group_verb::leave{{}, actors::leave_reason::left};
  else if (row != op_table.end() && row->op == session_op::member)
    row->read(in, x);
  else
    in.refuse("op",
              "must be one of: ack, answer, progress, beat, drain, leave");
  EVENTD_TRY(in.done());
  return std::move(x.request.verb);
}

} // namespace eventd::runtime
