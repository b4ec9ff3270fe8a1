// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/log/log_clock.hpp"

#include "storage/model/bytes.hpp"

namespace eventd::storage {

std::string encode(channel_time time) {
  std::string row;
  put_varint(row, time.log.value);
  put_varint(row, time.wall.value);
  return row;
}

channel_time decode_time(std::string_view row) {
  byte_reader in{row};
  channel_time time{log_time{in.varint()}, log_time{in.varint()}};
  return in.ok() ? time : channel_time{};
}

void log_clock::resume(channel_time last, int64_t steady_ms) {
  wall_offset_ms_ = static_cast<int64_t>(last.wall.value) - steady_ms;
  log_offset_ms_ = static_cast<int64_t>(last.log.value) - steady_ms;
}

void log_clock::settle(int64_t wall_ms, int64_t steady_ms,
                       int64_t unstored_ms_max) {
  if (is_settled())
    return;
  log_offset_ms_ += std::clamp<int64_t>(wall_ms - steady_ms - wall_offset_ms_,
                                        0, unstored_ms_max);
  wall_offset_ms_ = no_offset;
}

channel_time log_clock::now(int64_t wall_ms, int64_t steady_ms) const {
  auto time_by = [&](int64_t offset_ms) {
    return log_time{static_cast<uint64_t>(
      offset_ms == no_offset ? wall_ms : steady_ms + offset_ms)};
  };
  return {time_by(log_offset_ms_), time_by(wall_offset_ms_)};
}

} // namespace eventd::storage
