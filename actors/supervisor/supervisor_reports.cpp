// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What SUPERVISOR knows about its children, and tells others.

#include "actors/supervisor/supervisor.hpp"

#include <utility>

#include "actors/protocol/error.hpp"
#include "actors/protocol/partition.hpp"

namespace eventd::actors {

namespace {

/// A subscription with a damaged cursor gets no position until somebody seeks.
bool has_started(const subscription_status& x) {
  return x.ready || x.paused_reason == "CorruptRecord";
}

} // namespace

std::string supervisor_state::report_key(const channel_info& x) {
  return report_prefix(x.namespace_name, x.name);
}

/// Subscriptions of different kinds may have the same name.
std::string supervisor_state::report_key(const subscription_spec& x) {
  return report_prefix(x.namespace_name, x.name) + x.uid;
}

caf::result<subscription_actor>
supervisor_state::lookup(const std::string& name) const {
  auto found = subscription_reports_.with_prefix(name + ' ');
  if (found.empty()) // CONTROLLER asks only for those that exist.
    return to_caf(failure{ec::not_leader, "subscription "
                                            + std::string{whole_name(name)}
                                            + " has not started yet"});
  if (const auto& actor = subscriptions_.at(found.front().uid).actor)
    return actor;
  return to_caf(failure{ec::actor_died, "subscription "
                                          + std::string{whole_name(name)}
                                          + " is being started again"});
}

void supervisor_state::report(subscription_status x) {
  auto found = subscriptions_.find(x.uid);
  if (found == subscriptions_.end())
    return;
  auto& child = found->second;
  if (has_started(x) && child.awaited.pending())
    std::exchange(child.awaited, {}).deliver(true);
  subscription_reports_.put(report_key(child.spec), std::move(x));
}

void supervisor_state::report(channel_status x) {
  auto found = channels_.find(x.info.id);
  if (found == channels_.end())
    return;
  // An in-memory channel gets a new epoch each time that it starts.
  found->second.info.epoch = x.info.epoch;
  auto key = report_key(found->second.info);
  x.scheduled = channel_reports_.at(key).scheduled;
  channel_reports_.put(key, std::move(x));
}

void supervisor_state::report(channel_id id, schedule_report x) {
  auto found = channels_.find(id);
  if (found == channels_.end())
    return;
  auto key = report_key(found->second.info);
  auto status = channel_reports_.at(key);
  status.scheduled = std::move(x);
  channel_reports_.put(key, std::move(status));
}

/// SUBSCRIPTION answers `status` only after it has handled its new spec.
caf::result<bool> supervisor_state::await(const std::string& uid) {
  auto found = subscriptions_.find(uid);
  if (found == subscriptions_.end() || !found->second.actor)
    return uid.empty();
  auto promise = self_->make_response_promise<bool>();
  self_->request(found->second.actor, caf::infinite, atom::status_v)
    .then(
      [this, promise](const subscription_status& now) mutable {
        auto child = subscriptions_.find(now.uid);
        if (child == subscriptions_.end() || has_started(now)) {
          promise.deliver(child != subscriptions_.end());
          return;
        }
        // Changes of one object take turns, so an earlier caller has given up.
        auto earlier = std::exchange(child->second.awaited, promise);
        if (earlier.pending())
          earlier.deliver(false);
      },
      [promise](const caf::error&) mutable { promise.deliver(false); });
  return promise;
}

} // namespace eventd::actors
