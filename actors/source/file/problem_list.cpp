// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/problem_list.hpp"

#include <algorithm>

#include "actors/source/file/file_name.hpp"
#include "actors/source/file/file_spec.hpp"

namespace eventd::actors {

namespace {

/// Up to this many failing files are cheap enough to retry at every listing.
constexpr size_t few_problems_max = 100;

} // namespace

void problem_list::set(const std::string& name, const std::string& problem) {
  if (problem.empty())
    problems_.erase(name);
  else
    problems_.insert_or_assign(name, problem);
}

void problem_list::forget_missing(const folder_listing& listing) {
  std::erase_if(problems_, [&](const auto& x) {
    return !std::ranges::binary_search(listing.files, x.first, {},
                                       &folder_entry::name);
  });
}

void problem_list::update(const folder_listing& listing,
                          const std::string& pattern) {
  forget_missing(listing);
  matching_.clear();
  for (const auto& [name, problem] : listing.refused)
    if (matches(pattern, name)) {
      set(name, problem);
      matching_.push_back(name);
    }
  for (const auto& file : listing.files)
    if (file.link.empty() && matches(pattern, file.name))
      matching_.push_back(file.name);
}

int64_t problem_list::retry_ms() const {
  return problems_.size() <= few_problems_max ? folder_wait_ms : file_retry_ms;
}

std::string problem_list::obstacle() const {
  auto fails = [&](const std::string& x) { return problems_.contains(x); };
  if (matching_.empty() || !std::ranges::all_of(matching_, fails))
    return {};
  const auto& name = matching_.front();
  return "no file can be read; " + shown_name(name) + ": " + problems_.at(name);
}

std::string problem_list::text(size_t bytes_max) const {
  std::string out;
  for (const auto& [name, problem] : problems_) {
    auto line = shown_name(name) + ": " + problem + '\n';
    if (out.size() + line.size() > bytes_max)
      break;
    out += line;
  }
  return out;
}

} // namespace eventd::actors
