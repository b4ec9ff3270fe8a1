// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/flows/branch_numbers.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <optional>
#include <set>

#include "actors/kind/flows/flow.hpp"

namespace eventd::actors {

namespace {

/// For each new branch, the position of the old one that it continues.
using branch_origins = std::vector<std::optional<size_t>>;

branch_origins match_branches(const std::vector<json::object>& old,
                              const std::vector<json::object>& next) {
  branch_origins origins(next.size());
  std::vector<bool> is_taken(old.size());
  auto take = [&](size_t i, size_t from) {
    if (origins[i] || from >= old.size() || is_taken[from])
      return;
    origins[i] = from;
    is_taken[from] = true;
  };
  auto take_all = [&](auto is_same) {
    for (size_t i = 0; i < std::min(old.size(), next.size()); ++i)
      if (is_same(old[i], next[i]))
        take(i, i);
    for (size_t i = 0; i < next.size(); ++i)
      for (size_t from = 0; from < old.size() && !origins[i]; ++from)
        if (is_same(old[from], next[i]))
          take(i, from);
  };
  take_all(std::equal_to{});
  take_all([](const json::object& one, const json::object& other) {
    return object_at(one, "subscriber") == object_at(other, "subscriber");
  });
  // A branch with a new subscriber continues the one that stood in its place.
  size_t expected = 0;
  for (size_t i = 0; i < next.size(); ++i) {
    take(i, expected);
    take(i, i);
    if (auto from = origins[i])
      expected = *from + 1;
  }
  return origins;
}

/// Prefers a number that no old branch has, because its parts still exist.
uint64_t free_branch_number(const std::vector<uint64_t>& old,
                            const std::set<uint64_t>& used) {
  uint64_t last_unused = 0;
  for (uint64_t number = 0; number < flow_steps_max; ++number) {
    if (used.contains(number))
      continue;
    if (std::ranges::count(old, number) == 0)
      return number;
    last_unused = number;
  }
  return last_unused;
}

std::vector<uint64_t> branch_positions(size_t count) {
  std::vector<uint64_t> positions(count);
  std::iota(positions.begin(), positions.end(), 0);
  return positions;
}

} // namespace

std::vector<uint64_t> branch_numbers_of(const json::object& parallel) {
  auto numbers = branch_positions(array_at(parallel, "spec.branches").size());
  const auto& stored
    = array_at(object_at(parallel, "status.eventd"), branch_numbers_key);
  for (size_t i = 0; stored.size() == numbers.size() && i < stored.size(); ++i)
    if (stored[i].is_int64() || stored[i].is_uint64())
      numbers[i] = stored[i].to_number<uint64_t>();
  return numbers;
}

void carry_branch_numbers(const json::object& old, json::object& next) {
  auto old_numbers = branch_numbers_of(old);
  auto origins
    = match_branches(steps_of(old, "branches"), steps_of(next, "branches"));
  std::set<uint64_t> used;
  for (auto from : origins)
    if (from)
      used.insert(old_numbers[*from]);
  std::vector<uint64_t> numbers;
  for (auto from : origins) {
    numbers.push_back(from ? old_numbers[*from]
                           : free_branch_number(old_numbers, used));
    used.insert(numbers.back());
  }
  auto& own = ensure_object(ensure_object(next["status"])["eventd"]);
  if (numbers == branch_positions(numbers.size()))
    own.erase(branch_numbers_key);
  else
    own[branch_numbers_key] = json::array(numbers.begin(), numbers.end());
}

} // namespace eventd::actors
