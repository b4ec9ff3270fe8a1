// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace eventd::actors {

/// The number of a row, and its bytes. Empty bytes remove the row.
using row_update = std::pair<size_t, std::string>;

/// A collection that is stored in numbered cursor rows, so that a change
/// rewrites little. An item never moves to another page, because a crash
/// between two writes would lose it. A `Page` has `empty()`, and `encode()`,
/// which never returns "". Pure.
template <class Page>
class paged_rows {
public:
  std::vector<Page> pages;

  /// Returns the number of the first page for which `has_room` holds, and adds
  /// one if there is none.
  size_t first_with(auto has_room) {
    size_t number = std::ranges::find_if(pages, has_room) - pages.begin();
    if (number == pages.size())
      pages.emplace_back();
    return number;
  }

  /// Call it after a change of the page, or if storing it has failed.
  void touch(size_t number) { changed_.insert(number); }
  bool has_changes() const { return !changed_.empty(); }

  /// Returns the pages that must be stored, ascending.
  std::vector<row_update> take_changes() {
    // An empty page before another one stays, because loading ends at a gap.
    while (!pages.empty() && pages.back().empty()) {
      pages.pop_back();
      touch(pages.size());
    }
    std::vector<row_update> changes;
    for (auto i : std::exchange(changed_, {}))
      changes.emplace_back(i, i < pages.size() ? pages[i].encode() : "");
    return changes;
  }

private:
  std::set<size_t> changed_;
};

} // namespace eventd::actors
