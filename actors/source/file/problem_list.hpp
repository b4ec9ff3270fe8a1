// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/source/outside_files.hpp"

namespace eventd::actors {

/// Files that cannot be read, and why. They do not keep a source from the
/// others, so this is what tells the user of them.
class problem_list {
public:
  /// @param problem empty: there is none any more
  void set(const std::string& name, const std::string& problem);

  /// Forgets files that are not in the folder any more.
  void keep(const std::vector<folder_entry>& files);

  /// "a.log: Permission denied", a line for each file. At most
  /// `note_bytes_max`.
  std::string text() const;

private:
  std::map<std::string, std::string> problems_;
};

} // namespace eventd::actors
