// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "actors/protocol/messages.hpp"
#include "storage/model/error.hpp"
#include "storage/model/words.hpp"

/// What a SUBSCRIPTION and a GROUP tell each other about one attempt. Hints
/// travel among the headers, because a request and its outcome cannot get new
/// fields between nodes. An older node ignores them. Pure.
namespace eventd::actors {

/// `subscription_spec::max_in_flight` of a Subscription to a group that sets
/// no window. Its window then grows while a member is short of work.
inline constexpr uint32_t window_of_members = 0;

namespace hint {

// In a request:
/// The member must have no other event meanwhile.
inline constexpr std::string_view alone = "alone";
/// A number follows: the Subscription's `max_in_flight`.
inline constexpr std::string_view window = "window=";
/// A number follows: if so many events already wait for the member of this key,
/// and another member is short of work, the group may answer with `busy`.
inline constexpr std::string_view backlog = "backlog=";

// In an outcome:
/// This failure says nothing about the other members.
inline constexpr std::string_view one_member = "one-member";
/// The connection to the endpoint has failed, so the event may have killed it.
inline constexpr std::string_view broken = "broken";
/// No connection could be made, so the event is not to blame. Any target's
/// outcome may have this hint.
inline constexpr std::string_view unreachable = "unreachable";
/// The time is over, but the event may never have reached the poller.
inline constexpr std::string_view unconfirmed = "unconfirmed";
/// No attempt was made, see `backlog`. A number follows, which is the same for
/// all events of one member until keys move to other members.
inline constexpr std::string_view busy = "busy=";

inline constexpr std::string_view header = "eventd-group-hint";

} // namespace hint

inline void add_hint(header_list& headers, std::string_view x) {
  headers.emplace_back(hint::header, x);
}

inline bool has_hint(const header_list& headers, std::string_view x) {
  return std::ranges::any_of(headers, [x](const auto& one) {
    return one.first == hint::header && one.second == x;
  });
}

inline void add_hint(header_list& headers, std::string_view x,
                     uint64_t number) {
  add_hint(headers, std::string{x} + std::to_string(number));
}

/// Returns the number that follows the hint `x`, if the hint is there.
inline std::optional<uint64_t> hinted_number(const header_list& headers,
                                             std::string_view x) {
  for (const auto& [name, value] : headers)
    if (name == hint::header && value.starts_with(x))
      return parse_number(std::string_view{value}.substr(x.size()));
  return {};
}

inline void remove_hints(header_list& headers) {
  std::erase_if(headers, [](const auto& x) { return x.first == hint::header; });
}

/// Returns the error for an event whose member has died or was cut off.
inline failure member_was_lost(const std::string& id) {
  return {ec::no_responders,
          "member " + id + " was lost while it had the event", "member"};
}

/// Returns the error for an event that has waited in vain in an empty group.
inline failure group_is_empty() {
  return {ec::no_responders, "the group has no member that takes events",
          "members"};
}

inline bool is_loss_of_member(const failure& x) {
  return x == ec::no_responders && x.field == "member";
}

} // namespace eventd::actors
