// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/groups.hpp"

#include "actors/protocol/named_fields.hpp"
#include "actors/text/token.hpp"

namespace eventd::actors {

void each_field(auto& f, roster_change& x) {
  f("kind", x.kind);
  f("member", x.member);
  f("reason", x.reason);
  f("mark", x.mark);
}

void each_field(auto& f, group_job& x) {
  f("kind", x.kind);
  f("token", x.token);
  f("timeout", x.timeout_ms);
  f("body", x.body);
  f("kept", x.is_kept);
  f("number", x.kept);
  f("event", x.event);
  f("subscription", x.origin.subscription);
  f("epoch", x.origin.epoch.value);
  f("offset", x.origin.offset.value);
  f("attempt", x.origin.attempt);
  f("key", x.origin.key);
  f("fence", x.origin.fence);
  f("shard", x.origin.shard.value);
  f("term", x.origin.term.value);
  f("errordest", x.error.dest);
  f("errorcode", x.error.code);
  f("errordata", x.error.data);
}

void each_field(auto& f, call_row& x) {
  f("member", x.member);
  f("state", x.state);
  f("status", x.status);
  f("took", x.took_ms);
  f("body", x.body);
  f("revision", x.revision);
}

void each_field(auto& f, call_view& x) {
  f("id", x.id);
  f("state", x.state);
  f("rule", x.rule);
  f("revision", x.revision);
  f("roster", x.roster_revision);
  f("kept", x.kept);
  f("progress", x.progress);
  f("row", x.rows);
}

void each_field(auto& f, group_request& x) {
  f("verb", x.verb);
  f("group", x.group);
  f("token", x.token);
  f("member", x.member);
  f("reason", x.reason);
  f("life", x.life);
  f("after", x.after);
  f("hasafter", x.has_after);
  f("fence", x.fence);
  f("wait", x.wait_ms);
  f("body", x.body);
  f("rule", x.rule);
  f("timeout", x.timeout_ms);
  f("keeps", x.keeps);
  f("operation", x.is_operation);
  f("status", x.status);
  f("reply", x.reply);
  f("retry", x.retry_after_ms);
  f("receipt", x.wants_receipt);
  f("stopping", x.is_stopping);
  f("ownwindow", x.has_own_window);
}

void each_field(auto& f, group_answer& x) {
  f("mark", x.mark);
  f("life", x.life);
  f("after", x.after);
  f("reason", x.reason);
  f("held", x.held_ms);
  f("snapshot", x.is_snapshot);
  f("member", x.members);
  f("change", x.changes);
  f("job", x.jobs);
  f("call", x.call);
  f("kept", x.kept);
  f("number", x.kept_number);
}

const std::string& this_run() {
  static const auto run = new_token().substr(0, 12);
  return run;
}

failure nobody_takes(const group_request& call) {
  auto who = call.member.id.empty() ? "member" : "member " + call.member.id;
  return {call.rule == call_rule::one ? ec::no_responders : ec::no_members,
          "the group " + call.group + " has no " + who + " that takes calls"
            + (call.keeps ? "; the call is kept for those that join" : "")};
}

std::string encode(const group_request& x) {
  return to_fields(x);
}

std::string encode(const group_answer& x) {
  return to_fields(x);
}

bool decode(std::string_view text, group_request& x) {
  return from_fields(text, x);
}

bool decode(std::string_view text, group_answer& x) {
  return from_fields(text, x);
}

} // namespace eventd::actors
