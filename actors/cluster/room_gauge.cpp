// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/room_gauge.hpp"

namespace eventd::actors {

result<void> room_gauge::admit(const std::string& space, overdraft allowed,
                               uint64_t bytes, uint64_t pending_bytes) const {
  room_facts room{.quota = meter_.level(space, pending_bytes)};
  if (reserve_) {
    room.disk = {is_disk_full(), reserve_->overdrawn() + pending_bytes};
    room.majority
      = {lacks_majority(), reserve_->majority_overdrawn() + pending_bytes};
  }
  auto answer = decide_admission(room, allowed, bytes);
  if (answer == admission::granted)
    return {};
  if (answer == admission::over_quota)
    return meter_.refusal(space, pending_bytes);
  return failure{
    ec::no_space,
    std::string{room.disk.is_full ? "the disk is nearly full" : why_no_room},
    because{full_disk_reason}};
}

bool room_gauge::is_disk_short() const {
  if (!reserve_)
    return false;
  auto left_bytes = reserve_->least_room();
  return left_bytes < storage::disk_reserve::tight_bytes
         || is_room_short(left_bytes, meter_.total());
}

} // namespace eventd::actors
