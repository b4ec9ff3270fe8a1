// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/cluster_clock.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

namespace eventd::actors {

namespace {

/// Nodes report every second.
constexpr int64_t reading_life_ms = 3'000;

bool clocks_agree(int64_t one_ms, int64_t other_ms) {
  return std::abs(one_ms - other_ms) <= clock_skew_ms_max;
}

} // namespace

int64_t cluster_clock::now_ms(int64_t wall_ms, int64_t steady_ms) const {
  auto offset_ms = offset_ms_.load();
  return offset_ms == no_offset || clocks_agree(wall_ms, steady_ms + offset_ms)
           ? wall_ms
           : steady_ms + offset_ms;
}

void cluster_clock::hear(uint64_t node, int64_t wall_ms, int64_t agreed_ms,
                         int64_t steady_ms) {
  auto offset_of = [steady_ms](int64_t time_ms) {
    return std::clamp<int64_t>(time_ms, 0, INT64_MAX / 2) - steady_ms;
  };
  auto [found, is_first] = readings_.try_emplace(node);
  auto& heard = found->second;
  auto before = std::exchange(heard, {steady_ms, offset_of(wall_ms), {}});
  // A report that was held up makes its clock look slow. Going by that time,
  // this node would set timers that fire early.
  if (auto since_ms = before.lower_since_ms.value_or(steady_ms);
      !is_first && heard.offset_ms < before.offset_ms
      && clocks_agree(heard.offset_ms, before.offset_ms)
      && steady_ms < since_ms + reading_life_ms)
    heard = {steady_ms, before.offset_ms, {}, since_ms};
  if (agreed_ms != 0)
    heard.agreed_offset_ms = offset_of(agreed_ms);
}

std::optional<int64_t> cluster_clock::majority_offset_ms(int64_t own_ms,
                                                         size_t members) const {
  std::vector<int64_t> offsets{own_ms};
  for (const auto& [node, other] : readings_)
    offsets.push_back(other.offset_ms);
  for (auto offset_ms : offsets) {
    size_t votes = std::ranges::count_if(
      offsets, [&](int64_t x) { return clocks_agree(x, offset_ms); });
    if (2 * votes > members)
      return offset_ms;
  }
  // Clocks without NTP may all have drifted apart.
  if (agreed_offset_ms_ || offsets.size() < std::max<size_t>(members, 3))
    return std::nullopt;
  std::ranges::sort(offsets);
  return offsets[(offsets.size() - 1) / 2];
}

void cluster_clock::compare(int64_t wall_ms, int64_t steady_ms,
                            size_t members) {
  std::erase_if(readings_, [steady_ms](const auto& x) {
    return x.second.heard_ms + reading_life_ms < steady_ms;
  });
  auto own_ms = wall_ms - steady_ms;
  auto found = majority_offset_ms(own_ms, members);
  // After a pause, the node reads old reports. It waits until they are gone.
  if (found && found != own_ms && agreed_offset_ms_
      && !clocks_agree(*found, *agreed_offset_ms_))
    outvoted_ms_ = outvoted_ms_.value_or(steady_ms);
  else
    outvoted_ms_.reset();
  if (found
      && (!outvoted_ms_ || *outvoted_ms_ + 2 * reading_life_ms < steady_ms))
    agreed_offset_ms_ = found;
  auto latest_ms = own_ms;
  for (const auto& [node, other] : readings_) {
    latest_ms = std::max(latest_ms, other.offset_ms);
    if (!agreed_offset_ms_)
      agreed_offset_ms_ = other.agreed_offset_ms;
  }
  offset_ms_ = agreed_offset_ms_.value_or(latest_ms);
  is_known_ = agreed_offset_ms_.has_value();
}

} // namespace eventd::actors
