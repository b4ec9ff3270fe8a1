// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/group/roster.hpp"

namespace eventd::actors {

/// The rows that a group stores, by the part of the key after its name. An
/// empty text removes the row.
using group_rows = std::map<std::string, std::string>;

/// A restore writes this row in each shard. It has a number above all fences
/// and revisions that the old node can have given, also to groups that came
/// later.
inline constexpr const char* first_mark_row = "restored";

/// Lays a roster out in rows, so that a change stores only the members that it
/// concerns. The row "" has the mark and the wills, and each member has a slot:
/// "/0", "/1" and so on. Nodes before protocol version 4 know no slots, and
/// need all members in the row "". Pure.
class roster_rows {
public:
  /// Returns the keys of the slots that the row "" refers to.
  static std::vector<std::string> slots_of(std::string_view head);

  /// @returns false if the rows cannot be read
  bool load(const group_rows& rows, roster& all);

  /// Returns the rows of the touched members, and again all rows that it has
  /// returned since the last `on_stored`.
  /// @param may_use_slots ignored once slots are in use
  group_rows changes_of(const roster& all, bool may_use_slots);

  void on_stored() { changed_.clear(); }

private:
  void place(const roster& all, const std::string& id);

  std::vector<std::string> ids_;        ///< By slot; empty: it is free.
  std::map<std::string, size_t> slots_; ///< By id.
  std::set<size_t> free_;
  std::set<size_t> changed_;
};

} // namespace eventd::actors
