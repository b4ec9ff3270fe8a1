// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/source/plan.hpp"

namespace eventd::actors {

/// Files that cannot be read, and why. They do not keep a source from the
/// others, so this is what tells the user of them.
class problem_list {
public:
  /// @param problem empty: there is none any more
  void set(const std::string& name, const std::string& problem);

  /// Forgets files that are not in the folder any more.
  void forget_missing(const folder_listing& listing);

  /// The same, and adds the refused names that fit the pattern.
  void update(const folder_listing& listing, const std::string& pattern);

  /// When to try a file again. The more files fail, the longer the pause.
  int64_t retry_ms() const;

  /// The first problem, if every name that fits the pattern has one; else
  /// empty.
  std::string obstacle() const;

  /// "a.log: Permission denied", a line for each file.
  std::string text(size_t bytes_max = note_bytes_max) const;

private:
  std::map<std::string, std::string> problems_;
  std::vector<std::string> matching_; ///< Names of the last listing.
};

} // namespace eventd::actors
