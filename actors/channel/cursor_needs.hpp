// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>

#include "storage/model/offset_range.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

/// What retention must know of a subscription's stored cursor.
struct cursor_needs {
  log_offset pending; ///< The first event that is not finished.
  /// It may never have had the events below this, whatever its filter says.
  log_offset start;
  /// Changes whenever it has other failed events.
  std::array<uint64_t, 3> failure_counts = {};
  /// Has the failed events of which there is no record.
  storage::offset_range lacking = {};
  uint64_t filter_mark = 0; ///< Of the filter that has applied from `start` on.
  /// If the pending event is being retried: the end of the finished ones.
  log_offset retried_until = {};
};

} // namespace eventd::actors
