// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/session/session_rights.hpp"

#include "runtime/gateway/bus/member_text.hpp"

namespace eventd::runtime {

namespace {

/// Returns nothing for a message that belongs to a stream or a call, because
/// these were already allowed.
std::optional<access::action> action_of(session_op op, std::string_view key) {
  switch (op) {
  case session_op::subscribe:
    return access::on_events("watch", key);
  case session_op::publish:
    return access::on_events("create", key);
  case session_op::join:
    return access::on_group("create", "members", key);
  case session_op::watch:
    return access::on_group("watch", "members", key);
  case session_op::call:
    return access::on_group("create", "calls", key);
  case session_op::beat:
  case session_op::credit:
  case session_op::end:
  case session_op::member:
  case session_op::cancel:
    break;
  }
  return std::nullopt;
}

} // namespace

void admit_message(access::caller& caller, client_message& x, size_t bytes) {
  const auto& key = x.channel.empty() ? x.request.group : x.channel;
  auto kept = x.begins_stream() ? std::make_shared<std::string>(key) : nullptr;
  auto what = action_of(x.op, kept ? *kept : key);
  if (!what || x.problem)
    return;
  auto ok = caller.count(*what, bytes);
  if (ok)
    ok = kept ? caller.hold(*what, kept) : caller.check(*what);
  if (x.when && x.when->replaces && ok)
    ok = caller.check(access::on_events("delete", key));
  if (x.condition && ok) // Its outcome tells of the events in the channel.
    ok = caller.check(access::on_events("get", key));
  if (const auto* join = std::get_if<actors::group_verb::join>(&x.request.verb))
    if (auto channel = channel_of_will(key, join->member);
        ok && !channel.empty())
      ok = caller.check(access::on_events("create", channel));
  if (!ok)
    x.problem = ok.error();
  else
    x.right = std::move(kept);
}

} // namespace eventd::runtime
