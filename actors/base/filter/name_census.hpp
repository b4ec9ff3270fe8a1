// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace eventd::actors {

/// A reader that never ends suspects a misspelling after this many events.
inline constexpr uint64_t live_misses_min = 100;

/// Tells a misspelt name in a filter from one that only some events have. Both
/// match nothing and are no error, but no event ever has the misspelt one.
struct name_census {
  void add(const name_census& more) {
    seen.insert(more.seen.begin(), more.seen.end());
    missed.insert(more.missed.begin(), more.missed.end());
    misses += more.misses;
  }

  /// Returns the names that events have lacked, and that none has had.
  std::vector<std::string> absent() const {
    std::vector<std::string> names;
    for (const auto& name : missed)
      if (!seen.contains(name))
        names.push_back(name);
    return names;
  }

  /// Returns a sentence about the first absent name, or "".
  std::string problem() const {
    auto names = absent();
    return names.empty() ? ""
                         : "none of the events has " + names.front()
                             + "; check that name, or put TRY() around its "
                               "comparison";
  }

  bool operator==(const name_census&) const = default;

  std::set<std::string> seen = {};
  std::set<std::string> missed = {};
  uint64_t misses = 0; ///< Events that lacked a name before it was seen.
};

} // namespace eventd::actors
