// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/groups.hpp"

namespace eventd::limits {

/// The whole roster must fit into one answer, and into one entry of the log.
/// A join beyond these limits gets `ec::overloaded`.
inline constexpr size_t group_members_max = 4'096;
inline constexpr size_t roster_bytes_max = size_t{512} << 10;

} // namespace eventd::limits

namespace eventd::actors {

/// How one write has changed the stored members.
struct roster_update {
  std::vector<group_member> gone = {};           ///< Their leases have ended.
  std::vector<const group_member*> present = {}; ///< They are new, or changed.
};

/// The members of a group, with all that a new leader has to know. Changing one
/// member never visits all the others. Pure.
class roster {
public:
  group_mark mark;
  std::vector<last_will> wills; ///< Due, and not yet published.
  uint64_t kept = 0;            ///< Number of the newest kept call.

  // What has happened since its owner last cleared these:
  std::vector<roster_change> changes;
  std::set<std::string> touched; ///< Ids of members that have to be stored.

  /// By `group_member::place`, so the oldest is the first.
  const std::map<uint64_t, group_member>& members() const { return members_; }
  std::vector<group_member> list() const;

  /// Returns null if there is no such member.
  const group_member* find(std::string_view id) const;

  // These two change only the members, and `touched`.
  /// Adds a member or overwrites it. One without a place becomes the last.
  void put(group_member x);
  void erase(const std::string& id);

  /// Adds a member. If its id exists, it replaces that member. But an endpoint
  /// with the same URL, a poller of the same instance, or a session that knows
  /// the lease, counts as the same member and keeps its place.
  /// @returns whether anything has changed
  /// @errors `ec::overloaded`; `ec::fenced`: that lease was replaced
  result<bool> join(group_member x, std::string_view previous_lease);

  /// @pre there is such a member
  void leave(const std::string& id, const std::string& reason);

  /// Marks a member as draining. @pre there is such a member
  void drain(const std::string& id);

private:
  std::string next_holder() const;
  result<void> check_room(const group_member& x, const group_member* old) const;
  void record(change_kind kind, group_member x, const std::string& reason = {});

  std::map<uint64_t, group_member> members_;
  std::map<std::string, uint64_t, std::less<>> places_; ///< By id.
  std::set<uint64_t> takers_; ///< Places of the members that take events.
  size_t bytes_ = 0;
};

} // namespace eventd::actors
