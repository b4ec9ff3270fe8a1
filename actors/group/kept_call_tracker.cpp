// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/kept_call_tracker.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/base/text/utf8.hpp"
#include "storage/model/backoff.hpp"

namespace eventd::actors {

namespace {

/// A member has at least this much time for a kept call.
constexpr int64_t kept_call_timeout_ms = 30'000;

/// The pause after a failure doubles from the first to the last.
constexpr int64_t kept_pause_ms_first = 1'000;
constexpr int64_t kept_pause_ms_last = 32'000;

/// How much of a failure's body the list of members shows.
constexpr size_t kept_error_bytes_max = 200;

std::string kept_error_of(const job_update& update) {
  if (update.outcome.status == 0)
    return "no answer";
  auto text
    = std::string_view{update.outcome.body}.substr(0, kept_error_bytes_max);
  while (!is_utf8(text))
    text.remove_suffix(1);
  auto made = "status " + std::to_string(update.outcome.status);
  return text.empty() ? made : made.append(": ").append(text);
}

} // namespace

void kept_call_tracker::send(job_order order, const group_member& to,
                             uint64_t number) {
  auto& owed = debts_[to.id];
  ++owed.open;
  owed.due_ms = 0;
  if (std::exchange(owed.lease, to.lease) != to.lease || !order.is_kept)
    owed.failures = 0;
  order.demand.lease = to.lease;
  order.demand.kind = job_kind::call;
  order.kept = number;
  order.timeout_ms = std::max(order.timeout_ms, kept_call_timeout_ms);
  order.tell
    = [this, who = to.ref(), number, tell = order.tell](job_update update) {
        if (update.what >= job_update::kind::answered)
          on_end(who, number, update);
        if (tell)
          tell(std::move(update));
      };
  jobs_.add(std::move(order));
}

void kept_call_tracker::offer(const group_member& x) {
  auto newest = members_.stored().kept;
  if (!members_.kept() || !x.takes_calls() || members_.kept_by(x.id) == newest
      || !jobs_.check_room(1, 0))
    return;
  if (auto owed = debts_.find(x.id);
      owed != debts_.end()
      && (owed->second.open > 0
          || (owed->second.due_ms > 0 && owed->second.lease == x.lease)))
    return;
  if (!x.names.empty() && std::exchange(name_number_, newest) != newest)
    name_ = label_of(*members_.kept()).name;
  if (!takes_name(x, name_))
    return;
  job_order order;
  order.call = members_.kept();
  order.is_kept = true;
  send(std::move(order), x, newest);
}

void kept_call_tracker::on_end(const member_ref& x, uint64_t number,
                               const job_update& update) {
  auto& owed = debts_.at(x.id);
  --owed.open;
  auto is_applied = update.outcome.status / 100 == 2;
  auto has_reached = !update.member.empty();
  if (is_applied) {
    members_.set_kept(x, number);
  } else if (has_reached && number < members_.kept_by(x.id)) {
    // The member may have undone a part of the newer one.
    members_.set_kept({x.id}, 0);
  }
  if (number != members_.stored().kept
      || update.what > job_update::kind::timeout) {
    if (owed.due_ms == 0)
      offer_in(x.id, 0);
  } else if (!is_applied) {
    members_.set_kept_error(x, kept_error_of(update));
    // A member that did not answer gets the call again at its next renewal.
    if (update.outcome.status != 0)
      offer_in(x.id, backoff(kept_pause_ms_first, kept_pause_ms_last,
                             owed.failures++));
  }
  if (owed.open == 0 && owed.due_ms == 0)
    debts_.erase(x.id);
}

void kept_call_tracker::on_late_answer(const group_verb::answer& x) {
  auto number = kept_number_of(x.token);
  if (number == 0 || number >= members_.kept_by(x.member.id))
    return;
  members_.set_kept(x.member, 0);
  offer_in(x.member.id, 0);
}

void kept_call_tracker::offer_in(const std::string& id, int64_t ms) {
  world_.wake_at(debts_[id].due_ms
                 = world_.now_ms() + std::max<int64_t>(ms, 1));
}

void kept_call_tracker::tick() {
  auto now = world_.now_ms();
  std::vector<std::string> due;
  for (const auto& [id, x] : debts_)
    if (x.due_ms > 0 && world_.is_due(x.due_ms, now))
      due.push_back(id);
  for (const auto& id : due) {
    debts_.at(id).due_ms = 0;
    if (const auto* member = members_.stored().find(id))
      offer(*member);
    if (debts_.at(id).open == 0)
      debts_.erase(id);
  }
}

} // namespace eventd::actors
