// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How large the window is, and what it does for the members of a group.

#include <algorithm>
#include <utility>

#include "actors/group/hints.hpp"
#include "actors/subscription/delivery_window.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

uint32_t delivery_window::in_flight_max() const {
  return spec_.max_in_flight == window_of_members
           ? limits::in_flight_default
           : std::min(spec_.max_in_flight, limits::in_flight_max);
}

uint32_t delivery_window::in_flight_limit() const {
  return spec_.ordering == delivery_ordering::ordered
           ? 1
           : std::min(in_flight_max() + excused_, limits::in_flight_max);
}

bool delivery_window::is_full() const {
  const auto& due = ready_[static_cast<size_t>(delivery_leg::subscriber)];
  auto has_more
    = !due.empty()
      || (!fresh_.empty() && waiting() < limits::waiting_events_max);
  return has_more && spec_.ordering != delivery_ordering::ordered
         && !spec_.paused && !gone_ && !probing()
         && in_flight() >= in_flight_limit()
         && in_flight_limit() < limits::in_flight_max;
}

void delivery_window::excuse(uint64_t attempts) {
  excused_ = std::max(
    excused_, static_cast<uint32_t>(std::min<uint64_t>(attempts, in_flight_)));
}

void delivery_window::hold(const delivery_step& sent, int64_t until_ms) {
  put_back(sent, 0);
  auto& rest_until_ms = rest_until_ms_[static_cast<size_t>(sent.leg)];
  rest_until_ms = std::max(rest_until_ms, until_ms);
}

bool delivery_window::suspect(const delivery_step& sent) {
  if (!is_current(sent) || sent.leg == delivery_leg::dead_letter
      || !spec_.delivery.retry || spec_.dead_letter_uri.empty())
    return false;
  return std::exchange(tracked_.at(sent.offset).is_suspect, true);
}

} // namespace eventd::actors
