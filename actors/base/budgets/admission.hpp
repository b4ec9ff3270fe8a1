// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>

/// Decides who may store how much, on a disk and in a quota. Pure.
namespace eventd::actors {

/// Where the events of an append come from.
enum class work_kind : uint8_t {
  publish,  ///< From outside.
  delivery, ///< From a Subscription. Its channel keeps the originals.
  import,   ///< The same from another namespace, so new to this one's quota.
  move,     ///< From a queue or an exchange, which then drops the originals.
  due,      ///< From the SCHEDULE. The quota has counted them already.
};

/// A log that has grown by this much without room lets other logs go first.
inline constexpr uint64_t room_portion_bytes = uint64_t{1} << 20;

/// How many bytes beyond each limit an append may reach.
struct overdraft {
  uint64_t disk = 0;
  uint64_t quota = 0;
};

/// Work that frees room may go further than work that does not. So a loop or a
/// backlog, which only makes logs grow, stops while the rest can still move.
constexpr overdraft overdraft_for(work_kind kind, bool has_grown) {
  auto delivery = uint64_t{has_grown ? 20U : 28U} << 20;
  auto move = uint64_t{has_grown ? 40U : 48U} << 20;
  switch (kind) {
  case work_kind::publish:
    break;
  case work_kind::delivery:
    return {delivery, delivery};
  case work_kind::import:
    return {delivery, 0};
  case work_kind::move:
    return {move, move};
  case work_kind::due:
    return {move, UINT64_MAX};
  }
  return {};
}

/// How full a disk or a quota is.
struct fill_level {
  bool is_full = false;
  uint64_t overdrawn_bytes = 0;
};

struct room_facts {
  fill_level disk = {};
  fill_level majority = {}; ///< The fullest disk that a commit needs.
  fill_level quota = {};
};

enum class admission : uint8_t { granted, disk_full, over_quota };

constexpr admission decide_admission(const room_facts& room, overdraft allowed,
                                     uint64_t bytes) {
  auto fits = [bytes](fill_level level, uint64_t most) {
    return !level.is_full
           || (most > 0 && level.overdrawn_bytes + bytes <= most);
  };
  if (!fits(room.disk, allowed.disk) || !fits(room.majority, allowed.disk))
    return admission::disk_full;
  return fits(room.quota, allowed.quota) ? admission::granted
                                         : admission::over_quota;
}

/// Whether AMQP's default copies give way: when less room is left than is used,
/// and less than publishers can fill in a few seconds.
constexpr bool is_room_short(uint64_t left_bytes, uint64_t used_bytes) {
  return left_bytes <= used_bytes && left_bytes < (uint64_t{1} << 30);
}

} // namespace eventd::actors
