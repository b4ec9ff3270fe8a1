// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/source/plan.hpp"

namespace eventd::actors {

/// The files that a source cannot read, and why. The source continues with the
/// other files, and shows this list to the user.
class problem_list {
public:
  /// An empty `problem` removes the file from the list.
  void set(const std::string& name, const std::string& problem);

  /// Forgets files that are not in the folder any more.
  void forget_missing(const folder_listing& listing);

  /// Calls `forget_missing`, and adds the refused names that match the pattern.
  void update(const folder_listing& listing, const std::string& pattern);

  /// Returns the pause before a file is tried again. It is longer if many fail.
  int64_t retry_ms() const;

  /// Returns the first problem if every matching file has one, or an empty
  /// text.
  std::string obstacle() const;

  /// Returns a line for each file, such as "a.log: Permission denied".
  std::string text(size_t bytes_max = note_bytes_max) const;

private:
  std::map<std::string, std::string> problems_;
  std::vector<std::string> matching_; ///< The matches of the last listing.
};

} // namespace eventd::actors
