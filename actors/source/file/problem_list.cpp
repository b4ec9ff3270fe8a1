// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/problem_list.hpp"

#include <algorithm>

#include "actors/source/file/file_name.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

void problem_list::set(const std::string& name, const std::string& problem) {
  if (problem.empty())
    problems_.erase(name);
  else
    problems_.insert_or_assign(name, problem);
}

void problem_list::keep(const std::vector<folder_entry>& files) {
  std::erase_if(problems_, [&](const auto& x) {
    return !std::ranges::binary_search(files, x.first, {}, &folder_entry::name);
  });
}

std::string problem_list::text() const {
  std::string out;
  for (const auto& [name, problem] : problems_) {
    auto line = shown_name(name) + ": " + problem + '\n';
    if (out.size() + line.size() > note_bytes_max)
      break;
    out += line;
  }
  return out;
}

} // namespace eventd::actors
