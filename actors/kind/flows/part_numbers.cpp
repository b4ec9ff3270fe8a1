// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/flows/part_numbers.hpp"

#include <algorithm>
#include <numeric>
#include <optional>
#include <string>

#include "actors/kind/flows/flow.hpp"

namespace eventd::actors {

namespace {

namespace numbering {

/// For each new step or branch, the position of the old one that it continues.
using origin_list = std::vector<std::optional<size_t>>;

bool is_sequence(const json::object& flow) {
  return find_path(flow, "spec.steps") != nullptr;
}

std::vector<json::object> entries_of(const json::object& flow) {
  return steps_of(flow, is_sequence(flow) ? "steps" : "branches");
}

std::string_view numbers_key(const json::object& flow) {
  return is_sequence(flow) ? step_numbers_key : branch_numbers_key;
}

/// A step is its own destination.
const json::object& subscriber_in(const json::object& entry) {
  return entry.contains("subscriber") ? object_at(entry, "subscriber") : entry;
}

bool has_same_subscriber(const json::object& one, const json::object& other) {
  const auto& left = subscriber_in(one);
  const auto& right = subscriber_in(other);
  return object_at(left, "ref") == object_at(right, "ref")
         && string_at(left, "uri") == string_at(right, "uri");
}

/// Finds out which entries of an edited list are the old ones.
class matcher {
public:
  matcher(const json::object& old, const json::object& next)
    : old_(entries_of(old)), next_(entries_of(next)), origins_(next_.size()),
      is_taken_(old_.size()) {
    match(std::equal_to{});
    match(has_same_subscriber);
    match_replacements();
  }

  const origin_list& origins() const { return origins_; }

private:
  void take(size_t i, size_t from) {
    if (origins_[i] || is_taken_[from])
      return;
    origins_[i] = from;
    is_taken_[from] = true;
  }

  /// Matches both ends of the list first, so that equal entries keep their
  /// order.
  void match(auto is_same) {
    auto both = std::min(old_.size(), next_.size());
    for (size_t i = 0; i < both && is_same(old_[i], next_[i]); ++i)
      take(i, i);
    for (size_t i = next_.size(), from = old_.size();
         i > 0 && from > 0 && is_same(old_[from - 1], next_[i - 1]);)
      take(--i, --from);
    for (size_t i = 0; i < next_.size(); ++i)
      for (size_t from = 0; from < old_.size() && !origins_[i]; ++from)
        if (is_same(old_[from], next_[i]))
          take(i, from);
  }

  /// Entries with new subscribers continue those that stood in their place, if
  /// they are as many. Otherwise nobody knows which one replaces which.
  void match_replacements() {
    for (size_t i = 0, from = 0; i < next_.size();) {
      if (auto origin = origins_[i]) {
        from = *origin + 1;
        ++i;
        continue;
      }
      size_t added = 0;
      while (i + added < next_.size() && !origins_[i + added])
        ++added;
      size_t removed = 0;
      while (from + removed < old_.size() && !is_taken_[from + removed])
        ++removed;
      for (size_t k = 0; added == removed && k < added; ++k)
        take(i + k, from + k);
      i += added;
    }
  }

  std::vector<json::object> old_;
  std::vector<json::object> next_;
  origin_list origins_;
  std::vector<bool> is_taken_;
};

/// Returns only the origins of the steps that can keep their parts.
origin_list kept_steps(const origin_list& origins) {
  auto kept = origins;
  for (size_t i = 0; i < origins.size(); ++i) {
    if ((i == 0) != (origins[i] == 0U))
      kept[i].reset();
    for (size_t later = i + 1; later < origins.size(); ++later)
      if (origins[i] && origins[later] && origins[later] < origins[i])
        kept[i] = kept[later] = std::nullopt;
  }
  return kept;
}

std::vector<uint64_t> positions(size_t count) {
  std::vector<uint64_t> numbers(count);
  std::ranges::iota(numbers, 0);
  return numbers;
}

} // namespace numbering

} // namespace

std::vector<uint64_t> part_numbers_of(const json::object& flow) {
  using namespace numbering;
  auto numbers = positions(entries_of(flow).size());
  const auto& stored
    = array_at(object_at(flow, "status.eventd"), numbers_key(flow));
  for (size_t i = 0; stored.size() == numbers.size() && i < stored.size(); ++i)
    if (stored[i].is_int64() || stored[i].is_uint64())
      numbers[i] = stored[i].to_number<uint64_t>();
  return numbers;
}

result<void> carry_part_numbers(const json::object& old, json::object& next,
                                const std::function<bool(uint64_t)>& exists) {
  using namespace numbering;
  auto old_numbers = part_numbers_of(old);
  auto origins = matcher{old, next}.origins();
  if (is_sequence(next)) {
    origins = kept_steps(origins);
    origins.front() = 0;
  }
  std::vector<uint64_t> numbers;
  uint64_t unused = 0;
  for (auto from : origins) {
    while (!from && unused < flow_steps_max
           && (std::ranges::contains(old_numbers, unused) || exists(unused)))
      ++unused;
    if (!from && unused == flow_steps_max)
      return failure{ec::conflict,
                     "the old and the new parts would need more than "
                       + std::to_string(flow_steps_max)
                       + " numbers; remove steps or branches before you add "
                         "others, and move fewer at a time"};
    numbers.push_back(from ? old_numbers[*from] : unused++);
  }
  auto& own = ensure_object(ensure_object(next["status"])["eventd"]);
  if (numbers == positions(numbers.size()))
    own.erase(numbers_key(next));
  else
    own[numbers_key(next)] = json::array(numbers.begin(), numbers.end());
  if (own.empty())
    next["status"].get_object().erase("eventd");
  return {};
}

bool replaces_first_step(const json::object& old, const json::object& next) {
  using namespace numbering;
  return is_sequence(next) && matcher{old, next}.origins().front() != 0U;
}

} // namespace eventd::actors
