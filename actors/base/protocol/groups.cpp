// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/groups.hpp"

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/named_fields.hpp"
#include "actors/base/text/token.hpp"
#include "storage/model/ascii.hpp"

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
  f("body", x.call);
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
  f("partition", x.origin.partition);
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

void each_field(auto& f, member_ref& x) {
  f("id", x.id);
  f("lease", x.lease);
}

void each_field(auto& f, group_verb::members& x) {
  f("after", x.after);
  f("hasafter", x.has_after);
  f("wait", x.wait_ms);
  f("counts", x.counts);
}

void each_field(auto& f, group_verb::join& x) {
  f("token", x.previous_lease);
  f("member", x.member);
}

void each_field(auto& f, group_verb::renew& x) {
  f("member", x.member);
}

void each_field(auto& f, group_verb::leave& x) {
  f("member", x.member);
  f("reason", x.reason);
}

void each_field(auto& f, group_verb::take& x) {
  f("member", x.member);
  f("life", x.life);
  f("after", x.after);
  f("fence", x.fence);
  f("wait", x.wait_ms);
  f("stopping", x.is_stopping);
}

void each_field(auto& f, group_verb::answer& x) {
  f("token", x.token);
  f("member", x.member);
  f("body", x.body);
  f("status", x.status);
  f("reply", x.reply);
  f("retry", x.retry_after_ms);
  f("receipt", x.wants_receipt);
}

void each_field(auto& f, group_verb::progress& x) {
  f("token", x.token);
  f("member", x.member);
  f("body", x.body);
}

void each_field(auto& f, group_verb::receipt& x) {
  f("token", x.token);
}

void each_field(auto& f, group_verb::call& x) {
  f("token", x.id);
  f("member", x.member);
  f("wait", x.wait_ms);
  f("body", x.body);
  f("rule", x.rule);
  f("timeout", x.timeout_ms);
  f("keeps", x.keeps);
  f("operation", x.is_operation);
  f("holder", x.is_for_holder);
}

void each_field(auto& f, group_verb::follow& x) {
  f("token", x.id);
  f("after", x.after);
  f("wait", x.wait_ms);
  f("timeout", x.timeout_ms);
}

void each_field(auto& f, group_verb::cancel& x) {
  f("token", x.id);
}

void each_field(auto& f, group_verb::miss& x) {
  f("member", x.member);
  f("timeout", x.grace_ms);
}

void each_field(auto& f, group_verb::room& x) {
  f("token", x.subscription);
  f("wait", x.wait_ms);
  f("ownwindow", x.has_own_window);
  f("throttled", x.is_throttled);
}

void each_field(auto& f, group_verb::poll& x) {
  f("member", x.member);
  f("token", x.id);
  f("max", x.max);
  f("wait", x.wait_ms);
  f("timeout", x.whole_wait_ms);
  f("hasafter", x.has_cursor);
  f("life", x.life);
  f("after", x.after);
  f("fence", x.role);
  f("continued", x.is_continued);
  f("fewerevents", x.fewer_events);
  f("fewercalls", x.fewer_calls);
  f("busy", x.busy);
}

void each_field(auto& f, group_verb::hang_up& x) {
  f("member", x.member);
  f("token", x.id);
}

void each_field(auto& f, group_verb::drain& x) {
  f("member", x.member);
}

void each_field(auto& f, group_verb::withdraw& x) {
  f("token", x.subscription);
}

void each_field(auto&, group_verb::unknown&) {}

/// The verb comes first on the wire. `decode` has read it before the others.
void each_field(auto& f, group_request& x) {
  const auto* unknown = std::get_if<group_verb::unknown>(&x.verb);
  auto number = unknown ? unknown->number : x.verb.index();
  f("verb", number);
  f("group", x.group);
  std::visit(
    [&]<class Verb>(Verb& verb) {
      if constexpr (!std::is_empty_v<Verb>)
        each_field(f, verb);
    },
    x.verb);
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

namespace {

template <size_t I = 0>
group_verb::any verb_numbered(uint8_t number) {
  if constexpr (I + 1 == std::variant_size_v<group_verb::any>)
    return group_verb::unknown{number};
  else
    return number == I ? group_verb::any{std::in_place_index<I>}
                       : verb_numbered<I + 1>(number);
}

} // namespace

std::string job_name(const delivery_origin& from, const event_view& event) {
  if (from.subscription.empty())
    return {};
  auto text = from.subscription;
  for (auto x : {from.epoch.value, from.offset.value, uint64_t{from.attempt}})
    text.append(" ").append(std::to_string(x));
  auto hash = stable_hash(text.append(" ").append(event.id()));
  std::string name;
  for (size_t i = 0; i < sizeof hash; ++i, hash >>= 8U)
    ascii::append_hex(name, static_cast<unsigned char>(hash),
                      ascii::hex_case::lower);
  return name;
}

void set_member(group_verb::any& verb, const member_ref& member) {
  std::visit(
    [&](auto& x) {
      if constexpr (requires { x.member = member; })
        x.member = member;
    },
    verb);
}

int64_t group_request::wait_ms() const {
  return std::visit(
    [](const auto& x) -> int64_t {
      if constexpr (requires { x.wait_ms; })
        return x.wait_ms;
      else
        return 0;
    },
    verb);
}

std::string_view group_request::novelty() const {
  if (const auto* x = std::get_if<group_verb::join>(&verb))
    return x->member.polls ? "members that poll" : "";
  if (const auto* x = std::get_if<group_verb::call>(&verb))
    return x->is_for_holder          ? "calls to the active consumer"
           : !x->body.method.empty() ? "methods"
                                     : "";
  return is<group_verb::drain>() ? "draining" : "";
}

const std::string& this_run() {
  static const auto run = new_token().substr(0, 12);
  return run;
}

failure nobody_takes(const std::string& group, const group_verb::call& x) {
  auto who = x.is_for_holder       ? "holder"
             : x.member.id.empty() ? "member"
                                   : "member " + x.member.id;
  return {x.rule == call_rule::one ? ec::no_responders : ec::no_members,
          "the group " + group + " has no " + who + " that takes calls"
            + (x.keeps ? "; the call is kept for those that join" : "")};
}

std::string encode(const group_request& x) {
  return to_fields(x);
}

std::string encode(const group_answer& x) {
  return to_fields(x);
}

bool decode(std::string_view text, group_request& x) {
  uint8_t number = 0;
  auto find_verb = [&](std::string_view name, std::string_view value) {
    return name != "verb" || get_field(value, number);
  };
  if (!read_fields(text, find_verb))
    return false;
  x.verb = verb_numbered(number);
  return from_fields(text, x);
}

bool decode(std::string_view text, group_answer& x) {
  return from_fields(text, x);
}

} // namespace eventd::actors
