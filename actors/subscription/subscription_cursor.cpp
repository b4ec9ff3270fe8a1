// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUBSCRIPTION stores its cursor.

#include "actors/protocol/group_target.hpp"
#include "actors/subscription/subscription.hpp"

#include <utility>

#include "actors/protocol/error.hpp"
#include "actors/protocol/partition.hpp"

namespace eventd::actors {

void subscription_state::note_receipts(const open_attempt& sent,
                                       const std::string& token,
                                       event_fate fate) {
  // Beyond it, we drop the oldest receipt, and its GROUP reports a timeout.
  constexpr size_t receipts_max = 16'384;
  if (fate == event_fate::forgotten)
    return;
  if (auto to = group_target_of(sent.url); to && !token.empty())
    receipts.push_back({sent.step.offset, std::string{to->group}, token});
  if (receipts.size() > receipts_max)
    receipts.erase(receipts.begin());
  if (fate == event_fate::goes_on)
    return;
  for (auto& x : receipts)
    if (x.offset == sent.step.offset)
      x.version = window.hurry();
}

void subscription_state::commit_changes(int64_t now) {
  auto version = window.version();
  if (version <= commits.durable())
    return;
  auto is_awaited = !rest_promises.empty() || !pending_answers.empty()
                    || seeking || !receipts.empty();
  auto due_ms = commits.due_ms(
    is_awaited, window.has_only_retried_since(commits.durable()));
  if (now < due_ms)
    return wake_at(due_ms);
  auto urgent = !rest_promises.empty() || failures.has_changes()
                || !commits.has_sent(window.urgent_version());
  if (!commits.may_send(urgent))
    return;
  auto here = window.to_cursor(now);
  history.listed = failures.size();
  here.history = encode(history);
  cursor_commit x{spec.uid, whole_id(wiring.info.id), encode(here), urgent};
  commits.on_sent(urgent, version, x.cursor.size(), now);
  if (failures.has_changes())
    store_failures(std::move(x), version);
  else
    store_cursor(x, version);
}

void subscription_state::store_cursor(const cursor_commit& x,
                                      uint64_t version) {
  ask_to_store(x).then(
    [this, urgent = x.urgent, version] {
      commits.on_stored(urgent, version);
      on_committed(version);
      pump();
    },
    [this, urgent = x.urgent](const caf::error& why) {
      on_commit_failed(urgent, why);
    });
}

void subscription_state::on_commit_failed(bool was_urgent,
                                          const caf::error& why) {
  commits.on_failed(was_urgent, now_ms());
  last_error = "the cursor was not stored: " + from_caf(why).detail;
  reports.on_change();
  pump();
}

void subscription_state::on_committed(uint64_t version) {
  window.on_committed(version);
  std::erase_if(receipts, [&](const receipt& x) {
    if (x.version == 0 || x.version > version)
      return false;
    self
      ->request(wiring.groups, caf::infinite, atom::call_v,
                group_request{x.group, group_verb::receipt{x.token}})
      .then([](const group_answer&) {}, [](const caf::error&) {});
    return true;
  });
  std::erase_if(pending_answers, [version](pending_answer& x) {
    if (x.version <= version)
      x.promise.deliver(x.answer);
    return x.version <= version;
  });
  ready = true;
  reports.on_change();
  if (seeking && version >= seeking->version) {
    seeking->promise.deliver(seeking->offset);
    seeking.reset();
    seek_under_way = false;
  }
}

// -- a rest -------------------------------------------------------------------

caf::result<caf::unit_t> subscription_state::rest() {
  auto promise = self->make_response_promise<caf::unit_t>();
  rest_promises.push_back(promise);
  rests_until_ms = now_ms() + rest_ms;
  rest_deadline_ms = now_ms() + rest_ms_max;
  pump();
  return promise;
}

void subscription_state::answer_rest(int64_t now) {
  if (rest_promises.empty())
    return;
  auto is_durable
    = !placed
      || (window.in_flight() == 0 && commits.durable() >= window.version());
  if (!is_durable && now < rest_deadline_ms)
    return wake_at(rest_deadline_ms);
  for (auto& x : std::exchange(rest_promises, {}))
    x.deliver(caf::unit);
}

} // namespace eventd::actors
