// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/group/roster.hpp"

namespace eventd::actors {

/// What a group stores, by what follows its name in the key. An empty text
/// removes its row.
using group_rows = std::map<std::string, std::string>;

/// Lays a roster out in rows, so that a change stores only the members that it
/// concerns. The row "" has the mark and the wills, and each member has a slot:
/// "/0", "/1" and so on. Nodes before protocol version 4 know no slots, and
/// need all members in the row "". Pure.
class roster_rows {
public:
  /// The keys of the slots that belong to this row "".
  static std::vector<std::string> slots_of(std::string_view head);

  /// @returns false if the rows cannot be read
  bool load(const group_rows& rows, roster& all);

  /// The rows that store what was touched, and all that an earlier call has
  /// returned since `on_stored`.
  /// @param may_use_slots once they are in use, this does not matter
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
