// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUBSCRIPTION stores its cursor.

#include "actors/protocol/group_target.hpp"
#include "actors/subscription/subscription.hpp"

#include <algorithm>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/protocol/error.hpp"
#include "actors/protocol/partition.hpp"

namespace eventd::actors {

void subscription_state::note_receipts(const attempt& sent,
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
  if (window.version() <= committed_version)
    return;
  // Thousands of waiting events make a cursor large, so it is written less
  // often.
  constexpr size_t usual_cursor_bytes_max = 4'096;
  constexpr size_t bytes_a_ms = 200;
  constexpr size_t bytes_a_ms_for_retries = 10;
  auto due_ms = commit_backoff.not_before_ms;
  auto is_awaited = !rest_promises.empty() || !pending_answers.empty()
                    || seeking || !receipts.empty();
  auto pace = window.has_only_retried_since(committed_version)
                ? bytes_a_ms_for_retries
                : bytes_a_ms;
  if (!is_awaited && committed_bytes > usual_cursor_bytes_max)
    due_ms = std::max(due_ms, committed_ms
                                + static_cast<int64_t>(committed_bytes / pace));
  if (now < due_ms)
    return wake_at(due_ms);
  // An urgent commit does not wait for an ordinary one.
  auto urgent = !rest_promises.empty() || failures.has_changes()
                || window.urgent_version()
                     > std::max(committed_version, urgent_sent_version);
  if (committing_urgent || (!urgent && committing))
    return;
  auto version = window.version();
  (urgent ? committing_urgent : committing) = true;
  if (urgent)
    urgent_sent_version = version;
  auto here = window.to_cursor(now);
  history.listed = failures.size();
  here.history = encode(history);
  cursor_commit x{spec.uid, whole_id(wiring.info.id), encode(here), urgent};
  committed_ms = now;
  committed_bytes = x.cursor.size();
  if (failures.has_changes())
    store_failures(std::move(x), version);
  else
    store_cursor(x, version);
}

void subscription_state::store_cursor(const cursor_commit& x,
                                      uint64_t version) {
  // In CAF 0.17, an answer of `unit_t` is an empty message. Only the
  // continuation of an untyped request accepts that.
  self
    ->request(caf::actor_cast<caf::actor>(wiring.replica), caf::infinite,
              atom::commit_v, x)
    .then(
      [this, urgent = x.urgent, version] {
        (urgent ? committing_urgent : committing) = false;
        commit_backoff.on_success();
        on_committed(version);
        pump();
      },
      [this, urgent = x.urgent](const caf::error& why) {
        on_commit_failed(urgent, why);
      });
}

void subscription_state::on_commit_failed(bool was_urgent,
                                          const caf::error& why) {
  (was_urgent ? committing_urgent : committing) = false;
  urgent_sent_version = committed_version;
  commit_backoff.on_failure(now_ms());
  last_error = "the cursor was not stored: " + from_caf(why).detail;
  committed_bytes = 0;
  report_is_due = true;
  pump();
}

void subscription_state::on_committed(uint64_t version) {
  committed_version = std::max(committed_version, version);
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
      x.promise.deliver(x.text);
    return x.version <= version;
  });
  ready = true;
  report_is_due = true;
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
      || (window.in_flight() == 0 && committed_version >= window.version());
  if (!is_durable && now < rest_deadline_ms) {
    wake_at(rest_deadline_ms);
    return;
  }
  for (auto& x : std::exchange(rest_promises, {}))
    x.deliver(caf::unit);
}

} // namespace eventd::actors
