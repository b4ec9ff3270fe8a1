// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "storage/model/error.hpp"

/// What a SUBSCRIPTION and a GROUP tell each other about one attempt. Pure.
namespace eventd::actors {

/// `subscription_spec::max_in_flight` of a Subscription to a group that sets
/// no window. Its window then grows while a member is short of work.
inline constexpr uint32_t window_of_members = 0;

/// How many events the sender wants a group to hold.
struct flow_control {
  bool is_alone = false; ///< The member must have no other event meanwhile.
  /// The Subscription's `max_in_flight`. Other senders have none.
  std::optional<uint64_t> window = {};
  /// If so many events already wait for the member of this key, and another
  /// member is short of work, the group may answer with `busy_member`.
  std::optional<uint64_t> backlog = {};
};

/// Why an attempt has failed, if its status does not say it. Nodes send each
/// other these numbers.
enum class attempt_reason : uint8_t {
  other,
  loop,
  transform,
  redirect,
  postponed,
  forbidden_target ///< Nothing was sent, and only the operator can allow it.
};

/// What is known about the cause of a failed attempt.
struct outcome_hints {
  /// No connection could be made, so the event is not to blame. The outcome of
  /// any target may say so.
  bool is_unreachable = false;
  /// The connection to the endpoint has failed, so the event may have killed
  /// it.
  bool is_broken = false;
  /// The time is over, but the event may never have reached the poller.
  bool is_unconfirmed = false;
  bool is_of_one_member = false; ///< It says nothing about the other members.
  /// No attempt was made, see `flow_control::backlog`. The number is the same
  /// for all events of one member until keys move to other members.
  std::optional<uint64_t> busy_member = {};
  attempt_reason reason = attempt_reason::other;
};

/// Whether a delay that comes with this status is meant for all events. With
/// any other, a member postpones only the one event.
constexpr bool asks_for_pause(int32_t status) {
  return status == 429 || status == 503;
}

/// Returns the error for an event whose member has died or was cut off.
inline failure member_was_lost(const std::string& id) {
  return {ec::no_responders,
          "member " + id + " was lost while it had the event",
          because{"member"}};
}

/// Returns the error for an event that has waited in vain in an empty group.
inline failure group_is_empty() {
  return {ec::no_responders, "the group has no member that takes events",
          because{"members"}};
}

inline bool is_loss_of_member(const failure& x) {
  return x == ec::no_responders && x.reason == "member";
}

} // namespace eventd::actors
