// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <utility>
#include <vector>

#include "actors/protocol/groups.hpp"

namespace eventd::limits {

/// The whole roster is one entry of the log. Past these: `ec::overloaded`.
inline constexpr size_t group_members_max = 4'096;
inline constexpr size_t roster_bytes_max = size_t{512} << 10;

} // namespace eventd::limits

namespace eventd::actors {

/// Who is in a group: all that a new leader has to know. Pure.
struct roster {
  group_mark mark;
  std::vector<group_member> members; ///< The oldest first.
  std::vector<last_will> wills;      ///< Due, and not yet published.
  uint64_t kept = 0;                 ///< Number of the newest kept call.

  /// What has happened since its owner last cleared it. Not stored.
  std::vector<roster_change> changes;

  /// Null: there is no such member.
  group_member* find(std::string_view id);
  const group_member* find(std::string_view id) const;

  /// Takes a member in. If its id is there already, it keeps its place if it is
  /// the same one: an endpoint with the same URL, or a session that knows the
  /// lease. Otherwise it replaces the other.
  /// @returns whether anything has changed
  /// @errors `ec::overloaded`; `ec::fenced`: that lease was replaced
  result<bool> join(group_member x, std::string_view previous_lease);

  /// @pre there is such a member
  void leave(std::string_view id, const std::string& reason);
};

void each_field(auto& f, roster& x) {
  f("mark", x.mark);
  f("member", x.members);
  f("will", x.wills);
  f("kept", x.kept);
}

} // namespace eventd::actors
